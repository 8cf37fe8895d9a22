import { z } from 'zod';
import type { Attempt } from '../seams/attempt-lookup.ts';
import type { Store } from '../seams/store.ts';
import { StoreVersionError } from './errors.ts';
import { encodeJson, parseJson } from './store-json.ts';

/**
 * Marks a new cluster whose secrets are being stored before it has a record. `attempt` is the workflow run that stores
 * them.
 */
export type ClusterSeed = { readonly uid: string; readonly name: string; readonly attempt: Attempt };

/**
 * Lists new clusters without a record. An entry is written before any secret of its UID, so that an interrupted attempt
 * can be cleaned up.
 */
export type ClusterSeeds = {
  /** Records that secrets are being stored for a new cluster. Repeating this in the same workflow run changes nothing. */
  begin(seed: ClusterSeed): Promise<void>;
  end(uid: string): Promise<void>;
  list(): Promise<readonly ClusterSeed[]>;
};

const seedSchema = z.object({ uid: z.string(), name: z.string(), attempt: z.object({ workflowId: z.string(), runId: z.string() }) });

export function createClusterSeeds(store: Store): ClusterSeeds {
  return {
    begin: (seed) => store.put(seedKey(seed.uid), encodeJson(seed)),
    end: (uid) => store.delete(seedKey(uid)),
    async list() {
      const keys = await store.list('seeds/');
      const values = await Promise.all(keys.map(async (key) => decode(await store.get(key), key)));
      return values.filter((seed) => seed !== undefined);
    },
  };
}

/** Parses the store's marker of a new cluster that has no record yet. Returns undefined if it was deleted after it was listed. */
function decode(bytes: Uint8Array | undefined, key: string): ClusterSeed | undefined {
  if (bytes === undefined) return undefined;
  const seed = seedSchema.safeParse(parseJson(bytes));
  if (seed.success) return seed.data;
  throw new StoreVersionError(`${key} has an unknown format. Nothing was changed. Use the Slipway version that wrote it.`);
}

function seedKey(uid: string): string {
  return `seeds/${uid}.json`;
}
