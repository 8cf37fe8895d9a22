import type { DesiredCluster } from '../../api/desired-cluster.ts';

/** Returns how long a manifest's plan or admission may take if the worker has charts to download. Undefined: as long as any request. */
export function admissionTimeoutOf({ helmReleases }: DesiredCluster): number | undefined {
  return helmReleases === undefined ? undefined : 6 * 60_000;
}
