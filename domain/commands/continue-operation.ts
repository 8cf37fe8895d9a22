import { planChangedError } from '../plan/agreed-plan.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { operationKind } from '../state/operation-kinds.ts';
import type { Operation, OperationDecision } from '../state/operation.ts';
import type { SkippedPhase } from '../state/step.ts';
import { withOperation } from '../state/update-state.ts';

/** Resumes an operation without giving it a new ID. Phases that the user skipped earlier stay skipped. */
export function continueOperation(
  state: ClusterState,
  operation: Operation,
  decision: OperationDecision,
  skipped: readonly SkippedPhase[] = [],
): ClusterState {
  // The planned hosts may be why the operation has stopped.
  const { evidence, plan, hosts: _planned, ...rest } = operation;
  // If the operation stopped because its plan had changed, the user accepts the new plan by resuming it.
  const agreed = plan === undefined || evidence?.error === planChangedError ? {} : { plan };
  // If a failed create was being rolled back, the rollback resumes, because the store has already marked the cluster as deleted.
  const phase = operationKind(operation).waysOut.undo && state.phase === 'Deleting' ? 'Undoing' : 'Running';
  const resumed = withOperation(state, { ...withDecision(rest, decision), ...agreed, phase });
  return skipped.length === 0 ? resumed : { ...resumed, skipped: [...(state.skipped ?? []), ...skipped] };
}

/** Adds a user's retry, skip or abort to the operation's history. */
export function withDecision<O extends Pick<Operation, 'decisions'>>(operation: O, decision: OperationDecision): O {
  return { ...operation, decisions: [...(operation.decisions ?? []), decision] };
}
