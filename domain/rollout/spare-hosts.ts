import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { PlanFacts } from '../holds/facts.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { operationOfOwner } from '../state/operations-of.ts';
import { machinesOf, mapOwners, describeOwner, type Owner } from '../state/owner.ts';
import { withOperation } from '../state/update-state.ts';
import type { Wait } from '../state/wait.ts';

/** True if an old Machine may be removed before its replacement joins. With one control plane, that would remove etcd's last member. */
export function mayLeaveFirst({ desired }: Pick<ClusterState, 'desired'>, { role }: Pick<Owner, 'role'>): boolean {
  return role === 'worker' || desired.controlPlane.replicas > 1;
}

/**
 * Records that no free host was found for an additional Machine. The operation then continues as with `maxSurge: 0`: a
 * Machine is removed first, and its host is used for the new one.
 */
export function noteNoSpareHost(state: ClusterState, owners: readonly Owner[]): ClusterState {
  return owners.reduce(noteFor, state);
}

/**
 * Returns the owners that had no spare host and have one now, while a Machine of theirs waits for its data. Its successor should come first
 * after all, because the data has nowhere else to go.
 */
export function ownersWithNewHost(state: ClusterState, waiting: readonly Wait[], { freeHosts }: PlanFacts): readonly Owner[] {
  if (freeHosts?.known !== true) return [];
  const held = waiting.flatMap(({ cause, role, subject }) => (cause?.type === 'data' && role !== undefined ? { role, name: subject } : []));
  return held.filter((owner) => hasNoSpareHost(state, owner) && (freeHosts.value[describeOwner(owner)] ?? 0) > 0);
}

/** Undoes `noteNoSpareHost`. */
export function noteSpareHost(state: ClusterState, owner: Owner): ClusterState {
  const operation = operationOfOwner(state, owner);
  if (operation?.withoutSpareHost === undefined) return state;
  return withOperation(state, {
    ...operation,
    withoutSpareHost: operation.withoutSpareHost.filter((each) => each !== describeOwner(owner)),
  });
}

export function hasDeletedMachine({ machines }: ClusterState, owner: Owner): boolean {
  return machinesOf(machines, owner).some(({ deletion }) => deletion !== undefined);
}

/** True if the owner could free a host by removing its deleted Machine first, and `noteNoSpareHost` has not recorded that yet. */
export function couldFreeHost(state: ClusterState, owner: Owner): boolean {
  return !hasNoSpareHost(state, owner) && mayLeaveFirst(state, owner) && hasDeletedMachine(state, owner);
}

function hasNoSpareHost(state: Pick<ClusterState, 'operations'>, owner: Owner): boolean {
  return operationOfOwner(state, owner)?.withoutSpareHost?.includes(describeOwner(owner)) === true;
}

function noteFor(state: ClusterState, owner: Owner): ClusterState {
  const operation = operationOfOwner(state, owner);
  const { withoutSpareHost = [] } = operation ?? {};
  if (operation === undefined || withoutSpareHost.includes(describeOwner(owner))) return state;
  return withOperation(state, { ...operation, withoutSpareHost: [...withoutSpareHost, describeOwner(owner)] });
}

/** Returns `desired` with maxSurge 0 for the owners that found no free host. */
export function withoutSurgeIfNoHosts(state: Pick<ClusterState, 'desired' | 'operations'>): DesiredCluster {
  const { desired, operations } = state;
  if (operations.every(({ withoutSpareHost }) => withoutSpareHost === undefined)) return desired;
  return mapOwners(desired, (wanted, owner) => {
    const isWithout = mayLeaveFirst(state, owner) && hasNoSpareHost(state, owner);
    return isWithout ? { ...wanted, rollout: { ...wanted.rollout, maxSurge: 0 } } : wanted;
  });
}
