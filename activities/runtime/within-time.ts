/**
 * Calls `work` with a signal that aborts after `ms` milliseconds or when `signal` does. Unlike `AbortSignal.timeout`, clears its timer when
 * the work ends, so that frequent requests do not pile up timers.
 */
export async function withinTime<T>(signal: AbortSignal, ms: number, work: (limited: AbortSignal) => Promise<T>): Promise<T> {
  const limit = new AbortController();
  const abort = (): void => limit.abort(signal.reason);
  if (signal.aborted) abort();
  signal.addEventListener('abort', abort, { once: true });
  const timer = setTimeout(() => limit.abort(new DOMException(`no answer within the timeout of ${ms / 1000} s`, 'TimeoutError')), ms);
  try {
    return await work(limit.signal);
  } finally {
    clearTimeout(timer);
    signal.removeEventListener('abort', abort);
  }
}
