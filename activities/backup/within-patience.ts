import { raceAbort } from '../runtime/race-abort.ts';
import { withinTime } from '../runtime/within-time.ts';

/**
 * Runs a short request to the backup destination with one timeout for all its retries. The timeout does not apply to reading a stream that
 * the request returns.
 */
export async function withinPatience<T>(
  { signal, ms }: { readonly signal: AbortSignal; readonly ms: number },
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  return withinTime(signal, ms, async (limited) => {
    try {
      // Uses raceAbort, because the AWS SDK ignores the abort signal while it looks for credentials and region.
      return await raceAbort(limited, work(limited));
    } catch (error) {
      signal.throwIfAborted();
      if (limited.aborted) {
        throw Object.assign(new Error(`the server has not answered for ${ms / 1000} s`), { name: 'TimeoutError', cause: error });
      }
      throw error;
    }
  });
}
