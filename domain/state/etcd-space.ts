import type { DesiredCluster } from '../../api/desired-cluster.ts';

/** Size and quota of the etcd member whose database is nearest to its quota. `alarm`: a member has the alarm NOSPACE. */
export type EtcdSpace = { readonly dbBytes: number; readonly quotaBytes: number; readonly alarm?: true };

/** etcd's quota if quota-backend-bytes is absent or 0. */
const defaultQuotaBytes = 2 * 1024 ** 3;
/** Share of the quota from which etcd needs a defragmentation. */
const fullShare = 0.8;
/** Share of the quota that counts as growth. Smaller changes of size are neither reported nor a reason to defragment again. */
export const growthShare = 0.05;

/** Returns the quota of etcd that the manifest sets. A negative value turns the quota off. */
export function quotaOf({ controlPlane }: Pick<DesiredCluster, 'controlPlane'>): number {
  const bytes = Number([controlPlane.clusterConfiguration.etcd.extraArgs['quota-backend-bytes']].flat().at(-1));
  return bytes < 0 ? Number.MAX_SAFE_INTEGER : bytes || defaultQuotaBytes;
}

/** True if etcd has the alarm NOSPACE, or its database is near the quota once it has grown by `moreBytes`. */
export function isNearQuota({ dbBytes, quotaBytes, alarm }: EtcdSpace, moreBytes = 0): boolean {
  return alarm === true || dbBytes + moreBytes >= fullShare * quotaBytes;
}

/** Returns a text that is equal for two measurements that differ too little for a new health report. */
export function spaceKey(space: EtcdSpace | undefined): string {
  return space === undefined ? '' : `${Math.floor(space.dbBytes / space.quotaBytes / growthShare)} ${space.alarm === true}`;
}

export function describeMebibytes(bytes: number): string {
  return `${Math.round(bytes / 1024 ** 2)} MiB`;
}

export function describeSpace({ dbBytes, quotaBytes, alarm }: EtcdSpace): string {
  const size = `etcd's database takes ${describeMebibytes(dbBytes)} of its quota of ${describeMebibytes(quotaBytes)}`;
  return alarm === true ? `${size}, and etcd refuses writes (alarm NOSPACE)` : size;
}
