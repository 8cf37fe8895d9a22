import { defined } from '../../api/defined.ts';
import { passHost } from '../steps/record-patch.ts';
import { currentOperation, type ClusterState } from '../state/cluster-state.ts';
import { operationKind, hasRank } from '../state/operation-kinds.ts';
import { type Operation, type OperationDecision, type OperationPhase, isUnfinished } from '../state/operation.ts';
import { operationServedBy, plannedOperations } from '../state/operations-of.ts';
import { drainPhases, isDrainPhase } from '../state/phase.ts';
import { runningSteps } from '../state/plan-parts.ts';
import type { PhaseRecord, SkippedPhase } from '../state/step.ts';
import { withOperation } from '../state/update-state.ts';
import { draining, skippablePhase } from '../steps/step-kinds.ts';
import { abort, refuseNotBlocked } from './abort.ts';
import { accept, refuse, type Caller, type Decision, type Refusal, operationFor } from './command.ts';
import { continueOperation, withDecision } from './continue-operation.ts';
import { touchesOwner } from '../state/scope.ts';
import { type Machine, controlPlanesOf, isStaying, isUntouched } from '../state/machine.ts';
import { startOperation } from '../state/accept-command.ts';

/**
 * What `slipway resume` does with an operation:
 *   retry  repeats the failed phase
 *   skip   skips a failed wait, drain or add-on, or makes a running Machine removal stop waiting
 *   abort  returns the cluster to its state before the operation
 */
export type ResumeHow = 'retry' | 'skip' | 'abort';

export type ResumeRequest = Caller & {
  readonly how: ResumeHow;
  /** ID of the operation to retry, skip or abort. May be undefined if only one operation qualifies. */
  readonly operationId?: string;
  /** Waits that the user wants to end in running Machine removals, such as a drain. */
  readonly running?: readonly SkippedPhase[];
};

/** Handles `slipway resume`: retries, skips or aborts a stopped operation, or ends the waits of running Machine removals. */
export function resume(state: ClusterState, request: ResumeRequest, now: number): Decision {
  const { how, running = [], actor, reason } = request;
  const chosen = chooseOperation(state, request);
  if (chosen !== undefined && 'refusal' in chosen) return chosen;
  const operation = chosen ?? currentOperation(state);
  if (operation === undefined) return refuseNotBlocked(state, operation);
  const decision: OperationDecision = { actor, at: now, how, ...defined({ reason }) };
  if (how === 'abort') return abort(state, operation, decision);
  if (how === 'skip' && running.length === 0 && isHeldByCheck(state, operation)) {
    const message = `cluster ${state.identity.name}: operation ${operation.id} continues without its ClusterChecks`;
    return accept(continueOperation(state, { ...operation, skipsChecks: true }, decision), 'resumed', { operation: operation.id, message });
  }
  const isAboutRemovals = operation.phase === 'Running' || (operation.phase === 'Blocked' && running.length > 0);
  if (how === 'skip' && isAboutRemovals) return endWaits(state, operation, running, decision);
  if (how === 'retry' && isCancelledRestore(state, operation)) {
    const reasons = [`${operation.id} continues where it stopped`];
    return accept(startOperation(state, { verb: operation.verb, ...operationFor(request, reasons, now) }), 'resumed', { reasons });
  }
  if (operation.phase !== 'Blocked') return refuseNotBlocked(state, operation);
  const { id, evidence } = operation;
  const skipped = skippablePhase(operation.evidence);
  const host = how === 'skip' ? hostToSkip(state, operation) : undefined;
  if (host !== undefined) {
    const message = `cluster ${state.identity.name}: operation ${id} continues without Machine ${host}`;
    return accept(passHost(continueOperation(state, operation, decision), { machine: host }), 'resumed', { operation: id, message });
  }
  if (how === 'skip' && skipped === undefined) {
    const ways = abort(state, operation, decision).action === 'accept' ? '--retry or --abort' : '--retry';
    return refuse('Conflict', `${id} stopped at ${evidence?.at ?? 'an unknown place'}, which cannot be skipped. Use ${ways}`);
  }
  const skips = how === 'skip' && skipped !== undefined ? [skipped] : [];
  return accept(continueOperation(state, operation, decision, skips), 'resumed', {
    operation: id,
    reasons: how === 'skip' ? skips.map(({ phase }) => `${phase} is skipped`) : [`${id} continues where it stopped`],
    message: `cluster ${state.identity.name}: operation ${id} continues`,
  });
}

/** True for a cancelled recovery whose restored API server may already take writes, which another recovery would lose. */
export function isCancelledRestore({ machines, health }: ClusterState, operation: Operation): boolean {
  if (operation.phase !== 'Cancelled' || !hasRank(operation, 'recovery') || !isUnfinished(operation)) return false;
  const isLost = ({ name }: Machine): boolean => health?.lost.some((lost) => lost.name === name) === true;
  return controlPlanesOf(machines).some((machine) => isStaying(machine) && !isUntouched(machine) && !isLost(machine));
}

