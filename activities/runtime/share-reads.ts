/**
 * Lets concurrent callers share a slow read. Each gets the result of a read that began after its call, so nobody sees older data than it
 * would alone.
 */
export function shareReads<T>(read: () => Promise<T>): () => Promise<T> {
  let [last, waiting]: [Promise<unknown>, Promise<T> | undefined] = [Promise.resolve(), undefined];
  const begin = (): Promise<T> => {
    waiting = undefined;
    return read();
  };
  return () => (waiting ??= last = last.then(begin, begin));
}
