import { expect, test } from 'vitest';
import { sendCommand } from '../../cli/change/send-command.ts';
import type { Owner } from '../../domain/state/owner.ts';
import { commandUpdate } from '../../workflows/contracts/messages.ts';
import { applyCluster, clusterHandle, desiredCluster, operationEnded, refusedAs, untilState, withWorkers } from './cluster-fixture.ts';
import { createFakeWorld } from './fake-activities.ts';
import { useTemporal, sessionOf } from './temporal.ts';

const { env } = useTemporal();

const pool = (cluster: string): Owner => ({ role: 'worker', name: `${cluster}-md-0` });

/** Creates a cluster whose workflow continues as new after every message. */
async function restless(name: string): Promise<void> {
  await applyCluster(env(), desiredCluster(name, 1, 1), { continueAsNewEveryPass: true });
  await untilState(env(), name, operationEnded);
}

test('commands sent between two runs of a workflow are carried out exactly once', async () => {
  await withWorkers(env(), createFakeWorld(), async () => {
    await restless('restless');
    const pauses = Array.from({ length: 16 }, (_, index) => ({ paused: index % 2 === 0, actor: `caller-${index}` }));
    for (const command of pauses) {
      const { result } = await sendCommand(sessionOf(env()), { cluster: 'restless', command: 'pause', request: command });
      expect(result).toBe(command.paused ? 'started' : 'resumed');
    }
    const scales = Array.from({ length: 12 }, (_, index) => ({ owner: pool('restless'), replicas: (index % 3) + 1, actor: 'tester' }));
    await Promise.all(scales.map((command) => sendCommand(sessionOf(env()), { cluster: 'restless', command: 'scale', request: command })));
    const { operations } = await untilState(env(), 'restless', operationEnded);
    expect(new Set(operations.map(({ id }) => id)).size).toBe(operations.length);
  });
});

test('a command repeated in a later run gets its first answer, and is not refused because of its own effect', async () => {
  await withWorkers(env(), createFakeWorld(), async () => {
    await restless('again');
    const before = await untilState(env(), 'again', operationEnded);
    const handle = clusterHandle(env(), 'again');
    const restart = (updateId: string) =>
      handle.executeUpdate(commandUpdate('restart'), {
        args: [{ owner: pool('again'), actor: 'tester', seenRevision: before.revision }],
        updateId,
      });
    const first = await restart('once');
    const runOf = async () => (await handle.describe()).runId;
    const run = await runOf();
    const after = await untilState(env(), 'again', (state) => operationEnded(state) && state.operationCount > before.operationCount);
    await expect.poll(runOf).not.toBe(run);

    expect(await restart('once')).toEqual(first);
    expect((await untilState(env(), 'again', operationEnded)).operationCount).toBe(after.operationCount);
    await expect(restart('another')).rejects.toMatchObject(refusedAs('Conflict'));
  });
});
