import type { Client } from '@temporalio/client';
import { defaultPayloadConverter, type Payload, type SearchAttributePair } from '@temporalio/common';
import { z } from 'zod';
import { defined } from '../../api/defined.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { ifFound } from './lookups.ts';

type HistoryPage = Awaited<ReturnType<Client['workflowService']['getWorkflowExecutionHistoryReverse']>>;
type HistoryEvent = NonNullable<NonNullable<HistoryPage['history']>['events']>[number];

/** A running workflow that an older Slipway version started. This version cannot replay its history. */
export type OlderWorkflow = { readonly workflowId: string; readonly runId: string; readonly type: string };
export type OlderWorkflows = ReturnType<typeof createOlderWorkflows>;

/**
 * Task queue and search attributes for restarting older workflows on this Slipway version. The worker passes them in, because activities
 * must not import workflows.
 */
export type TakeOverStart = {
  readonly isOlder: (taskQueue: string) => boolean;
  readonly taskQueue: string;
  readonly searchAttributes: (workflowId: string) => SearchAttributePair[];
};

/** Name of the activity whose input, `[{ state, journal }]`, contains a cluster's whole state in every released Slipway version. */
const recordingActivity = 'recordCluster';

const reason = 'a newer Slipway has taken over';

/**
 * Schema of the fields that Slipway needs to take over an older version's cluster workflow. domain/recovery/upgrade-state.ts converts the
 * other fields to the current format.
 */
const stateSchema = z.looseObject({
  state: z.looseObject({
    schemaVersion: z.literal(1),
    identity: z.object({ installation: z.string(), name: z.string(), uid: z.string() }),
    desired: z.looseObject({ name: z.string() }),
    version: z.number(),
    machines: z.array(z.looseObject({ name: z.string() })),
    operations: z.array(z.looseObject({ id: z.string() })),
    steps: z.array(z.looseObject({ id: z.string() })),
  }),
});

/** Reads the histories of older workflows as data, without replaying them. */
export function createOlderWorkflows({ client, start }: { readonly client: Client; readonly start: TakeOverStart }) {
  const { namespace } = client.options;

  /** Yields the events of a workflow run, newest first. */
  async function* eventsBackwards({ workflowId, runId }: OlderWorkflow): AsyncGenerator<HistoryEvent> {
    let nextPageToken: Uint8Array | undefined;
    do {
      const page = await client.workflowService.getWorkflowExecutionHistoryReverse({
        namespace,
        execution: { workflowId, runId },
        maximumPageSize: 200,
        ...defined({ nextPageToken }),
      });
      yield* page.history?.events ?? [];
      nextPageToken = page.nextPageToken;
    } while (nextPageToken !== undefined && nextPageToken.length > 0);
  }

  const readInput = async ({ workflowId, runId }: OlderWorkflow): Promise<readonly unknown[]> => {
    const { history } = await client.workflowService.getWorkflowExecutionHistory({
      namespace,
      execution: { workflowId, runId },
      maximumPageSize: 1,
    });
    return decode(client, history?.events?.[0]?.workflowExecutionStartedEventAttributes?.input?.payloads);
  };

  return {
    async find(): Promise<readonly OlderWorkflow[]> {
      const found: OlderWorkflow[] = [];
      for await (const { workflowId, runId, type, taskQueue } of client.workflow.list({ query: "ExecutionStatus = 'Running'" })) {
        if (start.isOlder(taskQueue)) found.push({ workflowId, runId, type });
      }
      return found;
    },

    /** Returns the last recorded state of the cluster, or undefined if its workflow never accepted a manifest. */
    async readState(run: OlderWorkflow): Promise<ClusterState | undefined> {
      for await (const event of eventsBackwards(run)) {
        const payloads = recordedPayloads(event);
        if (payloads === undefined) continue;
        const [recorded] = await decode(client, payloads);
        const parsed = stateSchema.safeParse(recorded);
        if (parsed.success && isClusterState(parsed.data.state)) return parsed.data.state;
        // The cluster's first run started with only a name, so no state was recorded.
        if (event.workflowExecutionStartedEventAttributes) return undefined;
        throw new Error(
          `${run.workflowId}: its last recorded state has an unknown format. Nothing was changed. Start the Slipway version that created it.`,
        );
      }
      return undefined;
    },

    async end(workflowId: string): Promise<void> {
      await ifFound(client.workflow.getHandle(workflowId).terminate(reason));
    },

    /** Atomically replaces an older version's workflow run. The new run starts from `state` if given, else from the old run's input. */
    async beginAnew(run: OlderWorkflow, state?: ClusterState): Promise<void> {
      const args = state === undefined ? [...(await readInput(run))] : [{ name: state.identity.name, state }];
      await client.workflow.start(run.type, {
        workflowId: run.workflowId,
        taskQueue: start.taskQueue,
        args,
        workflowIdConflictPolicy: 'TERMINATE_EXISTING',
        workflowIdReusePolicy: 'ALLOW_DUPLICATE',
        typedSearchAttributes: start.searchAttributes(run.workflowId),
        staticSummary: `${run.workflowId.replaceAll('/', ' ')}, taken over from an older Slipway`,
      });
    },
  };
}

/**
 * Returns the payloads of a history event that may contain the cluster's state: the input of the workflow run, or of the activity that
 * records the cluster. Undefined for other events.
 */
function recordedPayloads({
  activityTaskScheduledEventAttributes: scheduled,
  workflowExecutionStartedEventAttributes: started,
}: HistoryEvent): readonly Payload[] | undefined {
  if (scheduled?.activityType?.name === recordingActivity) return scheduled.input?.payloads ?? [];
  return started ? (started.input?.payloads ?? []) : undefined;
}

async function decode(client: Client, payloads: readonly Payload[] | null | undefined): Promise<readonly unknown[]> {
  let decoded = [...(payloads ?? [])];
  for (const codec of client.options.loadedDataConverter.payloadCodecs.toReversed()) decoded = await codec.decode(decoded);
  return decoded.map((payload) => defaultPayloadConverter.fromPayload(payload));
}

/** True if a value from an older workflow's history is a cluster state. One field is enough, because a schema has checked the others. */
function isClusterState(state: object): state is ClusterState {
  return 'phase' in state;
}
