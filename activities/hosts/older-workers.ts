import { setTimeout as delay } from 'node:timers/promises';
import type { Store } from '../seams/store.ts';

/** Workers of earlier versions make machines outside of Temporal. One at a time does so, and rewrites a key below this prefix meanwhile. */
const LEASE = 'provisioning/lease/';

/** How long such a worker waits before it takes over a lease that was released, and one that is no longer renewed. */
const [releasedMs, abandonedMs] = [3_000, 35_000];

/** Waits until no worker of an earlier version serves this store, because two calls for one order could create two machines. */
export async function untilOlderWorkersStop(store: Store, signal: AbortSignal): Promise<void> {
  const read = async () => {
    const keys = await store.list(LEASE);
    const values = await Promise.all(keys.map(async (key) => Buffer.from((await store.get(key)) ?? []).toString()));
    return { keys, isReleased: values.every((value) => value === 'released'), text: [...keys, ...values].join() };
  };
  for (let lease = await read(); lease.keys.length > 0; lease = await read()) {
    await delay(lease.isReleased ? releasedMs : abandonedMs, undefined, { signal });
    if ((await read()).text === lease.text) await Promise.all(lease.keys.map((key) => store.delete(key)));
  }
}
