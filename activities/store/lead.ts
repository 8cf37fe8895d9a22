import { randomUUID } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import type { Store } from '../seams/store.ts';

const released = 'released';
const beat = (): Uint8Array => Buffer.from(randomUUID());

/** `prefix` is the beginning of the lease's store keys. */
type Lease = { readonly store: Store; readonly signal: AbortSignal; readonly leaseMs: number; readonly prefix: string };

/**
 * Runs `work` in only one worker at a time, using a lease in the store that the holder keeps renewing. Another worker takes over after it
 * has seen no renewal for `leaseMs`, so clocks need not agree. `work` is aborted before the lease expires. Returns when `work` has ended.
 */
export async function lead({ store, signal, leaseMs, prefix }: Lease, work: (signal: AbortSignal) => Promise<void>): Promise<void> {
  const lastTerm = async (): Promise<number> => Math.max(0, ...(await store.list(prefix)).map((key) => Number(key.slice(prefix.length))));
  let seen = { value: '', since: 0 };
  let term: number;
  for (;;) {
    term = (await lastTerm()) + 1;
    const value = term === 1 ? released : Buffer.from((await store.get(`${prefix}${term - 1}`)) ?? []).toString();
    if (value !== seen.value || value === '') seen = { value, since: performance.now() };
    const isFree = value === released || performance.now() - seen.since > leaseMs;
    if (isFree && (await store.createIfAbsent(`${prefix}${term}`, beat())) && (await lastTerm()) === term) break;
    await delay(leaseMs / 15, undefined, { signal });
  }
  const key = `${prefix}${term}`;
  await Promise.all((await store.list(prefix)).filter((old) => Number(old.slice(prefix.length)) < term).map((old) => store.delete(old)));
  const lost = new AbortController();
  const watchdog = setTimeout(() => lost.abort(), (leaseMs * 2) / 3);
  const renew = async (): Promise<void> => {
    for (;;) {
      await delay(leaseMs / 6, undefined, { signal: lost.signal });
      await store.put(key, beat());
      if ((await lastTerm()) !== term) return;
      watchdog.refresh();
    }
  };
  // A failed renewal of the lease aborts `work`. If the store stays unreachable, the next attempt to get the lease reports that.
  const renewing = renew()
    .catch(() => undefined)
    .finally(() => lost.abort());
  try {
    await work(AbortSignal.any([signal, lost.signal]));
  } finally {
    lost.abort();
    await renewing;
    clearTimeout(watchdog);
    await store.put(key, Buffer.from(released));
  }
}
