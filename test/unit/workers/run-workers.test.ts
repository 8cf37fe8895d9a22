import { expect, test } from 'vitest';
import { runWorkers } from '../../../workers/run-workers.ts';

const times = { lookMs: 1, stopMs: 1 };

function workerThatRuns(taskQueue: string) {
  const { promise, resolve, reject } = Promise.withResolvers<void>();
  let state: 'RUNNING' | 'STOPPED' | 'FAILED' = 'RUNNING';
  return {
    options: { taskQueue },
    run: () => promise,
    getState: () => state,
    shutdown() {
      if (state !== 'RUNNING') throw new Error('Not running');
      state = 'STOPPED';
      resolve();
    },
    fail(error?: Error) {
      state = 'FAILED';
      if (error !== undefined) reject(error);
    },
  };
}

test.each([
  ['with an error', new Error('out of memory'), 'no longer polls the task queue host: out of memory'],
  ['and never ends', undefined, 'no longer polls the task queue host'],
])('if the Temporal worker of one task queue fails %s, the others stop and the process fails', async (_, error, message) => {
  const [control, host] = [workerThatRuns('control'), workerThatRuns('host')];
  const running = runWorkers([control, host], times);
  host.fail(error);
  await expect(running).rejects.toThrow(message);
  expect(control.getState()).toBe('STOPPED');
});
