import { setTimeout as delay } from 'node:timers/promises';
import type { Worker } from '@temporalio/worker';

/** `lookMs`: interval between checks for a failed Temporal worker. `stopMs`: how long the other workers may then take to stop. */
const usualTimes = { lookMs: 2_000, stopMs: 10_000 };

type Runnable = Pick<Worker, 'run' | 'getState' | 'shutdown'> & { readonly options: { readonly taskQueue: string } };

/**
 * Runs the workers of one process until they have stopped. If one of them fails, stops the others and throws, because
 * a process that no longer polls one of its queues would still look healthy to its supervisor.
 */
export async function runWorkers(workers: readonly Runnable[], { lookMs, stopMs } = usualTimes): Promise<void> {
  const runs = workers.map((worker) => worker.run());
  const { promise: failed, reject } = Promise.withResolvers<never>();
  // After Temporal has refused a worker's polls for a minute, its state is FAILED, but run() never settles.
  const timer = setInterval(() => {
    const queue = workers.find((worker) => worker.getState() === 'FAILED')?.options.taskQueue;
    if (queue !== undefined) {
      reject(new Error(`the worker no longer polls the task queue ${queue}; the log's line "Worker failed" says why`));
    }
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

export function stopWorkers(workers: readonly Runnable[]): void {
  for (const worker of workers) if (worker.getState() === 'RUNNING') worker.shutdown();
}
