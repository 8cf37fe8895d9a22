import type { ClusterState } from '../../domain/state/cluster-state.ts';
import type { Operation } from '../../domain/state/operation.ts';
import { ownerOfStep } from '../../domain/state/operations-of.ts';
import { touchesOwner } from '../../domain/state/scope.ts';
import type { Step } from '../../domain/state/step.ts';
import { warningsOf } from '../render/step-label.ts';
import type { Progress } from '../../client/follow/progress.ts';

/**
 * Returns the steps to show for an operation. Includes other operations' running steps on the same control plane or MachineDeployment,
 * because the operation may have to wait for them.
 */
export function shownSteps(state: ClusterState, operation: Operation | undefined): readonly Step[] {
  const isConcerned = (step: Step): boolean => step.state === 'Running' && touchesOwner(operation?.scope, ownerOfStep(state, step));
  return state.steps.filter((step) => step.operation === operation?.id || isConcerned(step));
}

/** Returns the warnings of an operation's steps so far. */
export function operationWarnings({ state, steps }: Progress, operationId: string | undefined): readonly string[] {
  return warningsOf(
    state.steps.filter(({ operation }) => operation === operationId).flatMap(({ id, phases }) => steps[id]?.phases ?? phases),
  );
}
