import { NoWorkerError, type ErrorFacts } from '../errors.ts';
import type { TemporalSession } from './session.ts';

/** Context of a request for its error messages: the workflow ID, what stays unchanged, and what the user can do next. */
export type Attempt = Pick<ErrorFacts, 'where' | 'unchanged' | 'next'> & {
  readonly session: Pick<TemporalSession, 'target'>;
  readonly notFound?: ErrorFacts;
};

/** Returns the error for a request that Temporal accepted but no worker answered. */
export function noWorker(attempt: Attempt, cause?: unknown): NoWorkerError {
  return new NoWorkerError({
    what: 'no Slipway worker answers',
    where: whereOf({ session: attempt.session }),
    unchanged: attempt.unchanged ?? 'clusters keep running; accepted work continues when a worker is back',
    // If the user configured the Temporal server, the worker may run on another host, where `slipway up` must then be run.
    next:
      attempt.session.target.origin === 'environment'
        ? ["on the worker's host, run: slipway up", 'slipway status']
        : ['slipway up', 'slipway status'],
    cause,
  });
}

/**
 * Returns the error for an answer that was late although a worker polls. The worker is stuck, or its code does not fit
 * the workflow.
 */
export function tooSlow(attempt: Attempt, cause: unknown): NoWorkerError {
  return notYet(attempt, {
    what: 'the worker did not answer in time',
    next: ["slipway status   (with -o yaml, shows the path of the worker's log)", 'slipway down, then slipway up'],
    cause,
  });
}

/** Returns the error for too many waiting updates. Temporal accepts only ten for each workflow (history.maxInFlightUpdates). */
export function tooMany(attempt: Attempt, cause: unknown): NoWorkerError {
  return notYet(attempt, {
    what: 'Temporal accepts no more requests for now, because too many are waiting for an answer',
    next: ['slipway status   (shows whether the worker is healthy)', 'run the same command again in a minute'],
    cause,
  });
}

function notYet(attempt: Attempt, facts: Pick<ErrorFacts, 'what' | 'next' | 'cause'>): NoWorkerError {
  return new NoWorkerError({ ...facts, where: whereOf(attempt), unchanged: attempt.unchanged ?? 'clusters keep running' });
}

function whereOf({ where, session: { target } }: Pick<Attempt, 'where' | 'session'>): string {
  return `${where === undefined ? '' : `${where}, `}Temporal at ${target.address}, namespace ${target.namespace}`;
}
