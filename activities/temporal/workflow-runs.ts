import type { Client } from '@temporalio/client';
import { defaultPayloadConverter, type Payload, type SearchAttributePair } from '@temporalio/common';
import { defined } from '../../api/defined.ts';
import type { LastRun } from '../../domain/recovery/decide-continuation.ts';
import { isJson, migrateWorkflowInput } from '../../stored/migrate.ts';
import { ifFound } from './lookups.ts';

type HistoryPage = Awaited<ReturnType<Client['workflowService']['getWorkflowExecutionHistoryReverse']>>;
type HistoryEvent = NonNullable<NonNullable<HistoryPage['history']>['events']>[number];

/** A run of one of Slipway's workflows. */
export type WorkflowRun = Pick<LastRun, 'isOpen' | 'generation'> & {
  readonly workflowId: string;
  readonly runId: string;
  readonly type: string;
  /** Version of the data in the run's history. */
  readonly dataVersion: number;
  /** "UID/VERSION" of an idle cluster's state. Only lists have it. */
  readonly restsAt?: unknown;
};

/** The newest input of an activity in a run, or the run's own input if it has not called that activity. */
export type LastInput = {
  readonly input: unknown;
  /** True if the activity has succeeded. */
  readonly isDone: boolean;
  /** The updates that the run has accepted since, oldest first. `at` is epoch milliseconds. */
  readonly updates: readonly { readonly name: string; readonly request: unknown; readonly at: number }[];
};

export type WorkflowRuns = ReturnType<typeof createWorkflowRuns>;

/** How this version starts workflows. The worker passes it in, because activities must not import workflows. */
export type RunStart = {
  /** Compares the generation of a task queue with this version's. Undefined: the queue is not Slipway's. */
  readonly generationOf: (taskQueue: string) => WorkflowRun['generation'] | undefined;
  readonly dataVersionOf: (taskQueue: string) => number;
  readonly taskQueue: string;
  /** The memo key of `WorkflowRun.restsAt`. */
  readonly restsAtKey: string;
  readonly searchAttributes: (workflowId: string) => SearchAttributePair[];
};

