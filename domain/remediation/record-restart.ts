import type { ClusterState } from '../state/cluster-state.ts';
import { withHealth } from '../state/forget-health.ts';
import { runningAttempt } from '../state/remediation.ts';
import type { Step, StepOutcome } from '../state/step.ts';
import { endRemediation, replaceRemediation } from './end-remediation.ts';

/**
 * Records the result of a Machine's restart. If it has not helped, the operation does not fail: the next repair method
 * follows.
 */
export function recordRestart(state: ClusterState, { machine }: Pick<Step, 'machine'>, outcome: StepOutcome, now: number): ClusterState {
  const remediation = (state.remediations ?? []).find((each) => each.machine === machine && runningAttempt(each)?.rung === 'restart');
  if (remediation === undefined) return state;
  if (outcome.kind === 'cancelled') return endRemediation(state, remediation, { outcome: 'CalledOff', now });
  const notHelped = outcome.kind === 'blocked' ? outcome.evidence.message : outcome.kind === 'done' ? outcome.notHelped : undefined;
  if (notHelped === undefined) return endRemediation(forgetSignals(state, machine), remediation, { outcome: 'Recovered', now });
  const tried = remediation.tried.map((rung) =>
    rung.endedAt === undefined ? { ...rung, endedAt: now, notHelped: notHelped.slice(0, 1000) } : rung,
  );
  return replaceRemediation(state, remediation, { ...remediation, tried });
}

/**
 * Removes the Machine's health signals after a successful restart. If it is still unhealthy, the watch reports them
 * again.
 */
function forgetSignals(state: ClusterState, machine: string | undefined): ClusterState {
  const { health } = state;
  if (health === undefined) return state;
  const { nodes: before = [], ...rest } = health;
  const nodes = before.filter((signal) => signal.machine !== machine);
  return withHealth(state, { ...rest, lost: health.lost.filter(({ name }) => name !== machine), ...(nodes.length === 0 ? {} : { nodes }) });
}
