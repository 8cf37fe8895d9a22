import { z } from 'zod';
import type { Store } from '../seams/store.ts';
import { encodeJson, listIntact } from './store-json.ts';

/** A cluster that is being created from a backup and has no record yet. `attempt` identifies the workflow run that creates it. */
export type ClusterSeed = z.output<typeof seedSchema>;
export type ClusterSeeds = ReturnType<typeof createClusterSeeds>;

const seedSchema = z.object({ uid: z.string(), name: z.string(), attempt: z.object({ workflowId: z.string(), runId: z.string() }) });

/**
 * Tracks clusters that are being created from a backup. An entry is written before the cluster's secrets, so that the secrets of an
 * interrupted attempt can be deleted.
 */
export function createClusterSeeds(store: Store) {
  return {
    /** Records that secrets are being stored for a new cluster. Repeating this in the same workflow run changes nothing. */
    begin: (seed: ClusterSeed) => store.put(seedKey(seed.uid), encodeJson(seed)),
    end: (uid: string) => store.delete(seedKey(uid)),
    list: () => listIntact(store, 'seeds/', seedSchema),
  };
}

function seedKey(uid: string): string {
  return `seeds/${uid}.json`;
}
