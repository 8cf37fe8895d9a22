import { defined } from '../../api/defined.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { isOpen } from '../state/operation.ts';
import { operationOfOwner } from '../state/operations-of.ts';
import { runningSteps } from '../state/plan-parts.ts';
import { type DatedWait, type Wait, isPostponed } from '../state/wait.ts';
import { recheckEveryMs, type StepPlan, distinct } from './step-plan.ts';
import type { Condition } from '../state/conditions.ts';

/**
 * Records which control planes and MachineDeployments are waiting, why, and since when. The record of a paused or unapproved rollout is
 * kept after its operation ends, until the next operation starts.
 */
export function recordHoldUps(state: ClusterState, plan: StepPlan, now: number): ClusterState {
  const { holdUps: before = [], ...rest } = state;
  const isLeft = ({ subject, role = 'worker' }: DatedWait): boolean => {
    const operation = operationOfOwner(state, { role, name: subject });
    return operation === undefined || !isOpen(operation);
  };
  const held = plan.waiting.filter((wait) => wait.recheck === true || isPostponed(wait));
  // Records only one wait for each control plane or MachineDeployment: the new plan's wait replaces the stored one.
  const isTold = (known: DatedWait): boolean => held.some(({ subject, role }) => subject === known.subject && role === known.role);
  const holdUps = [
    ...before.filter((known) => known.recheck !== true && isLeft(known) && !isTold(known)),
    ...held.map((wait) => before.find((known) => isSame(known, wait)) ?? newHoldUp(wait, before, now)),
  ];
  if (holdUps.length === before.length && holdUps.every((holdUp) => before.includes(holdUp))) return state;
  return holdUps.length === 0 ? rest : { ...rest, holdUps };
}

/** Adds the Machines that wait for an ordered host to the plan, so that the cluster workflow reports them and polls for the hosts. */
export function withWaits<Plan extends StepPlan>(plan: Plan, waits: readonly Wait[]): Plan {
  return waits.length === 0
    ? plan
    : { ...plan, waiting: distinct([...plan.waiting, ...waits]), recheckMs: plan.recheckMs ?? recheckEveryMs };
}

/** After a join, the static Pods of the new Machine usually become Ready within seconds. */
const soonMs = 500;
const settlingMs = 15_000;

/** Data and hooks may hold a Machine for days, and each poll reads all volumes. After ten minutes the cluster workflow polls less often. */
const lastingMs = 10 * 60_000;
const seldomMs = 30_000;

/**
 * Returns the polling interval in milliseconds while an operation waits for the cluster to become healthy. If no step is running, it is at
 * most 500 ms for the first 15 s after the reason for waiting has changed. Running steps need no fast polling, because
 * their reports cause a check anyway.
 */
export function recheckAfterMs(state: ClusterState, { recheckMs }: Pick<StepPlan, 'recheckMs'>, now: number): number | undefined {
  if (recheckMs === undefined || runningSteps(state).length > 0) return recheckMs;
  const { holdUps = [] } = state;
  const lastChange = Math.max(0, ...holdUps.map(({ since }) => since));
  if (holdUps.length > 0 && holdUps.every(({ cause }) => cause?.type === 'data' || cause?.type === 'hook' || cause?.type === 'window')) {
    return now - lastChange < lastingMs ? recheckMs : seldomMs;
  }
  return now - lastChange < settlingMs ? Math.min(soonMs, recheckMs) : recheckMs;
}

/** Builds the record of why a control plane or MachineDeployment waits. A check whose result is unchanged keeps its timestamp. */
function newHoldUp(
  { subject, role, cause, reasons, person, until, checks = [] }: Wait,
  before: readonly DatedWait[],
  now: number,
): DatedWait {
  const own = before.filter((known) => known.subject === subject && known.role === role);
  const earlier = own.flatMap((known) => known.checks ?? []);
  const dated = (check: Condition): Condition => ({
    ...check,
    since: earlier.find(({ type, status }) => type === check.type && status === check.status)?.since ?? now,
  });
  return {
    subject,
    ...defined({ role, cause, until }),
    ...(person === true ? {} : { recheck: true }),
    reasons,
    since: now,
    ...(checks.length === 0 ? {} : { checks: checks.map(dated) }),
  };
}

function isSame(a: Wait, b: Wait): boolean {
  return (
    a.subject === b.subject &&
    a.role === b.role &&
    a.cause?.type === b.cause?.type &&
    a.reasons.length === b.reasons.length &&
    a.reasons.every((reason, index) => reason === b.reasons[index])
  );
}
