import type { ClusterState } from './cluster-state.ts';
import { isRollout } from './operation-kinds.ts';
import type { Operation } from './operation.ts';
import { operationOfOwner, runningStepsOf, unfinishedOperations } from './operations-of.ts';
import { ownerOfControlPlane, ownersIn, type Owner } from './owner.ts';
import { includesOwner } from './scope.ts';
import { concerns, type Wait } from './wait.ts';

/** Returns the wait of an owner whose rollout may begin no Machine now, also while it finishes those that it has begun. */
export function closedWindow({ windows }: ClusterState, owner: Owner): Wait | undefined {
  return windows?.waits.find((wait) => concerns(wait, owner));
}

/** Returns the wait of an owner whose rollout has finished the Machines that it had begun, and may begin no other. */
export function windowWait(state: ClusterState, owner: Owner): Wait | undefined {
  return state.windows?.waits.find((wait) => concerns(wait, owner) && wait.finishing !== true);
}

/** Returns the wait of a patch or renewal that may not begin its next step now. */
export function windowWaitOf({ windows }: ClusterState, { id }: Operation): Wait | undefined {
  return windows?.waits.find(({ subject, role, ofClusterSteps }) => subject === id && role === undefined && !ofClusterSteps);
}

/** Returns the wait of the steps that disturb the whole cluster. It holds them whichever operation would start them. */
export function clusterStepsWait({ windows }: ClusterState): Wait | undefined {
  return windows?.waits.find(({ ofClusterSteps }) => ofClusterSteps);
}

/** Returns the operation that an owner's rollout belongs to. A scale that runs beside the rollout does not count. */
export function rolloutOperation(state: ClusterState, owner: Owner): Operation | undefined {
  const rollout = unfinishedOperations(state).findLast((operation) => isRollout(operation) && includesOwner(operation.scope, owner));
  return rollout ?? operationOfOwner(state, owner);
}

export function isOutsideWindow(state: ClusterState, owner: Owner): boolean {
  return rolloutOperation(state, owner)?.outsideWindow !== undefined;
}

/** True if no Machine of the owner is replaced before a window opens: it waits for one itself, or follows a control plane that does. */
export function restsUntilWindow(state: ClusterState, owner: Owner): boolean {
  if (state.windows === undefined || isOutsideWindow(state, owner)) return false;
  return (windowWait(state, owner) ?? windowWait(state, ownerOfControlPlane(state.desired))) !== undefined;
}

/** True if the operation runs no step, and cannot end before a maintenance window opens. */
export function isWaitingForWindow(state: ClusterState, operation: Operation): boolean {
  if (state.windows === undefined || operation.phase !== 'Running' || runningStepsOf(state, operation).length > 0) return false;
  if (windowWaitOf(state, operation) !== undefined || clusterStepsWait(state)?.subject === operation.id) return true;
  return (operation.scope ?? ownersIn(state.desired)).some(
    (owner) => includesOwner(operation.scope, owner) && restsUntilWindow(state, owner),
  );
}
