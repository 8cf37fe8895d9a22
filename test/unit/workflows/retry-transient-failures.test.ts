import { ActivityFailure, ApplicationFailure, RetryState, TimeoutFailure, TimeoutType } from '@temporalio/common';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { Patience } from '../../../domain/progress/outlast-failure.ts';
import { retryTransientFailures } from '../../../workflows/steps/retry-transient-failures.ts';

const pass = (ms: number): void => void vi.setSystemTime(Date.now() + ms);

beforeEach(() => void vi.useFakeTimers({ toFake: ['Date'], now: 0 }));
afterEach(() => void vi.useRealTimers());

const minute = 60_000;
const failed = (cause: Error) => new ActivityFailure('failed', 'cordonNode', '1', RetryState.NON_RETRYABLE_FAILURE, 'worker', cause);
const failure = (type: string) => failed(ApplicationFailure.create({ type, message: type, details: [{ attempt: 1, watchedMs: 100 }] }));

type How = { readonly patience?: Patience; readonly pausesTakeMs?: number };

function retry(work: (retries: number, failures: number) => Promise<number>, { patience = 'full', pausesTakeMs = 0 }: How = {}) {
  const pause = async (ms: number): Promise<void> => pass(ms + pausesTakeMs);
  return retryTransientFailures(work, { patience, machine: undefined, lookAtMachine: async () => undefined, pause });
}

test.each([
  ['a lost heartbeat', failed(new TimeoutFailure('timeout', undefined, TimeoutType.HEARTBEAT))],
  ["the worker's shutdown", failure('WorkerShutdown')],
  ['a full disk', failure('WorkerDiskFullError')],
  ['an unavailable store', failure('StoreUnavailableError')],
])('even a phase without patience outlasts %s for a day, with few runs of which none is a failure', async (_what, error) => {
  let runs = 0;
  const work = async (retries: number, failures: number): Promise<number> => {
    runs = retries;
    if (Date.now() < 24 * 60 * minute) throw error;
    return failures;
  };
  expect(await retry(work, { patience: 'none' })).toBe(0);
  expect(runs).toBeLessThan(400);
});

test('a phase that exceeds its start-to-close timeout fails', async () => {
  const error = failed(new TimeoutFailure('timeout', undefined, TimeoutType.START_TO_CLOSE));
  await expect(retry(() => Promise.reject(error))).rejects.toBe(error);
});

test('a phase stops waiting for an API server after ten minutes', async () => {
  await expect(retry(() => Promise.reject(failure('ApiUnreachableError')))).rejects.toThrow('it has failed for 10 minutes');
});

test.each([
  ['between attempts', { pausesTakeMs: 9 * minute, attemptsTakeMs: 0 }],
  ['during attempts', { pausesTakeMs: 0, attemptsTakeMs: 9 * minute }],
])("sleeps %s do not use up a phase's patience", async (_when, { pausesTakeMs, attemptsTakeMs }) => {
  const work = async (retries: number): Promise<number> => {
    pass(attemptsTakeMs);
    if (retries < 5) throw failure('ApiUnreachableError');
    return retries;
  };
  expect(await retry(work, { pausesTakeMs })).toBe(5);
});
