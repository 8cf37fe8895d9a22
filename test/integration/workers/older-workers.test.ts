import { spawnSync } from 'node:child_process';
import { hostname } from 'node:os';
import { expect, test } from 'vitest';
import { OlderWorkerError, untilOlderWorkersStop } from '../../../workers/migration.ts';
import { controlTaskQueue } from '../../../workflows/contracts/contracts.ts';

/** Answers like Temporal with one poller of a queue. `ages` has the seconds since its last poll for each answer. */
function listing(queue: string, identity: string, ...ages: readonly number[]) {
  const [now, left] = [Math.floor(Date.now() / 1000), [...ages]];
  return async (name: string) => (name === queue ? [{ identity, lastAccessTime: { seconds: now - (left.shift() ?? 0) } }] : []);
}

test.each([
  ['runs on this computer', listing('slipway', `slipway@${hostname()}:${process.ppid}`, 30)],
  ['polls again from another container', listing('slipway-20', `slipway@${hostname()}:${process.pid}`, 30, 0)],
  ['polls again from another computer', listing('slipway-20', 'slipway@other:7', 30, 0)],
])('a worker refuses to migrate while an older one %s', async (_how, listPollers) => {
  await expect(untilOlderWorkersStop(listPollers)).rejects.toThrow(OlderWorkerError);
});

test.each([
  ['has ended on this computer', listing('slipway-20', `slipway@${hostname()}:${spawnSync('true').pid}`)],
  ['has been silent for too long on another one', listing('slipway-20', 'slipway@other:7', 30, 80)],
  ['is of this generation', listing(controlTaskQueue, `slipway@${hostname()}:${process.ppid}`)],
])('a worker migrates if the listed one %s', async (_how, listPollers) => {
  await expect(untilOlderWorkersStop(listPollers)).resolves.toBeUndefined();
});
