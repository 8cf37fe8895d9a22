import type { ClusterState } from '../../domain/state/cluster-state.ts';
import type { Operation } from '../../domain/state/operation.ts';
import { ownerOfStep } from '../../domain/state/operations-of.ts';
import { touchesOwner } from '../../domain/state/scope.ts';
import type { Step } from '../../domain/state/step.ts';

/**
 * Returns the steps to show for an operation: its own, and all running steps of the control plane or MachineDeployments that it affects.
 * The operation may have to wait for those, for example for a removal that an earlier operation began.
 */
export function shownSteps(state: ClusterState, operation: Operation | undefined): readonly Step[] {
  const isConcerned = (step: Step): boolean => step.state === 'Running' && touchesOwner(operation?.scope, ownerOfStep(state, step));
  return state.steps.filter((step) => step.operation === operation?.id || isConcerned(step));
}
