import type { ClusterState } from '../state/cluster-state.ts';
import { type Machine, hasJoined, isStaying } from '../state/machine.ts';
import type { WantedStep } from '../state/plan-parts.ts';
import { isRecovering } from '../state/recovery.ts';
import { isBeingPatched } from '../steps/step-kinds.ts';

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

/**
 * Plans one UncordonNode step for each removal that was taken back, and each Node that a patch left cordoned. The activity checks the
 * Node first, so the step may run again in the next operation.
 */
export function planUncordons(state: ClusterState): readonly WantedStep[] {
  // Plans no uncordons during a recovery, because no API server answers.
  if (isRecovering(state)) return [];
  const isDone = ({ name, phaseSince }: Machine): boolean =>
    state.steps.some(
      (step) => step.kind === 'UncordonNode' && step.machine === name && step.state === 'Done' && (step.endedAt ?? 0) >= phaseSince,
    );
  const takenBack = state.machines.filter((machine) => machine.takenBack === true && hasJoined(machine) && !isDone(machine));
  return [...new Set([...takenBack, ...leftCordoned(state)])].map((machine) => ({
    kind: 'UncordonNode',
    purpose: 'replacement',
    machine: machine.name,
    reasons: [takenBack.includes(machine) ? 'its removal was cancelled' : 'an earlier step left its Node cordoned'],
  }));
}
