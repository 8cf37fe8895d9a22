import { followPlan, type PlanFollowed } from '../../../../domain/plan/agreed-plan.ts';
import type { PlanFacts } from '../../../../domain/holds/facts.ts';
import { projectSteps } from '../../../../domain/plan/project-steps.ts';
import { currentOperation, type ClusterState } from '../../../../domain/state/cluster-state.ts';
import type { Evidence } from '../../../../domain/state/evidence.ts';
import type { Operation, OperationPhase } from '../../../../domain/state/operation.ts';
import type { PlannedStep } from '../../../../domain/state/plan-parts.ts';
import { blockOperation, withOperation } from '../../../../domain/state/update-state.ts';

/** Returns the newest open operation of a cluster, which most tests are about. */
export function newestOperation(state: ClusterState): Operation {
  const operation = currentOperation(state);
  if (operation === undefined) throw new Error('the cluster has no operation');
  return operation;
}

export function blockNewest(state: ClusterState, evidence: Evidence): ClusterState {
  return blockOperation(state, newestOperation(state).id, evidence);
}

export function projectNewest(state: ClusterState, facts: PlanFacts): ReturnType<typeof projectSteps> {
  return projectSteps(state, newestOperation(state).id, facts);
}

export function followNewest(state: ClusterState, start: readonly PlannedStep[]): PlanFollowed {
  return followPlan(state, newestOperation(state).id, start);
}

export function inPhase(state: ClusterState, phase: OperationPhase): ClusterState {
  return withOperation(state, { ...newestOperation(state), phase });
}
