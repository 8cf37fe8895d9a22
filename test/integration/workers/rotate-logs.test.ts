import { closeSync, existsSync, ftruncateSync, mkdirSync, openSync, readFileSync, statSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { readTail } from '../../../client/local/read-files.ts';
import { LOG_KEPT_BYTES } from '../../../config/tool-paths.mjs';
import { keepRotatingLogs } from '../../../workers/rotate-logs.ts';
import { scratchOfTest } from '../../scratch.ts';

/** Opens a log as `slipway up` does for a process, and gives it `bytes` bytes. */
function openLog(path: string, bytes: number): number {
  const file = openSync(path, 'a', 0o600);
  onTestFinished(() => closeSync(file));
  ftruncateSync(file, bytes);
  return file;
}

function startRotating(folder: string): readonly string[] {
  const [stopped, failures] = [new AbortController(), new Array<string>()];
  const rotating = keepRotatingLogs(folder, { signal: stopped.signal, failed: (reason) => failures.push(reason), everyMs: 10 });
  onTestFinished(() => {
    stopped.abort();
    return rotating;
  });
  return failures;
}

test('a log that outgrows its limit is rotated while its process keeps it open, and the other logs stay', async () => {
  const folder = scratchOfTest();
  const [log, other] = [join(folder, 'temporal.log'), join(folder, 'worker.log')];
  const file = openLog(log, LOG_KEPT_BYTES);
  openLog(other, LOG_KEPT_BYTES);
  const failures = startRotating(folder);
  writeSync(file, 'before\n');
  await expect.poll(() => statSync(log).size).toBe(0);
  writeSync(file, 'after\n');
  expect(readFileSync(log, 'utf8')).toBe('after\n');
  expect(readTail(`${log}.1`, 7).toString()).toBe('before\n');
  expect(statSync(`${log}.1`)).toMatchObject({ size: LOG_KEPT_BYTES, mode: 0o100600 });
  expect([existsSync(`${other}.1`), failures]).toEqual([false, []]);
});

test('a large log that cannot be copied is emptied all the same, with a warning', async () => {
  const folder = scratchOfTest();
  const log = join(folder, 'worker.log');
  openLog(log, LOG_KEPT_BYTES + 1);
  mkdirSync(`${log}.1`);
  const failures = startRotating(folder);
  await expect.poll(() => failures).toEqual([expect.stringContaining('EISDIR')]);
  expect(statSync(log).size).toBe(0);
});
