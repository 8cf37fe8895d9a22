import type { Document } from '../../stored/documents.ts';
import type { Store } from '../seams/store.ts';
import { encodeDocument, listIntact } from './documents.ts';

/** A cluster that is being created from a backup and has no record yet. `attempt` identifies the workflow run that creates it. */
export type ClusterSeed = Document<'seed'>;
export type ClusterSeeds = ReturnType<typeof createClusterSeeds>;

/**
 * Tracks clusters that are being created from a backup. An entry is written before the cluster's secrets, so that the secrets of an
 * interrupted attempt can be deleted.
 */
export function createClusterSeeds(store: Store) {
  return {
    /** Records that secrets are being stored for a new cluster. Repeating this in the same workflow run changes nothing. */
    begin: (seed: ClusterSeed) => store.put(seedKey(seed.uid), encodeDocument('seed', seed)),
    end: (uid: string) => store.delete(seedKey(uid)),
    list: () => listIntact(store, 'seed', 'seeds/'),
  };
}

function seedKey(uid: string): string {
  return `seeds/${uid}.json`;
}
