import { drainRulesOf, hashRules } from '../drain/drain-rules.ts';
import { deletionPolicy, limitOfPhase } from '../state/deletion-policy.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { isDeleting } from '../state/operation.ts';
import { runningStepsOf, unfinishedOperations, operationServedBy, staysWithOperation } from '../state/operations-of.ts';
import { runningSteps } from '../state/plan-parts.ts';
import { isOfBefore } from '../state/recovery.ts';
import type { Step } from '../state/step.ts';
import { causeOf } from '../state/wait.ts';
import { destroys, stepKinds } from '../steps/step-kinds.ts';

/**
 * Returns the running steps that must be stopped before their operation can continue, because they are no longer wanted
 * or cannot succeed.
 */
export function stepsToStop(state: ClusterState): readonly Step[] {
  const isObsolete = (step: Step): boolean => stepKinds[step.kind].isObsolete(state, step);
  const isOutdated = (step: Step): boolean => isObsolete(step) || hasOldLimit(state, step);
  const ofOwners = unfinishedOperations(state).flatMap((operation) => {
    const running = runningStepsOf(state, operation).filter((step) => !destroys(step, 'cluster'));
    if (operation.phase === 'Cancelling' || operation.phase === 'Undoing') return running;
    // A stopped operation would start no step again, so its steps go on unless they would destroy something in vain.
    if (operation.phase !== 'Running') return running.filter((step) => !destroys(step, 'nothing') && isObsolete(step));
    if (isDeleting(operation)) return running;
    // Steps that were running when the quorum was lost would wait for an API server that never returns.
    return running.filter((step) => isOfBefore(state, step) || isOutdated(step));
  });
  const others = runningSteps(state).filter(staysWithOperation);
  return [...ofOwners, ...others.filter((step) => operationServedBy(state, step)?.phase !== 'Running' || isOutdated(step))];
}

/**
 * True if a removal waits for Pods or volumes, and the manifest has changed its timeout or its MachineDrainRules since it started. The
 * planner then restarts the removal with the new values.
 */
function hasOldLimit(state: ClusterState, { longWait, machine: name }: Step): boolean {
  const drain = causeOf(longWait, 'drain');
  if (drain === undefined) return false;
  const machine = state.machines.find((each) => each.name === name);
  if (machine === undefined) return false;
  return (
    drain.limitMs !== limitOfPhase(deletionPolicy(state, machine), drain.phase) || drain.rules !== hashRules(drainRulesOf(state, machine))
  );
}