function isHeldByCheck({ holdUps = [] }: ClusterState, { phase, evidence, scope }: Operation): boolean {
  if (phase !== 'Running') return phase === 'Blocked' && evidence?.ofCheck === true;
  return holdUps.some(({ cause, subject: name, role = 'worker' }) => cause?.type === 'check' && touchesOwner(scope, { role, name }));
}

const decidable: Readonly<Record<ResumeHow, readonly OperationPhase[]>> = {
  retry: ['Blocked'],
  skip: ['Blocked'],
  abort: ['Blocked', 'Cancelled'],
};

/**
 * Returns the operation that `slipway resume` applies to: the one named by ID, else the one whose Machine removal is waiting, else the only
 * Blocked one, else (for an abort) the newest Cancelled one. Undefined: there is none.
 */
export function chooseOperation(state: ClusterState, { how, operationId, running = [] }: ResumeRequest): Operation | Refusal | undefined {
  const { identity, operations, steps } = state;
  if (operationId !== undefined) {
    const named = operations.find(({ id }) => id === operationId);
    return named ?? refuse('NotFound', `cluster ${identity.name} has no operation ${operationId}`);
  }
  const [wait] = running;
  if (wait !== undefined) {
    const step = steps.find(({ id }) => id === wait.step);
    return step === undefined ? undefined : operationServedBy(state, step);
  }
  const waiting = plannedOperations(state).filter(({ phase }) => decidable[how].includes(phase));
  const blocked = waiting.filter(({ phase }) => phase === 'Blocked');
  const [only, ...others] = blocked.length > 0 ? blocked : waiting.slice(-1);
  if (others.length === 0) return only;
  const ids = blocked.map(({ id }) => id).join(', ');
  return refuse(
    'Conflict',
    `${blocked.length} operations are Blocked (${ids}): say which, such as slipway resume operation ${only?.id ?? 'ID'} --${how}`,
  );
}

/**
 * Makes running Machine removals stop waiting for Pods or volumes. This includes removals by a concurrent operation that replaces a
 * Machine.
 */
function endWaits(state: ClusterState, operation: Operation, running: readonly SkippedPhase[], decision: OperationDecision): Decision {
  const { id, phase: phaseOfOperation } = operation;
  if (running.length === 0) {
    return refuse('Conflict', `${id} is Running, and is not waiting in a phase that can be skipped; these can: ${drainPhases.join(', ')}`);
  }
  const removals = runningSteps(state).filter(({ kind }) => draining.includes(kind));
  const wrong = running.flatMap(({ step, phase }) => {
    if (!removals.some((removal) => removal.id === step)) return [`${step} is not a running removal`];
    return isDrainPhase(phase) ? [] : [`${phase} cannot be skipped; these can: ${drainPhases.join(', ')}`];
  });
  if (wrong.length > 0) return refuse('Conflict', ...wrong);
  const decided = withOperation(state, withDecision(operation, decision));
  const next = { ...decided, skipped: [...(state.skipped ?? []), ...running] };
  const reasons = running.map(({ step, phase }) => `${step}: no longer waits in the phase ${phase}`);
  const isBlocked = phaseOfOperation === 'Blocked';
  const outcome = `cluster ${state.identity.name}: operation ${id} ${isBlocked ? 'stays Blocked' : 'continues'}`;
  return accept(next, isBlocked ? 'changed' : 'resumed', { operation: id, reasons, message: [...reasons, outcome].join('\n') });
}

/**
 * Returns the Machine that `resume --skip` leaves unpatched when a host patch is Blocked. Undefined if the patch blocked at a drain,
 * because then only the drain is skipped.
 */
export function hostToSkip({ steps }: ClusterState, operation: Operation): string | undefined {
  if (!operationKind(operation).waysOut.skipMachine || skippablePhase(operation.evidence) !== undefined) return undefined;
  return steps.find(({ id }) => id === operation.evidence?.step)?.machine;
}

/** Returns the phase in which a removal is waiting, if a person may end the wait. */
export function waitToCut({ phases }: { readonly phases: readonly PhaseRecord[] }): string | undefined {
  return phases.findLast(({ name, endedAt }) => endedAt === undefined && isDrainPhase(name))?.name;
}

/**
 * True if `--skip` can skip the phase that blocked the operation. With `machine`, only if that phase belongs to a step
 * of this Machine.
 */
export function mayLeaveOutBlocked(state: ClusterState, operation: Operation, machine?: string): boolean {
  if (operation.phase !== 'Blocked' || (skippablePhase(operation.evidence) ?? hostToSkip(state, operation)) === undefined) return false;
  return machine === undefined || state.steps.some((step) => step.id === operation.evidence?.step && step.machine === machine);
}