/** Lists, reads, ends and starts runs of any generation. It reads their histories as data, and so needs no worker that can replay them. */
export function createWorkflowRuns({ client, start }: { readonly client: Client; readonly start: RunStart }) {
  const { workflowService, options } = client;
  const { namespace } = options;

  async function* eventsBackwards({ workflowId, runId }: WorkflowRun): AsyncGenerator<HistoryEvent> {
    let nextPageToken: Uint8Array | undefined;
    do {
      const request = { namespace, execution: { workflowId, runId }, maximumPageSize: 20, ...defined({ nextPageToken }) };
      const page = await workflowService.getWorkflowExecutionHistoryReverse(request);
      yield* page.history?.events ?? [];
      nextPageToken = page.nextPageToken;
    } while (nextPageToken !== undefined && nextPageToken.length > 0);
  }

  const decode = async (payloads: readonly Payload[] | null | undefined): Promise<readonly unknown[]> => {
    let decoded = [...(payloads ?? [])];
    for (const codec of options.loadedDataConverter.payloadCodecs.toReversed()) decoded = await codec.decode(decoded);
    return decoded.map((payload) => defaultPayloadConverter.fromPayload(payload));
  };

  return {
    /** Lists the open runs through the service's API, because the SDK's client would decode each memo. The list lags behind a little. */
    async listOpen(idPrefix?: string): Promise<readonly WorkflowRun[]> {
      const query = `ExecutionStatus = 'Running'${idPrefix === undefined ? '' : ` AND WorkflowId STARTS_WITH '${idPrefix}'`}`;
      const found: WorkflowRun[] = [];
      let nextPageToken: Uint8Array | undefined;
      do {
        const page = await workflowService.listWorkflowExecutions({ namespace, query, ...defined({ nextPageToken }) });
        for (const { execution, type, taskQueue, memo } of page.executions) {
          const generation = start.generationOf(taskQueue ?? '');
          const ids = { workflowId: execution?.workflowId ?? '', runId: execution?.runId ?? '', type: type?.name ?? '' };
          const dataVersion = start.dataVersionOf(taskQueue ?? '');
          const [restsAt] = await decode([memo?.fields?.[start.restsAtKey] ?? []].flat()).catch(() => []);
          if (generation !== undefined) found.push({ ...ids, generation, dataVersion, isOpen: true, restsAt });
        }
        ({ nextPageToken } = page);
      } while (nextPageToken.length > 0);
      return found;
    },

    /** Returns the newest run of a workflow as it is now. */
    async find(workflowId: string): Promise<WorkflowRun | undefined> {
      const found = await ifFound(client.workflow.getHandle(workflowId).describe());
      if (found === undefined) return undefined;
      const { runId, type, taskQueue, status } = found;
      const generation = start.generationOf(taskQueue) ?? 'same';
      const dataVersion = start.dataVersionOf(taskQueue);
      return { workflowId, runId, type, generation, dataVersion, isOpen: status.name === 'RUNNING' };
    },

    async readLastInput(run: WorkflowRun, activity: string): Promise<LastInput> {
      const done = new Set<string>();
      const updates: LastInput['updates'][number][] = [];
      for await (const event of eventsBackwards(run)) {
        const { activityTaskScheduledEventAttributes: scheduled, workflowExecutionStartedEventAttributes: started } = event;
        const update = event.workflowExecutionUpdateAcceptedEventAttributes?.acceptedRequest?.input;
        if (update) {
          updates.unshift({ name: update.name ?? '', request: (await decode(update.args?.payloads))[0], at: timeOf(event.eventTime) });
        }
        done.add(String(event.activityTaskCompletedEventAttributes?.scheduledEventId));
        const source = scheduled?.activityType?.name === activity ? scheduled : started;
        if (!source) continue;
        return {
          input: (await decode(source.input?.payloads))[0],
          isDone: done.has(String(event.eventId)),
          updates,
        };
      }
      throw new Error(`the history of ${run.workflowId} has no beginning`);
    },

    /** Returns the arguments that a run was started with, in today's shape. */
    async readArguments({ workflowId, runId, type, dataVersion }: WorkflowRun): Promise<readonly unknown[]> {
      const { history } = await workflowService.getWorkflowExecutionHistory({
        namespace,
        execution: { workflowId, runId },
        maximumPageSize: 1,
      });
      const args = await decode(history?.events?.[0]?.workflowExecutionStartedEventAttributes?.input?.payloads);
      return args.map((input) => (isJson(input) ? migrateWorkflowInput(input, type, dataVersion) : input));
    },

    /** Terminates a run, if it is still open. */
    async end({ workflowId, runId }: WorkflowRun, reason: string): Promise<void> {
      await ifFound(client.workflow.getHandle(workflowId, runId).terminate(reason));
    },

    /** Starts a workflow of this generation. An open run stays, unless `replaces` is set. */
    async begin(
      { workflowId, type }: Pick<WorkflowRun, 'workflowId' | 'type'>,
      { args, reason, replaces = false }: { readonly args: readonly unknown[]; readonly reason: string; readonly replaces?: boolean },
    ): Promise<void> {
      await client.workflow.start(type, {
        workflowId,
        taskQueue: start.taskQueue,
        args: [...args],
        workflowIdConflictPolicy: replaces ? 'TERMINATE_EXISTING' : 'USE_EXISTING',
        typedSearchAttributes: start.searchAttributes(workflowId),
        staticSummary: `${workflowId.replaceAll('/', ' ')}, continued because ${reason}`,
      });
    },
  };
}

function timeOf(time: HistoryEvent['eventTime']): number {
  return Number(time?.seconds ?? 0) * 1000 + Math.floor((time?.nanos ?? 0) / 1e6);
}
