import type { ClusterLookup } from '../temporal/lookups.ts';
import type { ClusterRecords } from './cluster-records.ts';
import type { ClusterSecrets } from './cluster-secrets.ts';
import type { ClusterSeed, ClusterSeeds } from './cluster-seeds.ts';
import { ifDamaged } from './errors.ts';

export type SeedDeps = {
  readonly seeds: ClusterSeeds;
  /** True if the workflow run that creates a cluster from a backup is still running. */
  readonly isUnderWay: (attempt: ClusterSeed['attempt']) => Promise<boolean>;
  readonly clusters: ClusterLookup;
  readonly records: Pick<ClusterRecords, 'load' | 'isDeleted' | 'markDeleted' | 'takeName'>;
  readonly secrets: Pick<ClusterSecrets, 'deleteAll'>;
  readonly now: () => number;
};

/**
 * Cleans up after terminated workflows that were creating a cluster from a backup. They leave keys and secrets under a UID that no cluster
 * uses. Skips workflows that still run.
 */
export async function clearAbandonedSeeds(deps: SeedDeps): Promise<void> {
  for (const seed of await deps.seeds.list()) {
    if (await deps.isUnderWay(seed.attempt)) continue;
    await concludeSeed(deps, { ...seed, used: await isUsed(deps, seed).catch(ifDamaged(true)) });
  }
}

/** True if the cluster has a record or a workflow. A workflow that has just started may not have written the record yet. */
async function isUsed({ records, clusters }: SeedDeps, { name, uid }: ClusterSeed): Promise<boolean> {
  return (await records.load(uid)) !== undefined || (await clusters.find(name))?.identity.uid === uid;
}

/**
 * Ends an attempt to create a cluster from a backup. If the cluster was created, registers its name in the store. Otherwise deletes the
 * secrets that were stored for it.
 */
export async function concludeSeed(
  { seeds, records, secrets, now }: Pick<SeedDeps, 'seeds' | 'records' | 'secrets' | 'now'>,
  { name, uid, used }: { readonly name: string; readonly uid: string; readonly used: boolean },
): Promise<void> {
  if (!used) {
    // Writes the tombstone first, so that an activity which still stores secrets for this UID finds it and deletes them
    // again.
    await records.markDeleted(uid, now());
    await secrets.deleteAll(uid);
  } else if (!(await records.isDeleted(uid))) await records.takeName(name, uid);
  await seeds.end(uid);
}
