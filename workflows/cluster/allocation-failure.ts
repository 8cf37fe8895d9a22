import { uuid4 } from '@temporalio/workflow';
import { blockOperation } from '../../domain/state/update-state.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import type { Evidence } from '../../domain/state/evidence.ts';
import type { Operation } from '../../domain/state/operation.ts';
import { touchesOwner } from '../../domain/state/scope.ts';
import { passingErrors } from '../../domain/progress/outlast-failure.ts';
import { nameMissingMachines, type NamedMachine, replicasToName } from '../../domain/plan/name-machines.ts';
import type { PlannedSurge } from '../../domain/state/plan-parts.ts';
import { couldFreeHost, noteNoSpareHost, mayLeaveFirst } from '../../domain/rollout/spare-hosts.ts';
import type { Wait } from '../../domain/state/wait.ts';
import { isFailure } from '../steps/repeat-kubeadm.ts';
import type { ClusterInbox } from './cluster-inbox.ts';
import { toEvidence } from '../details/evidence.ts';
import { ownerOf } from '../../domain/state/owner.ts';

/** The cluster's state when an allocation for new Machines began, its Running operations, and the surge Machines that were requested. */
type Attempt = { readonly state: ClusterState; readonly running: readonly Operation[]; readonly surge: readonly PlannedSurge[] };

/**
 * Handles a failure to allocate addresses or hosts for new Machines. Depending on the error, the operation waits for ordered hosts,
 * removes a Machine before it makes the next, or becomes Blocked.
 * @returns the control planes and MachineDeployments that still wait for ordered hosts
 * @throws the same error if it is transient
 */
export function handleAllocationFailure(inbox: ClusterInbox, error: unknown, { state, running, surge }: Attempt): readonly Wait[] {
  if (passingErrors.some((name) => isFailure(error, name))) {
    inbox.note((current) => ({ ...current, claimsUnsure: true }));
    throw error;
  }
  const missing = nameMissingMachines({ desired: replicasToName(state, 'Running'), existing: state.machines, surge, newUid: uuid4 });
  const freeing = missing.map(ownerOf).filter((owner) => couldFreeHost(state, owner));
  if ((freeing.length > 0 || surge.some((each) => mayLeaveFirst(state, each))) && isFailure(error, 'NoHostError')) {
    inbox.update((current) => noteNoSpareHost(current, [...surge.map(ownerOf), ...freeing]));
    return [];
  }
  const evidence = allocationEvidence(error, state);
  // If the provisioner cannot deliver a host, the rollout waits. Removing an old Machine first would not free a host for its replacement,
  // and the cluster might lose the old host. After a NoHostError, a control plane with one replica waits too (see `mayLeaveFirst`).
  const lacksHost = isFailure(error, 'NotProvisionedError') || isFailure(error, 'NoHostError');
  if (isFailure(error, 'HostsOrderedError') || (surge.length > 0 && lacksHost)) {
    return waitsOf(missing, evidence);
  }
  const concerned = running.filter(
    ({ scope }) => missing.length === 0 || missing.some(({ role, owner: name }) => touchesOwner(scope, { role, name })),
  );
  inbox.note((current) => ({ ...current, claimsUnsure: true }));
  inbox.update((current) => blockAll(current, concerned, evidence));
  return [];
}

export function waitsOf(missing: readonly NamedMachine[], { message }: Evidence): readonly Wait[] {
  const owners = new Map(missing.map(({ role, owner }) => [`${role}/${owner}`, { subject: owner, role }]));
  return [...owners.values()].map((owner) => ({ ...owner, cause: { type: 'host' }, reasons: [message], recheck: true }));
}

export function allocationEvidence(error: unknown, { identity }: ClusterState): Evidence {
  return toEvidence(error, `cluster/${identity.name}: allocating addresses and ports`);
}

/** Sets the given operations to Blocked, except those that a deletion of the cluster has superseded meanwhile. */
function blockAll(state: ClusterState, operations: readonly Operation[], evidence: Evidence): ClusterState {
  return operations.reduce((before, { id }) => blockOperation(before, id, evidence), state);
}
