import type { ClusterState } from './cluster-state.ts';
import { hasJoined, isStaying, type Machine } from './machine.ts';
import { hasStage } from './operation-kinds.ts';
import { isOpen, type Operation } from './operation.ts';
import { unfinishedOperations } from './operations-of.ts';
import { isStepRunning } from './plan-parts.ts';
import { isWaitingForWindow } from './windows.ts';
import { hostUpdates } from './step.ts';

/** Returns the patch that is Running, Blocked or Cancelling. A cluster has at most one. */
export function openPatch({ operations }: Pick<ClusterState, 'operations'>): Operation | undefined {
  return operations.find((operation) => hasStage(operation, 'host patches') && isOpen(operation));
}

/** Returns the Machines that the patch has not updated yet, in order. Machines that leave the cluster need no update. */
export function machinesToPatch({ machines }: Pick<ClusterState, 'machines'>, { unpatched = [] }: Operation): readonly Machine[] {
  const staying = new Map(machines.filter(isStaying).map((machine) => [machine.name, machine]));
  return unpatched.flatMap((name) => staying.get(name) ?? []);
}

/**
 * Returns a Running or Cancelling operation that must end before the next host is patched. While a Machine is half upgraded, any unfinished
 * operation counts. One that waits for a maintenance window does not.
 */
export function beforePatch(state: ClusterState): Operation | undefined {
  const isHalfUpgraded = state.machines.some(({ upgrading }) => upgrading !== undefined);
  return unfinishedOperations(state).find(
    (other) => isHalfUpgraded || other.phase === 'Cancelling' || (other.phase === 'Running' && !isWaitingForWindow(state, other)),
  );
}

export function isBeingPatched(state: ClusterState, machine: Machine): boolean {
  return isStepRunning(state, machine, hostUpdates);
}

/**
 * Returns the Machines whose host patch left the Node cordoned, because the API server was unreachable or the step was terminated. Empty
 * while the API server is still unreachable.
 */
export function leftCordoned(state: ClusterState): readonly Machine[] {
  if (state.health?.unseen !== undefined || state.health?.quorumLost !== undefined) return [];
  return state.machines.filter(
    (machine) => machine.cordonedForPatch === true && hasJoined(machine) && isStaying(machine) && !isBeingPatched(state, machine),
  );
}
