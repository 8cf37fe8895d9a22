import { currentOperation, type ClusterState } from '../state/cluster-state.ts';
import { operationKind } from '../state/operation-kinds.ts';
import { isOpen } from '../state/operation.ts';
import { withOperation } from '../state/update-state.ts';
import { isWaitingForWindow } from '../state/windows.ts';
import { accept, refuse, type Accepted, type Caller, type Decision } from './command.ts';
import { overrideCommand, windowHoldUps } from '../holds/window.ts';

/** Frees the operation that a command has started or attached to from the maintenance windows, if the user has asked for that. */
export function allowOutsideWindow(accepted: Accepted, { outsideWindow: reason, actor }: Caller, now: number): Decision {
  if (reason === undefined) return accepted;
  if (reason.trim() === '') return refuse('Invalid', 'work outside of a maintenance window needs a reason');
  const operation = currentOperation(accepted.state, accepted.answer.operationId);
  if (accepted.answer.result === 'unchanged' || operation === undefined || !isOpen(operation) || operation.outsideWindow !== undefined) {
    return accepted;
  }
  return { ...accepted, state: withOperation(accepted.state, { ...operation, outsideWindow: { actor, at: now, reason } }) };
}

export type OutsideWindowRequest = Caller & {
  readonly outsideWindow: string;
  /** ID of the operation. May be undefined if only one operation qualifies. */
  readonly operationId?: string;
};

/** Handles `slipway resume --outside-window`. It only picks the operation; `decide` then applies {@link allowOutsideWindow}. */
export function resumeOutsideWindow(state: ClusterState, { operationId }: OutsideWindowRequest): Decision {
  const { identity, operations, desired, paused } = state;
  const cluster = `cluster ${identity.name}`;
  const named = operations.filter(({ id }) => operationId === undefined || id === operationId);
  if (named.length === 0 && operationId !== undefined) return refuse('NotFound', `${cluster} has no operation ${operationId}`);
  if (desired.maintenanceSchedule === undefined) return refuse('Conflict', `${cluster} has no maintenance windows`);
  if (paused !== undefined) return refuse('Conflict', `${cluster} is paused. To resume it first: slipway resume ${cluster}`);
  const waiting = named.filter((operation) => isWaitingForWindow(state, operation));
  // `describe` advises this command for each of these operations. A recovery can be among them, although its `keepsToWindows` is false.
  const held = new Set(windowHoldUps(state).map((wait) => wait.operationId));
  const running = named.filter((each) => each.phase === 'Running' && (operationKind(each).keepsToWindows || held.has(each.id)));
  const candidates = waiting.length > 0 ? waiting : running;
  const [only, ...others] = candidates;
  if (only === undefined) {
    const which = operationId === undefined ? `${cluster} has no` : `${operationId} is no`;
    return refuse('Conflict', `${which} Running rollout, patch or renewal. For a Blocked operation, add --retry`);
  }
  if (others.length > 0) {
    const ids = candidates.map(({ id }) => id).join(', ');
    return refuse('Conflict', `several operations keep to the windows (${ids}): say which, such as ${overrideCommand(only.id)}`);
  }
  return accept(state, 'resumed', { operation: only.id, message: `${cluster}: operation ${only.id} no longer waits for a window` });
}
