/**
 * Waits until all promises have settled, then throws the first rejection in list order. Failing earlier would let the caller clean up while
 * other promises are still creating things.
 */
export async function untilAllEnded(work: readonly Promise<unknown>[]): Promise<void> {
  const ended = await Promise.allSettled(work);
  for (const result of ended) if (result.status === 'rejected') throw result.reason;
}

/** Works on `size` items at a time, and returns the results in the items' order. Starts no further batch after a failure. */
export async function inBatches<T, R>(items: readonly T[], size: number, work: (item: T) => Promise<R>): Promise<readonly R[]> {
  const results: R[] = [];
  for (let at = 0; at < items.length; at += size) {
    const batch = items.slice(at, at + size).map((item) => work(item));
    await untilAllEnded(batch);
    results.push(...(await Promise.all(batch)));
  }
  return results;
}
