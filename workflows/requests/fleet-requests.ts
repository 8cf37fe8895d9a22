import { proxyActivities } from '@temporalio/workflow';
import type { createFleetActivities } from '../../activities/fleet/fleet-activities.ts';
import { defined } from '../../api/defined.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { MemberPlan } from '../../domain/fleet/fleet-plan.ts';
import { viewFleet, type FleetView } from '../../domain/fleet/view-fleet.ts';
import type { ClusterPlan } from '../../domain/plan/cluster-plan.ts';
import { admission, interactive } from '../contracts/activity-options.ts';
import { planCluster } from './plan-cluster.ts';
import { admitCluster } from './requests.ts';

/** Short workflows before a fleet's apply. The caller sends the manifests in parts, because all may not fit into one payload. */

type Activities = ReturnType<typeof createFleetActivities>;
const { compareManifests } = proxyActivities<Activities>({ ...admission, retry: { maximumAttempts: 2 } });
const { loadFleet } = proxyActivities<Activities>(interactive);
export const { findFleets } = proxyActivities<Activities>(interactive);

type Manifests = { readonly manifests: readonly DesiredCluster[] };

/** Plans each manifest's apply, and changes nothing. Observes only the clusters that differ from their manifests. */
export async function planClusters({
  manifests,
  force,
  ...shared
}: Manifests & { readonly force?: true; readonly fetchId?: string }): Promise<readonly MemberPlan[]> {
  const comparisons = await compareManifests({ manifests, ...shared });
  const plans = comparisons.map(async (comparison, index) => {
    const desired = manifests[index];
    if (desired === undefined) throw new Error('there are more comparisons than manifests');
    const cluster = desired.name;
    const unchanged: ClusterPlan = {
      cluster,
      action: 'unchanged',
      reasons: ['the cluster matches the manifest'],
      changes: [],
      steps: [],
      waiting: [],
    };
    const request = { desired, ...defined({ force }) };
    return {
      ...comparison,
      plan: comparison.result === 'differs' ? await planCluster({ cluster, command: 'apply', request, ...shared }) : unchanged,
    };
  });
  return Promise.all(plans);
}

/** Stores the manifests' secrets and charts, so that every wave gets the same ones, however late its turn comes. */
export async function admitClusters({ manifests }: Manifests) {
  return Promise.all(manifests.map((desired) => admitCluster({ desired })));
}

/** Reads a fleet whose workflow has ended. If there is no such fleet, returns the names of those that exist. */
export async function readFleet({
  name,
  after,
}: {
  readonly name: string;
  readonly after: number;
}): Promise<{ readonly fleet?: FleetView; readonly names?: readonly string[] }> {
  const { state, names } = await loadFleet({ name });
  return defined({ fleet: state && viewFleet(state, after), names });
}
