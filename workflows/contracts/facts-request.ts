import type { createPlanActivities } from '../../activities/entry/plan-activities.ts';
import type { ClusterAllocation } from '../../domain/network/cluster-network.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { defined } from '../../api/defined.ts';
import { needsHostCount, rollsOutOnHosts } from '../../domain/rollout/upgrade-way.ts';
import { describeOwner, findDesired, ownersIn, type Owner } from '../../domain/state/owner.ts';
import { podTrafficOf } from '../../domain/hosts/pod-encryption.ts';
import { hasDeletedMachine } from '../../domain/rollout/spare-hosts.ts';

type FactsRequest = Parameters<ReturnType<typeof createPlanActivities>['observePlanFacts']>[0];

/**
 * Returns the request for observing a running cluster before its steps are planned. It counts free hosts only for owners with outdated
 * or deleted Machines. The planner needs that count to choose an upgrade in place, and a preview to order removals and new Machines.
 */
export function factsRequest(state: ClusterState, allocation: ClusterAllocation): FactsRequest {
  const { identity: cluster, machines, desired } = state;
  const replacesOnHosts = (owner: Owner) =>
    findDesired(desired, owner)?.infrastructure.ssh !== undefined && hasDeletedMachine(state, owner);
  const owners = ownersIn(desired).filter(
    (owner) => needsHostCount(state, owner) || rollsOutOnHosts(state, owner) || replacesOnHosts(owner),
  );
  return {
    cluster,
    allocation,
    machines,
    data: true,
    ...defined({ checks: desired.checks }),
    ...(owners.length === 0 ? {} : { hosts: hostsOf({ desired, allocation }, owners) }),
  };
}

/** Returns what each of these owners requires of a host, to count the free ones. */
export function hostsOf(
  cluster: Pick<ClusterState, 'desired' | 'allocation'>,
  owners: readonly Owner[],
): NonNullable<FactsRequest['hosts']> {
  const podTraffic = podTrafficOf(cluster);
  const hosts = owners.map((owner) => {
    const wanted = findDesired(cluster.desired, owner);
    const failureDomain = wanted !== undefined && 'failureDomain' in wanted ? wanted.failureDomain : undefined;
    return [
      describeOwner(owner),
      { requirements: wanted?.infrastructure.ssh ?? {}, role: owner.role, ...defined({ failureDomain, podTraffic }) },
    ] as const;
  });
  return Object.fromEntries(hosts);
}
