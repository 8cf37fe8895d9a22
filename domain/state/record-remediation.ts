import type { ClusterState } from './cluster-state.ts';
import type { Step, DoneOutcome, StoppedOutcome } from './step.ts';
import { withHealth } from './forget-health.ts';
import { isUnderWay, type Remediation, type RemediationOutcome } from './remediation.ts';
import { changeMachine } from './update-state.ts';
import { isStaying } from './machine.ts';
import { isStepRunning } from './plan-parts.ts';
import { nextRestartAt } from './lost-machines.ts';

/**
 * Records the result of a Machine's restart. If the Machine is still unhealthy, the operation does not fail, and the remediation continues
 * with its next action.
 */
export function recordRestart(
  state: ClusterState,
  { machine = '' }: Pick<Step, 'machine'>,
  outcome: StoppedOutcome | (DoneOutcome & { readonly notHelped?: string }),
  now: number,
): ClusterState {
  const remediation = (state.remediations ?? []).find((each) => each.machine === machine && each.phase === 'Restarting');
  // A Machine that is to be removed gets another restart if its signals are reported anew, unless this one has failed.
  const hasFailed = outcome.kind === 'blocked' || (outcome.kind === 'done' && outcome.notHelped !== undefined);
  if (remediation === undefined) return hasFailed ? state : forgetSignals(state, machine);
  if (outcome.kind === 'cancelled') return endRemediation(state, remediation, { outcome: 'CalledOff', now });
  const notHelped = outcome.kind === 'blocked' ? outcome.evidence.message : outcome.notHelped;
  if (notHelped === undefined) return recordRecovered(state, remediation, now);
  const tried = remediation.tried.map((attempt) =>
    attempt.endedAt === undefined ? { ...attempt, endedAt: now, notHelped: notHelped.slice(0, 1000) } : attempt,
  );
  return replaceRemediation(state, remediation, { ...remediation, phase: 'Waiting', tried });
}

/** Records the restart of a Machine that is to be removed. It is no action of a remediation. */
export function recordRestartOfLeaving(state: ClusterState, { machine = '' }: Pick<Step, 'machine'>, now: number): ClusterState {
  return changeMachine(state, machine, (each) => (isStaying(each) ? each : { ...each, restartedToLeaveAt: now }));
}

/** Forgets the restarts of leaving Machines whose pause is over, so that the planner tries again. */
export function expireRestarts(state: ClusterState, now: number): ClusterState {
  return state.machines
    .filter((machine) => (nextRestartAt(state, machine) ?? Infinity) <= now && !isStepRunning(state, machine, ['RestartMachine']))
    .reduce((before, { name }) => changeMachine(before, name, ({ restartedToLeaveAt: _at, ...machine }) => machine), state);
}

/**
 * Number of ended remediations that the cluster state keeps. `get remediations` shows them, and they tell which Machines
 * fail repeatedly. The journal keeps all.
 */
const keptEnded = 50;

export function endRemediation(
  state: ClusterState,
  remediation: Remediation,
  { outcome, now }: { readonly outcome: RemediationOutcome; readonly now: number },
): ClusterState {
  const { waitsFor: _before, ...rest } = remediation;
  const tried = rest.tried.map((attempt) => ({ endedAt: now, ...attempt }));
  return forgetOldest(replaceRemediation(state, remediation, { ...rest, tried, endedAt: now, phase: outcome }));
}

export function replaceRemediation(state: ClusterState, before: Remediation, next: Remediation): ClusterState {
  if (JSON.stringify(before) === JSON.stringify(next)) return state;
  return { ...state, remediations: (state.remediations ?? []).map((each) => (each === before ? next : each)) };
}

function forgetOldest(state: ClusterState): ClusterState {
  const all = state.remediations ?? [];
  const kept = new Set(all.filter((each) => !isUnderWay(each)).slice(-keptEnded));
  return { ...state, remediations: all.filter((each) => isUnderWay(each) || kept.has(each)) };
}

/** Ends a remediation as Recovered and clears its Machine's health signals. The health watch reports any that persist again. */
export function recordRecovered(state: ClusterState, remediation: Remediation, now: number): ClusterState {
  return endRemediation(forgetSignals(state, remediation.machine), remediation, { outcome: 'Recovered', now });
}

function forgetSignals(state: ClusterState, machine: string): ClusterState {
  const { health } = state;
  if (health === undefined) return state;
  const { nodes: before = [], ...rest } = health;
  const nodes = before.filter((signal) => signal.machine !== machine);
  return withHealth(state, { ...rest, lost: health.lost.filter(({ name }) => name !== machine), ...(nodes.length === 0 ? {} : { nodes }) });
}
