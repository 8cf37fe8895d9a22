/**
 * Waits until all promises have settled, then throws the first rejection in the order of the list. Waiting matters
 * because the caller's next step may delete what the others are still creating.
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
