import type { ClusterState } from './cluster-state.ts';
import { isStaying, type Machine } from './machine.ts';
import { hasStage } from './operation-kinds.ts';
import { isOpen, type Operation } from './operation.ts';
import { unfinishedOperations } from './operations-of.ts';
import { isWaitingForWindow } from './windows.ts';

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
