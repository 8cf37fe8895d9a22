import { proxyActivities } from '@temporalio/workflow';
import type { createFleetActivities } from '../../activities/entry/fleet-activities.ts';
import { defined } from '../../api/defined.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { type MemberPlan, listNamedHosts, type Comparison } from '../../domain/fleet/fleet-plan.ts';
import { viewFleet, type FleetView } from '../../domain/fleet/view-fleet.ts';
import type { ClusterPlan } from '../../domain/plan/cluster-plan.ts';
import { admission, interactive } from '../contracts/activity-options.ts';
import { planCluster } from './plan-cluster.ts';
import { admitCluster } from './requests.ts';
import type { PlanInput } from '../contracts/request-contracts.ts';

/** Short workflows before a fleet's apply. The caller sends the manifests in parts, because all may not fit into one payload. */

type Activities = ReturnType<typeof createFleetActivities>;
const { compareManifests } = proxyActivities<Activities>({ ...admission, retry: { maximumAttempts: 2 } });
const { loadFleet, storeManifest } = proxyActivities<Activities>(interactive);
export const { findFleets } = proxyActivities<Activities>(interactive);

type Manifests = { readonly manifests: readonly DesiredCluster[] };

/** Plans each manifest's apply, and changes nothing. Observes only the clusters that differ from their manifests. */
export async function planClusters({
  manifests,
  force,
  comingHosts = [],
  takenHosts = [],
  ...shared
}: Manifests &
  Pick<PlanInput, 'comingHosts' | 'takenHosts' | 'comingPools' | 'comingDemands' | 'isOfReader'> & {
    readonly force?: true;
    readonly fetchId?: string;
  }): Promise<readonly MemberPlan[]> {
  const comparisons = await compareManifests({ manifests, ...shared });
  const planOne = async (comparison: Comparison, desired: DesiredCluster | undefined, taken: readonly string[]): Promise<MemberPlan> => {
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
      plan:
        comparison.result === 'differs'
          ? await planCluster({ cluster, command: 'apply', request, comingHosts, takenHosts: taken, ...shared })
          : unchanged,
    };
  };
  // Clusters on hosts are planned one after the other, so that no host is named twice.
  let taken = Promise.resolve(takenHosts);
  const plans = comparisons.map((comparison, index) => {
    const [desired, before] = [manifests[index], taken];
    if (desired?.controlPlane.infrastructure.ssh === undefined) return planOne(comparison, desired, []);
    const member = before.then((hosts) => planOne(comparison, desired, hosts));
    taken = Promise.all([before, member]).then(([hosts, own]) => [...hosts, ...listNamedHosts([own])]);
    return member;
  });
  return (await Promise.all([Promise.all(plans), taken]))[0];
}

/** Stores the manifests with their secrets and charts, so that every wave gets the same ones, however late its turn comes. */
export async function admitClusters({ manifests }: Manifests) {
  return Promise.all(
    manifests.map(async (manifest) => {
      const { desired, placement } = await admitCluster({ desired: manifest });
      return { name: desired.name, placement, stored: await storeManifest({ uid: placement.uid, desired }) };
    }),
  );
}

/** Reads a fleet whose workflow has ended. Without a name, or if there is no such fleet, returns the names of those that exist. */
export async function readFleet({
  name,
  after,
}: {
  readonly name?: string;
  readonly after: number;
}): Promise<{ readonly fleet?: FleetView; readonly names?: readonly string[] }> {
  const { state, names } = await loadFleet(defined({ name }));
  return defined({ fleet: state && viewFleet(state, after), names });
}
