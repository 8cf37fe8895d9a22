import { randomUUID } from 'node:crypto';
import { WorkflowFailedError, type Client } from '@temporalio/client';
import { ActivityFailure, ApplicationFailure, TimeoutFailure, TimeoutType, type SearchAttributePair } from '@temporalio/common';
import { hasPolledLately } from '../../domain/state/serving-host.ts';
import { HostAwayError } from '../runtime/placement.ts';
import { cancelCallsOn } from './cancel-calls.ts';

type Call = { readonly host: string; readonly activity: string; readonly input: unknown };

/**
 * Runs an activity once on a worker of a provider host.
 * @throws HostAwayError if no worker of that host starts the activity in time; else the activity's error, with the host in its message
 */
export type RunOnHost = <Result>(call: Call, limits: { readonly signal: AbortSignal; readonly timeoutMs: number }) => Promise<Result>;

/** Milliseconds in which a worker must start the activity. Shorter if no worker has polled the provider host's task queue lately. */
const startWithinMs = { polled: 8_000, silent: 1_000 };

/** Returns whether a worker has polled the queue lately. */
export async function isPolled({ workflowService, options: { namespace } }: Client, name: string): Promise<boolean> {
  const { pollers } = await workflowService.describeTaskQueue({ namespace, taskQueue: { name } });
  return pollers.some((poller) => hasPolledLately(poller, Date.now()));
}

/** Runs activities on other hosts through a short workflow, because a client cannot start an activity. */
export function createRunOnHost(
  client: Client,
  start: {
    readonly workflowType: string;
    readonly taskQueue: string;
    readonly hostQueue: (host: string) => string;
    /** Starts a workflow so that it is hidden from Temporal's list of workflows (ADR 26). */
    readonly unlisted: <Handle>(begin: (attributes: SearchAttributePair[]) => Promise<Handle>) => Promise<Handle>;
  },
): RunOnHost {
  return async <Result>(call: Call, { signal, timeoutMs }: Parameters<RunOnHost>[1]) => {
    const input = {
      ...call,
      timeoutMs,
      startWithinMs: startWithinMs[(await isPolled(client, start.hostQueue(call.host))) ? 'polled' : 'silent'],
    };
    const begin = (typedSearchAttributes: SearchAttributePair[]) =>
      client.workflow.start<(input: unknown) => Promise<Result>>(start.workflowType, {
        workflowId: `provider-host/${call.host}/${call.activity}-${randomUUID()}`,
        taskQueue: start.taskQueue,
        args: [input],
        workflowExecutionTimeout: timeoutMs,
        typedSearchAttributes,
      });
    const handle = await start.unlisted(begin);
    try {
      return await cancelCallsOn(client, signal, () => handle.result());
    } catch (error) {
      if (error instanceof WorkflowFailedError) throw translate(call.host, error.cause);
      // Ignores a failure to terminate the workflow, because its timeout ends it anyway.
      await handle.terminate('the caller has gone').catch(() => undefined);
      throw error;
    }
  };
}

/** Keeps the name and finality of the activity's error, because retries and exit codes depend on them. */
function translate(host: string, failure: Error | undefined): Error {
  const cause = failure instanceof ActivityFailure ? failure.cause : failure;
  if (cause instanceof TimeoutFailure && cause.timeoutType === TimeoutType.SCHEDULE_TO_START) return new HostAwayError(host);
  const name = cause instanceof ApplicationFailure ? (cause.type ?? 'Error') : 'Error';
  return Object.assign(new Error(`on provider host ${host}: ${cause?.message}`), {
    name,
    isFinal: cause instanceof ApplicationFailure && cause.nonRetryable === true,
  });
}
