import { isCancellation, uuid4 } from '@temporalio/workflow';
import { waitsForHost, goOnWithHost, withReason } from '../../domain/hosts/wait-for-host.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import type { Operation } from '../../domain/state/operation.ts';
import { nameMissingMachines, replicasToName } from '../../domain/plan/name-machines.ts';
import type { Wait } from '../../domain/state/wait.ts';
import { isFailure } from '../steps/repeat-kubeadm.ts';
import type { ClusterInbox } from './cluster-inbox.ts';
import { allocateFor, allocateMachines } from './allocate-machines.ts';
import { allocationEvidence, waitsOf } from './allocation-failure.ts';
import { continueOperation } from '../../domain/commands/continue-operation.ts';

/**
 * Allocates names and addresses for replacement Machines while an operation is Blocked. An error cannot block that operation again, so the
 * allocation is retried in the background.
 */
export async function nameReplacements(inbox: ClusterInbox): Promise<readonly Wait[]> {
  const state = inbox.current();
  const desired = replicasToName(state, 'Blocked');
  const missing = nameMissingMachines({ desired, existing: state.machines, newUid: uuid4 });
  if (missing.length === 0) return [];
  try {
    await allocateMachines(inbox, desired);
    return [];
  } catch (error) {
    inbox.note((current) => ({ ...current, claimsUnsure: true }));
    // Ignores a lack of free hosts if an operation is already waiting for a host. The replacement is allocated once it continues.
    if (isFailure(error, 'NoHostError') && state.operations.some(waitsForHost)) return [];
    if (isFailure(error, 'HostsOrderedError') || isFailure(error, 'NotProvisionedError')) {
      return waitsOf(missing, allocationEvidence(error, state));
    }
    throw error;
  }
}

/**
 * Requests hosts again for operations that wait for one, and continues those that get it. The workflow has to ask
 * regularly, because hosts belong to the whole installation and no event reports a free one.
 */
export async function askForHosts(inbox: ClusterInbox): Promise<void> {
  for (const { id } of inbox.current().operations.filter(waitsForHost)) {
    try {
      await allocateFor(inbox, { as: (current) => changeWaiting(current, id, goOn) });
    } catch (error) {
      if (isCancellation(error)) throw error;
      const evidence = allocationEvidence(error, inbox.current());
      inbox.note((current) => ({ ...current, claimsUnsure: true }));
      inbox.update((current) => changeWaiting(current, id, (state, operation) => withReason(state, operation, evidence)));
      continue;
    }
    inbox.update((current) => changeWaiting(current, id, goOn));
  }
}

/** Applies `change` to an operation only if it still waits for a free host, because a user may have resumed or cancelled it meanwhile. */
function changeWaiting(state: ClusterState, id: string, change: (state: ClusterState, operation: Operation) => ClusterState): ClusterState {
  const operation = state.operations.find((candidate) => candidate.id === id && waitsForHost(candidate));
  return operation === undefined ? state : change(state, operation);
}

function goOn(state: ClusterState, operation: Operation): ClusterState {
  return continueOperation(state, operation, goOnWithHost(Date.now()));
}
