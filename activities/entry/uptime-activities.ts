import type { ClusterScope } from '../seams/cluster-scope.ts';
import type { Watched } from '../../domain/remediation/unwatched.ts';
import type { Uptime } from '../watch/uptime.ts';
import { toCluster, withRoutes } from '../runtime/placement.ts';

export function createUptimeActivities({ uptime, now }: { readonly uptime: Pick<Uptime, 'since'>; readonly now: () => number }) {
  const activities = {
    /** Runs on the cluster's provider host, whose workers watch it. */
    async findWatchedTime(_scope: ClusterScope): Promise<Watched> {
      return { since: uptime.since(), at: now() };
    },
  };
  return withRoutes(activities, { findWatchedTime: toCluster });
}
