import type { Duration, RetryPolicy } from '@temporalio/common';
import { ActivityCancellationType, type ActivityOptions } from '@temporalio/workflow';
import { callAttempts } from '../../domain/hosts/order.ts';
import { interruptions } from '../../domain/state/own-failures.ts';

/**
 * Timeouts and retries of activities, as named profiles. The worker's interceptor sends a heartbeat every two seconds,
 * so a killed worker is noticed after ten seconds in every profile. The number of attempts is limited but not the total
 * time, so a worker that is down for an hour uses up no attempt.
 */

/** Errors of the store that are caused by the content of a request. A retry would fail in the same way. */
const refusedByStore = ['RecordConflictError', 'PlainSecretError', 'StoreVersionError', 'StoreKeyError'] as const;

/**
 * Failures that Temporal hands to a step's workflow at once, because each of its own retries would use up an attempt. The step then starts
 * the phase again. The last entry is Temporal's name for a heartbeat timeout.
 */
export const interruptionTypes: readonly string[] = [...interruptions, 'TemporalTimeout:Heartbeat'];

/** Returns the options with more error types that Temporal does not retry. */
export function notRetrying({ retry = {}, ...options }: ActivityOptions, types: readonly string[]): ActivityOptions {
  return { ...options, retry: { ...retry, nonRetryableErrorTypes: [...(retry.nonRetryableErrorTypes ?? []), ...types] } };
}

const backOff: RetryPolicy = { initialInterval: '500 milliseconds', backoffCoefficient: 2, maximumInterval: '10 seconds' };

function profile(startToCloseTimeout: Duration, retry: RetryPolicy): ActivityOptions {
  return {
    startToCloseTimeout,
    heartbeatTimeout: '10 seconds',
    // A cancelled step ends only after its activity has really stopped, because the next step may remove what the
    // activity was creating.
    cancellationType: ActivityCancellationType.WAIT_CANCELLATION_COMPLETED,
    retry: { ...backOff, ...retry },
  };
}

/** Activity options for reads and small writes in the Docker engine, the store or the Kubernetes API. */
export const quick = profile('60 seconds', { maximumAttempts: 8 });

/**
 * Activity options for checks before a command starts, while its user waits. They may have to download charts. If the Docker engine is
 * down, the user has to start it, so there is no retry.
 */
export const admission = profile('5 minutes', {
  maximumAttempts: 8,
  nonRetryableErrorTypes: ['DockerUnreachableError', 'DockerPermissionError'],
});

/**
 * Activity options for reads and writes that must succeed before the workflow can continue. Retried without limit, also after a
 * final error, unless the store refuses the request itself.
 */
export const persistent = profile('60 seconds', { maximumInterval: '30 seconds', nonRetryableErrorTypes: [...refusedByStore] });

/**
 * Activity options for background tasks, which block the cluster workflow while they run. After four attempts the workflow shows the
 * failure to users and retries the task later (see `Failures`).
 */
export const chore = profile('60 seconds', { maximumAttempts: 4 });

/** Activity options for creating containers. One takes seconds, but many at once take minutes. */
export const making = profile('5 minutes', { maximumAttempts: 8 });

/** Activity options for commands on a Machine that take minutes. A new attempt attaches to the running command. */
export const remote = profile('10 minutes', { maximumAttempts: 10 });

/** Activity options for kubeadm, which the Machine itself stops when it makes no progress. A new attempt attaches to the running command. */
export const kubeadm = profile('1 day', { maximumAttempts: 10 });

/**
 * Activity options for copying hundreds of megabytes to a Machine. Ten hosts may share one connection. The activity itself
 * notices a transfer that has stalled.
 */
export const delivery = profile('12 hours', { maximumAttempts: 10 });

/** Activity options with only three attempts, for work such as reading a journal or uncordoning, whose failure the caller handles. */
export const brief = profile('60 seconds', { maximumAttempts: 3 });

/** Activity options for restarting a machine. Physical machines test their memory first, which takes minutes. */
export const boot = profile('6 minutes', { maximumAttempts: 3 });

/** Activity options for waiting until a condition becomes true. */
export const wait = profile('5 minutes', { maximumAttempts: 4 });

/** Activity options for waiting until liveness probes succeed. Their initialDelaySeconds may be an hour. */
export const probing = profile('2 hours', { maximumAttempts: 4 });

/** Activity options for draining a Node. PodDisruptionBudgets may delay that for days. */
export const draining = profile('30 days', { maximumAttempts: 20 });

/** Activity options for helm, which may wait for several hooks. A retry helps if an admission webhook or the API server was just starting. */
export const helm = profile('6 hours', { initialInterval: '2 seconds', maximumAttempts: 4 });

/** Activity options for sending a notice to the webhook. The cluster workflow does not wait for it. Retried for about 25 minutes. */
export const webhook = profile('30 seconds', { initialInterval: '1 second', maximumInterval: '1 minute', maximumAttempts: 30 });

/** Activity options for a single attempt of up to a minute, for callers that can do without the result or that retry themselves. */
export const once = profile('60 seconds', { maximumAttempts: 1 });

/** Activity options for answers to a user who waits at a terminal. */
export const interactive = profile('20 seconds', { maximumAttempts: 2 });

/** Activity options for checking hosts while a user waits. Hosts that do not answer are reported, and the user can ask again. */
export const survey = profile('10 minutes', { maximumAttempts: 2 });

/** Activity options for transferring a backup, which may take hours. A new attempt starts the transfer from the beginning. */
export const transfer = profile('12 hours', { maximumAttempts: 4 });

/** Activity options for reading a whole backup while a user waits. There is no retry, because a damaged backup stays damaged. */
export const transferOnce = profile('12 hours', { maximumAttempts: 1 });

/**
 * Activity options for a call of a provisioner, which the pool's own timeout limits. The heartbeat timeout leaves a worker that is cut off
 * the time to stop its program before the next attempt.
 */
export const provisioning: ActivityOptions = {
  ...profile('1 day', { initialInterval: '2 seconds', maximumAttempts: callAttempts }),
  heartbeatTimeout: '30 seconds',
};

/** Activity options for waiting until something changes. Nothing needs to wait for the end of a cancelled one, because it only reads. */
export const watching: ActivityOptions = {
  ...persistent,
  startToCloseTimeout: '1 day',
  cancellationType: ActivityCancellationType.TRY_CANCEL,
};
