import { NoWorkerError, type ErrorFacts, TemporalUnreachableError, WorkerTooSlowError } from '../errors.ts';
import { findProxy, hostOf } from './proxies.ts';
import type { TemporalTarget } from './target.ts';

/** Context of a request for its error messages: the workflow ID, what stays unchanged, and what the user can do next. */
export type Attempt = Pick<ErrorFacts, 'where' | 'unchanged' | 'next'> & {
  readonly session: { readonly target: TemporalTarget };
  readonly notFound?: ErrorFacts;
  /** Replaces `unchanged` if the request may have been carried out although no answer came. */
  readonly unanswered?: string;
};

/** Returns the error for a request that Temporal accepted but no worker answered. */
export function noWorker(attempt: Attempt, cause?: unknown): NoWorkerError {
  return new NoWorkerError({
    what: 'no Slipway worker answers',
    where: whereOf({ session: attempt.session }),
    unchanged: attempt.unanswered ?? attempt.unchanged ?? 'clusters keep running; accepted work continues when a worker is back',
    // With a user-configured Temporal server the worker may be on another host, so the advice is to run `slipway up` there.
    next:
      attempt.session.target.origin === 'environment'
        ? ["on the worker's host, run: slipway up", 'slipway status']
        : ['slipway up', 'slipway status'],
    cause,
  });
}

/** Returns the error for a request that timed out although a worker is polling. The worker is stuck or cannot replay the workflow. */
export function tooSlow(attempt: Attempt, cause: unknown): WorkerTooSlowError {
  const next = ["slipway status   (with -o yaml, shows the path of the worker's log)", 'slipway down, then slipway up'];
  return new WorkerTooSlowError(notYet(attempt, { what: 'the worker did not answer in time', next, cause }));
}

/** Returns the error for too many waiting updates. Temporal accepts only ten for each workflow (history.maxInFlightUpdates). */
export function tooMany(attempt: Attempt, cause: unknown): NoWorkerError {
  const next = ['slipway status   (shows whether the worker is healthy)', 'run the same command again in a minute'];
  const what = 'Temporal accepts no more requests for now, because too many are waiting for an answer';
  return new NoWorkerError(notYet(attempt, { what, next, cause }));
}

function notYet(attempt: Attempt, facts: Pick<ErrorFacts, 'what' | 'next' | 'cause'>): ErrorFacts {
  return { ...facts, where: whereOf(attempt), unchanged: attempt.unanswered ?? attempt.unchanged ?? 'clusters keep running' };
}

function whereOf({ where, session: { target } }: Pick<Attempt, 'where' | 'session'>): string {
  return `${where === undefined ? '' : `${where}, `}Temporal at ${target.address}, namespace ${target.namespace}`;
}

/** Returns the error for a Temporal server that does not answer. `how` is appended to the first line of the message. */
export function unreachable(target: TemporalTarget, cause?: unknown, how = ''): TemporalUnreachableError {
  const proxy = findProxy(target.address);
  const through = proxy === undefined ? '' : ` through the proxy ${proxy.proxy} (${proxy.variable})`;
  return new TemporalUnreachableError({
    what: `Temporal at ${target.address} does not answer${through}${how}`,
    where: `${target.address}${decidedBy[target.origin]}, namespace ${target.namespace}`,
    unchanged: 'clusters keep running; nothing was sent',
    next: [
      ...(proxy === undefined
        ? []
        : [`if Temporal can be reached without the proxy: export no_proxy="$no_proxy,${hostOf(target.address)}"`]),
      ...(target.origin === 'local'
        ? ['run the same command again   (Temporal is running, but answers late on a busy host)', 'slipway down, then slipway up']
        : [`check the address${target.connection.tls ? ', the certificates' : ''} and the network, then run the command again`]),
    ],
    cause,
  });
}

/** Returns the error for a server that asks for TLS, if the client has no settings for that. */
export function needsCredentials({ address, origin }: TemporalTarget): TemporalUnreachableError {
  const ofOthers = [
    'if it is a closed installation, ask its owner for the file of `slipway user add`, and name it in TEMPORAL_CONFIG_FILE',
    'otherwise set TEMPORAL_TLS (docs/temporal.md)',
  ];
  return new TemporalUnreachableError({
    what: `Temporal at ${address} asks for TLS, and this command has no credentials for it`,
    unchanged: 'clusters keep running; nothing was sent',
    next: origin === 'local' || origin === 'moved' ? ['slipway up   (issues new ones)'] : ofOthers,
  });
}

const decidedBy = {
  environment: ' (from TEMPORAL_ADDRESS or the profile)',
  local: ' (started by slipway up)',
  moved: " (on Slipway's host, through SSH)",
  worker: ' (the server that the local worker uses)',
} as const satisfies Record<TemporalTarget['origin'], string>;
