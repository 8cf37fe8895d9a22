import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { operationOfOwner } from '../state/operations-of.ts';
import { machinesOf, mapOwners, describeOwner, ownersIn, type Owner } from '../state/owner.ts';
import { runningSteps } from '../state/plan-parts.ts';
import { withOperation } from '../state/update-state.ts';
import { heldMachines } from '../state/wait.ts';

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
 * Returns the owners in `withoutSpareHost` that have a Machine whose removal waits for its data, a hook or a long drain. The cluster
 * workflow keeps asking for a host for them, because the data or the Pods may need a new Machine to move to.
 */
export function ownersInNeedOfHost(state: ClusterState): readonly Owner[] {
  const held = new Set([
    ...(state.holdUps ?? []).filter(({ cause }) => cause?.type === 'data' || cause?.type === 'hook').flatMap(heldMachines),
    ...runningSteps(state).flatMap(({ longWait, machine }) => (longWait?.cause?.type === 'drain' ? (machine ?? []) : [])),
  ]);
  return ownersIn(state.desired).filter(
    (owner) => hasNoSpareHost(state, owner) && machinesOf(state.machines, owner).some(({ name }) => held.has(name)),
  );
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
