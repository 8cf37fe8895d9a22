import { sortRemovals } from '../../domain/steps/take-back.ts';
import { hasRank } from '../../domain/state/operation-kinds.ts';
import type { Operation } from '../../domain/state/operation.ts';
import { nextForCancelled, waysOutOf } from '../../domain/status/ways-out.ts';
import { nextForWaiting } from '../describe/waiting-next.ts';
import { OperationBlockedError, OperationCancelledError, OperationFailedError } from '../../client/errors.ts';
import { formatDuration } from '../render/age.ts';
import { renderTimings } from '../render/timings.ts';
import { currentVerbosity, writeStory, writeSuccess, writeWarning } from '../terminal.ts';
import type { Followed } from './follow-operation.ts';
import type { Progress } from '../../client/follow/progress.ts';
import { operationWarnings } from './shown-steps.ts';
import type { Closed } from '../../client/follow/read-end.ts';

type Subject = { readonly cluster: string; readonly operationId: string };

/**
 * Prints how an operation ended and how long each phase took.
 * @throws OperationBlockedError, OperationFailedError or OperationCancelledError unless it succeeded
 */
export function concludeFollowed(followed: Followed, subject: Subject): void {
  if (followed.kind === 'rested') concludeRested(followed.operation, followed.progress, subject);
  else concludeClosed(followed, subject);
}

function tellTimingsAndWarnings(operation: Operation, progress: Progress): void {
  const { steps } = progress.state;
  const hadFailure = steps.some((step) => step.operation === operation.id && step.phases.some(({ failed }) => failed));
  if (currentVerbosity() !== 'brief' || operation.phase !== 'Succeeded' || hadFailure) {
    writeStory(`\n${renderTimings({ operation, steps, now: progress.at })}`);
  }
  for (const warning of operationWarnings(progress, operation.id)) writeWarning(warning);
}

function concludeRested(operation: Operation, progress: Progress, { cluster }: Subject): void {
  tellTimingsAndWarnings(operation, progress);
  const evidence = operation.evidence;
  const removal = removalAfter(operation, progress);
  if (removal !== undefined) {
    throw new OperationCancelledError({
      what: `${operation.id} was superseded: cluster ${cluster} is being deleted by ${removal.id}`,
      next: [`slipway watch cluster ${cluster}   (follows the deletion)`],
    });
  }
  const where =
    evidence === undefined
      ? cluster
      : `${evidence.at} (${evidence.error}${evidence.attempts === 1 ? '' : `, attempt ${evidence.attempts}`})`;
  switch (operation.phase) {
    case 'Blocked':
      throw new OperationBlockedError({
        what: `${operation.id} is Blocked`,
        where,
        unchanged: 'finished steps are kept; no new step starts until you decide',
        evidence: evidence?.message,
        next: [
          `slipway describe cluster ${cluster}`,
          ...waysOutOf(progress.state, operation),
          ...nextForWaiting(progress).map(({ command }) => command),
        ],
      });
    case 'Failed':
      throw new OperationFailedError({
        what: `${operation.id} failed, and --on-failure=retain keeps everything that it created`,
        where,
        evidence: evidence?.message,
        next: [`slipway describe cluster ${cluster}`, `slipway delete cluster ${cluster}`],
      });
    case 'Cancelled':
      throw new OperationCancelledError({
        what: `${operation.id} was cancelled`,
        unchanged: ['Machines that already exist are kept', ...halfRemoved(operation, progress)].join('; '),
        next: [...nextForCancelled(progress.state, operation), `slipway describe cluster ${cluster}`],
      });
    case 'Superseded':
      throw new OperationCancelledError({
        what: `${operation.id} was superseded: a newer operation replaced it`,
        next: [`slipway watch cluster ${cluster}   (follows the newer operation)`],
      });
    case 'Undone':
      throw undone(operation.id, evidence?.message);
    case 'Running':
    case 'Cancelling':
    case 'Undoing':
    case 'Succeeded':
      writeSuccess(`${operation.id} succeeded in ${formatDuration((operation.endedAt ?? progress.at) - operation.startedAt)}`);
  }
}

/** Returns the delete operation that superseded `operation`, if any. The cluster still exists for a few seconds after that. */
function removalAfter(operation: Operation, { state }: Progress): Operation | undefined {
  const newest = state.operations.at(-1);
  return operation.phase === 'Superseded' && hasRank(newest, 'deletion') ? newest : undefined;
}

function concludeClosed(followed: Closed, { cluster, operationId }: Subject): void {
  const { last } = followed;
  const operation = last?.state.operations.find(({ id }) => id === operationId);
  if (operation !== undefined && last !== undefined) tellTimingsAndWarnings(operation, last);
  switch (followed.outcome) {
    case 'deleted':
      if (operation !== undefined && !hasRank(operation, 'deletion')) {
        throw new OperationCancelledError({ what: `cluster ${cluster} was deleted while ${operationId} was under way` });
      }
      writeSuccess(`cluster ${cluster} is deleted`);
      return;
    case 'released':
      writeSuccess(`cluster ${cluster} is released: it keeps running, and Slipway no longer manages it`);
      return;
    case 'undone':
      throw undone(operationId, operation?.evidence?.message);
    case 'refused':
      throw new OperationFailedError({ what: `${operationId} was refused: nothing was created`, next: ['slipway get clusters'] });
  }
}

/** Returns a message for each Machine whose removal the operation started but did not finish. Such a Node accepts no Pods. */
function halfRemoved(operation: Operation, { state }: Progress): readonly string[] {
  const { back, tooFar } = sortRemovals(state, operation);
  return [...back, ...tooFar].map(({ name }) => `the removal of Machine ${name} has begun, and the next operation completes it`);
}

function undone(operationId: string, evidence: string | undefined): OperationFailedError {
  return new OperationFailedError({
    what: `${operationId} failed and was undone: its cluster is deleted`,
    evidence,
    next: ['fix the cause, then apply again; without --on-failure=undo, the cluster stays for inspection'],
  });
}
