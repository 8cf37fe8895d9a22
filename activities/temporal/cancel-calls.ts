import { addAbortListener } from 'node:events';
import type { Client } from '@temporalio/client';

/**
 * Runs `work`, and cancels its calls to Temporal if the signal aborts. Temporal's client keeps each ended call in memory as long as the
 * signal that it was given, so it gets one that lives only as long as `work`. Use this for one round of a loop, not for the whole loop.
 */
export async function cancelCallsOn<T>(client: Pick<Client, 'withAbortSignal'>, signal: AbortSignal, work: () => Promise<T>): Promise<T> {
  const own = new AbortController();
  using _ = addAbortListener(signal, () => own.abort(signal.reason));
  // oxlint-disable-next-line no-restricted-properties -- this signal ends with the work
  return await client.withAbortSignal(own.signal, work);
}
