import { defined } from '../../api/defined.ts';
import { describeLocalTime, findWindow } from '../../api/maintenance-schedule.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { condition, type Condition } from '../state/conditions.ts';
import { describeTimeLeft } from '../state/time-left.ts';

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
