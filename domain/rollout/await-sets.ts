import { hasStage } from '../state/operation-kinds.ts';
import { addonsHash } from './published.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { Operation } from '../state/operation.ts';
import { operationOfOwner, operationServedBy } from '../state/operations-of.ts';
import { ownerOfControlPlane } from '../state/owner.ts';
import type { Step } from '../state/step.ts';
import type { WantedStep } from '../state/plan-parts.ts';

/** How long an operation waits for the workloads of ClusterResourceSets before it ends with a warning. */
export const setsTimeoutMs = 2 * 60_000;

/** Plans the AwaitResourceSets step. Call it when the operation has nothing else to do, because Pods need the cluster's Machines. */
export function planAwaitSets(state: ClusterState, { id }: Operation): WantedStep | undefined {
  const isOwn = operationOfOwner(state, ownerOfControlPlane(state.desired))?.id === id;
  if (state.awaitsSets !== true || !state.addonsReady || !isOwn) return undefined;
  return {
    kind: 'AwaitResourceSets',
    purpose: 'settings',
    brings: addonsHash(state.desired),
    reasons: ['ClusterResourceSets have delivered workloads'],
  };
}

/** Updates `awaitsSets` after a step has succeeded. `hasWorkloads` is from the result of an InstallAddons step. */
export function recordAwaitedSets(state: ClusterState, step: Step, hasWorkloads: boolean): ClusterState {
  const { awaitsSets: _before, ...rest } = state;
  return hasWorkloads && hasStage(operationServedBy(state, step), 'resource sets') ? { ...rest, awaitsSets: true } : rest;
}

/** True if the step waits for ClusterResourceSets that a later manifest has changed. */
export function awaitsOldSets({ desired }: ClusterState, { brings }: Step): boolean {
  return brings !== addonsHash(desired);
}
