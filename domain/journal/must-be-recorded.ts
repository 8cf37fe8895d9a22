import type { ClusterState } from '../state/cluster-state.ts';
import { runningSteps } from '../state/plan-parts.ts';
import { standingOf } from '../state/standing.ts';
import { stepKinds } from '../steps/step-kinds.ts';

/**
 * Decides whether the cluster workflow must save its state to the store at once. Machine names and the attempt numbers of steps must
 * survive a loss of Temporal's database, because a Machine refuses an attempt number that it has already seen. A step's progress can wait
 * for the next save, because it can be read from the Machine again.
 */
export function mustBeRecorded(state: ClusterState, recorded: ClusterState | undefined): boolean {
  const running = runningSteps(state);
  if (recorded === undefined || running.length === 0 || running.some(({ kind }) => stepKinds[kind].takes.orDays)) return true;
  const known = new Set(runningSteps(recorded).map(({ id, generation }) => `${id} ${generation}`));
  // A new step forces a save only if it runs as a child workflow, because only such steps send an attempt number to a Machine.
  const hasBegun = running.some(({ id, generation, runsIn }) => runsIn === undefined && !known.has(`${id} ${generation}`));
  return hasBegun || !hasSameMachines(state, recorded) || lastingPartsOf(state) !== lastingPartsOf(recorded);
}

function hasSameMachines({ machines }: ClusterState, recorded: ClusterState): boolean {
  return machines.length === recorded.machines.length && machines.every(({ name }, index) => name === recorded.machines[index]?.name);
}

function lastingPartsOf(state: ClusterState): string {
  return JSON.stringify([state.revision, state.allocation, standingOf(state)]);
}
