import type { ClusterState } from '../state/cluster-state.ts';
import type { Step, StepOutcome } from '../state/step.ts';
import { endRemediation, recordRecovered, replaceRemediation } from './end-remediation.ts';

/**
 * Records the result of a Machine's restart. If it has not helped, the operation does not fail: the next repair method
 * follows.
 */
export function recordRestart(state: ClusterState, { machine }: Pick<Step, 'machine'>, outcome: StepOutcome, now: number): ClusterState {
  const remediation = (state.remediations ?? []).find((each) => each.machine === machine && each.phase === 'Restarting');
  if (remediation === undefined) return state;
  if (outcome.kind === 'cancelled') return endRemediation(state, remediation, { outcome: 'CalledOff', now });
  const notHelped = outcome.kind === 'blocked' ? outcome.evidence.message : outcome.kind === 'done' ? outcome.notHelped : undefined;
  if (notHelped === undefined) return recordRecovered(state, remediation, now);
  const tried = remediation.tried.map((rung) =>
    rung.endedAt === undefined ? { ...rung, endedAt: now, notHelped: notHelped.slice(0, 1000) } : rung,
  );
  return replaceRemediation(state, remediation, { ...remediation, phase: 'Waiting', tried });
}
