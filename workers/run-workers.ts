import { setTimeout as delay } from 'node:timers/promises';
import type { Worker } from '@temporalio/worker';

/** `lookMs`: interval between checks for a failed Temporal worker. `stopMs`: how long the other workers may then take to stop. */
const usualTimes = { lookMs: 2_000, stopMs: 10_000 };

type Runnable = Pick<Worker, 'run' | 'getState' | 'shutdown'> & { readonly options: { readonly taskQueue: string } };

/**
 * Runs Temporal workers until all have stopped. If one fails, stops the others and throws, because the process would otherwise look healthy
 * while one task queue goes unserved.
 */
export async function runWorkers(workers: readonly Runnable[], { lookMs, stopMs } = usualTimes): Promise<void> {
  const runs = workers.map((worker) =>
    worker.run().catch((error: unknown) => {
      throw notPolling(worker.options.taskQueue, error instanceof Error ? error.message : String(error));
    }),
  );
  const { promise: failed, reject } = Promise.withResolvers<never>();
  // Checks each Temporal worker's state, because run() never settles if the worker fails after a minute of refused polls.
  const timer = setInterval(() => {
    const queue = workers.find((worker) => worker.getState() === 'FAILED')?.options.taskQueue;
    if (queue !== undefined) reject(notPolling(queue, 'the line "Worker failed" in its log says why'));
  }, lookMs);
  try {
    await Promise.race([Promise.all(runs), failed]);
  } catch (error) {
    stopWorkers(workers);
    await Promise.race([Promise.allSettled(runs), delay(stopMs)]);
    throw error;
  } finally {
    clearInterval(timer);
  }
}

function notPolling(queue: string, why: string): Error {
  return new Error(`the worker no longer polls the task queue ${queue}: ${why}`);
}

export function stopWorkers(workers: readonly Runnable[]): void {
  for (const worker of workers) if (worker.getState() === 'RUNNING') worker.shutdown();
}
