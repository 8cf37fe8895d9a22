import { defined } from '../../api/defined.ts';
import { bump } from '../state/update-state.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { HoldUp } from '../state/hold-up.ts';
import { isOpen } from '../state/operation.ts';
import { operationOfOwner } from '../state/operations-of.ts';
import { runningSteps, type Wait } from '../state/plan-parts.ts';
import { recheckEveryMs, type StepPlan } from './step-plan.ts';
import type { Condition } from '../state/conditions.ts';

/**
 * Records which control planes and MachineDeployments have to wait, why, and since when. Unchanged reasons keep their date. The entry of a
 * paused or unapproved rollout outlasts its operation, until another one starts.
 */
export function recordHoldUps(state: ClusterState, plan: StepPlan, now: number): ClusterState {
  const { holdUps: before = [], ...rest } = state;
  const isLeft = ({ subject, role = 'worker' }: HoldUp): boolean => {
    const operation = operationOfOwner(state, { role, name: subject });
    return operation === undefined || !isOpen(operation);
  };
  const held = plan.waiting.filter(({ recheck, person }) => recheck === true || person === true);
  // Records only one wait for each control plane or MachineDeployment: the new plan's wait replaces the stored one.
  const isTold = (known: HoldUp): boolean => held.some(({ subject, role }) => subject === known.subject && role === known.role);
  const holdUps = [
    ...before.filter((known) => known.recheck !== true && isLeft(known) && !isTold(known)),
    ...held.map((wait) => before.find((known) => isSame(known, wait)) ?? newHoldUp(wait, before, now)),
  ];
  if (holdUps.length === before.length && holdUps.every((holdUp) => before.includes(holdUp))) return state;
  return bump(holdUps.length === 0 ? rest : { ...rest, holdUps });
}

/**
 * Adds to the plan the waits of new Machines whose hosts are ordered but not available yet. The cluster workflow then shows these waits and
 * polls for the hosts.
 */
export function withWaits<Plan extends StepPlan>(plan: Plan, waits: readonly Wait[]): Plan {
  return waits.length === 0 ? plan : { ...plan, waiting: [...plan.waiting, ...waits], recheckMs: plan.recheckMs ?? recheckEveryMs };
}

/** After a join, the static Pods of the new Machine usually become Ready within seconds. */
const soonMs = 500;
const settlingMs = 15_000;

/**
 * Returns the milliseconds until the cluster workflow checks again what holds up its plan: half a second for the first 15 seconds after the
 * reasons changed, else `recheckMs`. While steps run it is always `recheckMs`, because their reports cause a check anyway.
 */
export function recheckAfterMs(state: ClusterState, { recheckMs }: Pick<StepPlan, 'recheckMs'>, now: number): number | undefined {
  if (recheckMs === undefined || runningSteps(state).length > 0) return recheckMs;
  const lastChange = Math.max(0, ...(state.holdUps ?? []).map(({ since }) => since));
  return now - lastChange < settlingMs ? Math.min(soonMs, recheckMs) : recheckMs;
}

/**
 * Creates the record of what holds up an owner. A check that gave the same result before keeps its date, even if other
 * checks have changed since.
 */
function newHoldUp({ subject, role, reasons, person, checks = [] }: Wait, before: readonly HoldUp[], now: number): HoldUp {
  const earlier = before.find((known) => known.subject === subject && known.role === role)?.checks ?? [];
  const dated = (check: Condition): Condition => ({
    ...check,
    since: earlier.find(({ type, status }) => type === check.type && status === check.status)?.since ?? now,
  });
  return {
    subject,
    ...defined({ role }),
    ...(person === true ? {} : { recheck: true }),
    reasons,
    since: now,
    ...(checks.length === 0 ? {} : { checks: checks.map(dated) }),
  };
}

function isSame(a: Pick<HoldUp, 'subject' | 'role' | 'reasons'>, b: Pick<HoldUp, 'subject' | 'role' | 'reasons'>): boolean {
  return (
    a.subject === b.subject &&
    a.role === b.role &&
    a.reasons.length === b.reasons.length &&
    a.reasons.every((reason, index) => reason === b.reasons[index])
  );
}
