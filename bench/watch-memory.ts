import { setTimeout as delay } from 'node:timers/promises';
import type { Installation } from './installation.ts';

/** Milliseconds between two samples of the worker's memory, much shorter than any measured work. */
const everyMs = 50;

/** Resident memory of the worker in MiB. */
export type Memory = { readonly before: number; readonly most: number; readonly growth: number };

/** Measures the worker's memory continuously while `work` runs. */
export async function watchMemory<T>(
  installation: Installation,
  work: () => Promise<T>,
): Promise<{ readonly result: T; readonly memory: Memory }> {
  const before = (await installation.workerCost()).residentMiB;
  let most = before;
  const ended = new AbortController();
  const watching = (async () => {
    while (!ended.signal.aborted) {
      most = Math.max(most, (await installation.workerCost()).residentMiB);
      await delay(everyMs);
    }
  })();
  try {
    const result = await work();
    return { result, memory: { before, most, growth: most - before } };
  } finally {
    ended.abort();
    await watching;
  }
}
