import { setTimeout as delay } from 'node:timers/promises';
import type { Client } from '@temporalio/client';
import { cancelCallsOn } from '../activities/temporal/cancel-calls.ts';
import { hasPolledLately } from '../domain/state/serving-host.ts';
import packageJson from '../package.json' with { type: 'json' };
import { workflowGeneration, workflowTypes } from '../workflows/contracts/contracts.ts';

type Task = Awaited<ReturnType<Client['workflowService']['pollWorkflowTaskQueue']>>;

/** Workflow generations of the released versions. Their commands start requests on these generations' control queues. */
const releasedGenerations = [1, 9, 15, 20, 27];

/** Temporal identity of these polls. It differs from every worker's, so that they never count as a worker of an older generation. */
export const refuserIdentity = 'slipway-refuses-older-commands';

/** Temporal holds a poll for a minute, and refuses one without a deadline. */
const pollMs = 70_000;
const pauseMs = 10_000;
/** Delay of the first polls, so that Temporal loads their queues only after `slipway up` has its answer. */
const firstAfterMs = 2_000;

/** Value of temporal.api.enums.v1.CommandType. */
const FAIL_WORKFLOW_EXECUTION = 5;

const failure = {
  message: `this command is older than the installation's worker (version ${packageJson.version}), which cannot serve it. Install the worker's version of Slipway, and do not run "up" of this older one`,
  // Commands of all versions print the message of this type.
  applicationFailureInfo: { type: 'ChangeNotSupported', nonRetryable: true },
};

/**
 * Fails the requests of older commands with the reason, while no worker of their generation is left. Otherwise they would report that no
 * worker answers, and advise `slipway up`, which would stop this worker. Runs until the signal aborts.
 */
export async function refuseOlderCommands(
  client: Client,
  { signal, failed }: { readonly signal: AbortSignal; readonly failed: (reason: string) => void },
): Promise<void> {
  const pause = (ms: number) => delay(ms, undefined, { signal }).catch(() => undefined);
  const generations = new Set([...releasedGenerations, workflowGeneration - 1].filter((each) => each < workflowGeneration));
  let lastReason: string | undefined;
  const keepRefusing = async (generation: number): Promise<void> => {
    while (!signal.aborted) {
      try {
        if ((await refuseNext(client, generation === 1 ? 'slipway' : `slipway-${generation}`, signal)) === 'served') await pause(pauseMs);
      } catch (error) {
        if (!signal.aborted && String(error) !== lastReason) failed(String(error));
        lastReason = String(error);
        await pause(pauseMs);
      }
    }
  };
  await pause(firstAfterMs);
  await Promise.all([...generations].map(keepRefusing));
}

/** Waits for the next workflow task of a queue, unless a worker serves it, and fails its workflow if that is a new request. */
export function refuseNext(client: Client, queue: string, signal: AbortSignal): Promise<'served' | 'refused' | 'none'> {
  const { workflowService, options } = client;
  const [{ namespace }, taskQueue] = [options, { name: queue }];
  const refuse = async () => {
    const { pollers } = await workflowService.describeTaskQueue({ namespace, taskQueue });
    if (pollers.some((poller) => poller.identity !== refuserIdentity && hasPolledLately(poller, Date.now()))) return 'served';
    const task = await workflowService.pollWorkflowTaskQueue({ namespace, taskQueue, identity: refuserIdentity });
    // Leaves any other task unanswered. Temporal offers it again after ten seconds, until the take-over has replaced its workflow.
    if (!isNewRequest(task)) return 'none';
    const commands = [{ commandType: FAIL_WORKFLOW_EXECUTION, failWorkflowExecutionCommandAttributes: { failure } }];
    await workflowService.respondWorkflowTaskCompleted({ namespace, identity: refuserIdentity, taskToken: task.taskToken, commands });
    return 'refused';
  };
  return cancelCallsOn(client, signal, () => client.withDeadline(Date.now() + pollMs, refuse));
}

/** True if a command has started the task's workflow, which it does with a time limit, and no worker has begun it. */
function isNewRequest({ history, workflowType, query, previousStartedEventId }: Task): boolean {
  const started = history?.events?.[0]?.workflowExecutionStartedEventAttributes;
  if (!started || started.parentWorkflowExecution || query || Number(previousStartedEventId) > 0) return false;
  return Number(started.workflowExecutionTimeout?.seconds ?? 0) > 0 && !Object.values<unknown>(workflowTypes).includes(workflowType?.name);
}
