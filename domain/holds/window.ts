import { type ClusterState, currentOperation } from '../state/cluster-state.ts';
import type { DatedWait, WindowWait } from '../state/wait.ts';
import type { HoldRule, WindowWork } from './hold.ts';
import { type MaintenanceSchedule, describeLocalTime, findWindow } from '../../api/maintenance-schedule.ts';
import { closedWindow, rolloutOperation, windowWait, clusterStepsWait, windowWaitOf } from '../state/windows.ts';
import { defined } from '../../api/defined.ts';
import { describeOwner } from '../state/owner.ts';
import { writeSeconds } from '../../api/validation/durations.ts';

/** The planner has no clock, so this reads what `recordWindows` has recorded just before. */
export const maintenanceWindow: HoldRule = {
  wait(state, { purpose, owner, step, operation, beginsMachine }) {
    if (purpose === 'rollout') return owner && (beginsMachine ? closedWindow : windowWait)(state, owner);
    return purpose === 'settings' || purpose === 'keys' ? step && clusterStepsWait(state) : operation && windowWaitOf(state, operation);
  },
  // People get a notice only if no window is long enough.
  explain: (state) =>
    windowHoldUps(state).map(({ subject, role, reasons, since, until, operationId }) => {
      const what = role === undefined ? `operation ${subject}` : `the rollout of ${subject}`;
      const wait = { kind: 'HeldUp', subject, what, reasons, since } as const;
      const override = `${overrideCommand(operationId)}   (begins now)`;
      if (until !== undefined) return { ...wait, until, next: [override] };
      return { ...wait, person: true, tellAt: since, next: ['slipway apply -f FILE   (with a longer window)', override] };
    }),
  predict: ({ desired: { maintenanceSchedule: schedule } }, { windowWork, facts }) => ({
    holds: windowWork.map((work) => {
      const { reasons = [isOpen] } = (schedule && waitForWindow(schedule, work, facts.nodes.at)) ?? {};
      return `${work.subject}: ${reasons.join('; ')}`;
    }),
  }),
};

const isOpen = 'a maintenance window is open; Machines that would not end within it wait for the next one';

/** Returns the recorded waits for a maintenance window, each with the ID of its operation. An owner's `subject` has its kind. */
export function windowHoldUps(state: ClusterState): readonly (DatedWait & { readonly operationId: string })[] {
  return (state.holdUps ?? []).flatMap((wait) => {
    if (wait.cause?.type !== 'window') return [];
    const owner = wait.role && { role: wait.role, name: wait.subject };
    const operation = owner === undefined ? currentOperation(state, wait.subject) : rolloutOperation(state, owner);
    // The record stays after `--outside-window` until the planner runs again.
    if (operation?.outsideWindow !== undefined) return [];
    return { ...wait, subject: owner ? describeOwner(owner) : wait.subject, operationId: operation?.id ?? (owner ? '' : wait.subject) };
  });
}

/** Returns the wait of work that would not end within the current window. Undefined: it may begin now. */
export function waitForWindow(schedule: MaintenanceSchedule, { estimate, ...work }: WindowWork, now: number): WindowWait | undefined {
  const until = findWindow(schedule, now, estimate.ms)?.start;
  if (until !== undefined && until <= now) return undefined;
  const reason =
    until === undefined
      ? 'no maintenance window is long enough'
      : `waits for the maintenance window that opens at ${describeLocalTime(until, schedule)}`;
  const time = writeSeconds(Math.ceil(estimate.ms / 60_000) * 60);
  const needs = `needs ${time} at a time (${estimate.isMeasured ? 'as measured' : 'not measured yet'})`;
  return { ...work, cause: { type: 'window' }, reasons: [reason, needs], ...defined({ until }) };
}

export function overrideCommand(operation: string): string {
  return `slipway resume operation ${operation} --outside-window REASON`;
}
