import { Readable } from 'node:stream';
import type { BackupDestination } from '../seams/backup-destination.ts';
import type { Store } from '../seams/store.ts';
import { withinTime } from '../runtime/within-time.ts';
import { listRetired, retire, RETIRED_PREFIX, RETIRED_VALUE } from '../store/retired-keys.ts';

export type RetiredKeys = ReturnType<typeof createRetiredKeys>;

const ENTRY = /^[^/]+\/[a-z0-9-]{1,63}\.[0-9a-f]{16,64}$/;
const patienceMs = 10_000;

/** Keeps the list of rotated-out keys in the store and beside the backups, so that it outlasts the loss of either. */
export function createRetiredKeys(store: Store, destination: BackupDestination) {
  /** Gives the store the entries of the destination, and returns them. @throws the errors of the destination */
  const fetch = async (signal: AbortSignal): Promise<readonly string[]> => {
    const [own, listed] = await Promise.all([store.list(RETIRED_PREFIX), destination.list(RETIRED_PREFIX, signal)]);
    const keys = listed.map(({ key }) => key).filter((key) => ENTRY.test(key));
    for (const key of new Set(keys).difference(new Set(own))) await store.createIfAbsent(key, RETIRED_VALUE);
    return keys;
  };
  /** Copies entries both ways. Never rejects: a destination that is away must not hold a rotation, and each backup tries again. */
  const exchange = (): Promise<void> =>
    withinTime(new AbortController().signal, patienceMs, async (signal) => {
      const copied = new Set(await fetch(signal));
      for (const key of new Set(await store.list(RETIRED_PREFIX)).difference(copied)) {
        await destination.put(key, Readable.from([RETIRED_VALUE]), { signal, onProgress: () => undefined });
      }
    }).catch(() => undefined);
  return {
    fetch,
    exchange,
    list: (owner?: string) => listRetired(store, owner),
    async add(uid: string, fingerprints: readonly string[]): Promise<void> {
      await retire(store, uid, fingerprints);
      await exchange();
    },
  };
}
