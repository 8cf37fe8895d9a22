import { defined } from '../../api/defined.ts';
import { describeLocalTime, findWindow } from '../../api/maintenance-schedule.ts';
import { overrideCommand } from '../commands/outside-window.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { condition, type Condition } from '../state/conditions.ts';
import { describeOwner } from '../state/owner.ts';
import { describeTimeLeft } from '../state/time-left.ts';
import { causeOf, type DatedWait } from '../state/wait.ts';
import { rolloutOperation } from '../state/windows.ts';
import type { ExplainedWait } from './waiting.ts';

/** Returns the recorded waits for a maintenance window, each with the ID of its operation. An owner's `subject` has its kind. */
export function windowHoldUps(state: ClusterState): readonly (DatedWait & { readonly operationId: string })[] {
  return (state.holdUps ?? [])
    .filter((wait) => causeOf(wait, 'window') !== undefined)
    .map((wait) => {
      if (wait.role === undefined) return { ...wait, operationId: wait.subject };
      const owner = { role: wait.role, name: wait.subject };
      return { ...wait, subject: describeOwner(owner), operationId: rolloutOperation(state, owner)?.id ?? '' };
    });
}

/** Explains the waits for a maintenance window. People get a notice only if no window is long enough. */
export function windowWaits(state: ClusterState): readonly ExplainedWait[] {
  return windowHoldUps(state).map(({ subject, role, reasons, since, until, operationId }) => {
    const what = role === undefined ? `operation ${subject}` : `the rollout of ${subject}`;
    const wait = { kind: 'HeldUp', subject, what, reasons, since } as const;
    const override = `${overrideCommand(operationId)}   (begins now)`;
    if (until !== undefined) return { ...wait, until, next: [override] };
    return { ...wait, person: true, tellAt: since, next: ['slipway apply -f FILE   (with a longer window)', override] };
  });
}

/** The cluster's maintenance window at one moment. Times are epoch milliseconds; undefined: not within a year. */
export type WindowStatus = { readonly isOpen: boolean; readonly opensAt?: number; readonly closesAt?: number };

/** Returns whether a window is open, when the next one opens, and when the open or else the next one closes. Undefined: no schedule. */
export function windowStatus({ desired: { maintenanceSchedule: schedule } }: ClusterState, now: number): WindowStatus | undefined {
  if (schedule === undefined) return undefined;
  const window = findWindow(schedule, now);
  const closesAt = Number.isFinite(window?.end) ? window?.end : undefined;
  if (window === undefined || window.start > now) return { isOpen: false, ...defined({ opensAt: window?.start, closesAt }) };
  return { isOpen: true, ...defined({ opensAt: closesAt && findWindow(schedule, closesAt)?.start, closesAt }) };
}

/** Returns the condition MaintenanceWindowOpen, which does not affect Available. Empty for a cluster without a schedule. */
export function windowConditions(state: ClusterState, now: number): readonly Condition[] {
  const [schedule, status] = [state.desired.maintenanceSchedule, windowStatus(state, now)];
  if (schedule === undefined || status === undefined) return [];
  const describe = (what: string, at: number | undefined): readonly string[] =>
    at === undefined ? [] : [`${what} ${describeTimeLeft(at, now)} (${describeLocalTime(at, schedule)})`];
  const { isOpen, opensAt, closesAt } = status;
  const message = [...(isOpen ? describe('it closes', closesAt) : []), ...describe('the next window opens', opensAt)].join('; ');
  return [condition('MaintenanceWindowOpen', isOpen ? 'True' : 'False', { reason: isOpen ? 'Open' : 'Closed', message })];
}
