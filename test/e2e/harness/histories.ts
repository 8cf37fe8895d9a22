import type { Client } from '@temporalio/client';
import { historyToJSON } from '@temporalio/common/proto-utils';
import { z } from 'zod';
import { readersWorkflowId } from '../../../workflows/contracts/reads.ts';

/** Temporal list filter for all of Slipway's workflows, including the request workflows that Temporal's list hides by default. */
export const withRequests = 'TemporalNamespaceDivision IS NULL OR TemporalNamespaceDivision = "requests"';

export type WorkflowDump = {
  readonly workflowId: string;
  readonly runId: string;
  readonly type: string;
  readonly status: string;
  readonly memo: unknown;
  readonly searchAttributes: unknown;
  /** History in Protobuf's JSON format, with payloads in base64. */
  readonly history: HistoryJson;
};

const historyJson = z.object({ events: z.array(z.record(z.string(), z.unknown())).default([]) });

export type HistoryJson = z.output<typeof historyJson>;
export type HistoryEventJson = HistoryJson['events'][number];

/** Returns all workflows of the namespace with their histories, closed ones included, oldest first. */
export async function dumpHistories(client: Client, workflowIdPrefix = ''): Promise<readonly WorkflowDump[]> {
  const dumps: WorkflowDump[] = [];
  for await (const execution of client.workflow.list({ query: withRequests })) {
    const { workflowId, runId, type, status, memo, searchAttributes } = execution;
    if (!workflowId.startsWith(workflowIdPrefix)) continue;
    const history = await client.workflow.getHandle(workflowId, runId).fetchHistory();
    // Depending on the Temporal SDK's version, historyToJSON returns JSON text or an object.
    const json: unknown = historyToJSON(history);
    dumps.push({
      workflowId,
      runId,
      type,
      status: status.name,
      memo: memo ?? {},
      searchAttributes: searchAttributes ?? {},
      history: historyJson.parse(typeof json === 'string' ? JSON.parse(json) : json),
    });
  }
  return dumps.toReversed();
}

/** Returns a copy in which payloads are decoded from base64 to the text that a person would see. */
export function decodePayloads(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(decodePayloads);
  if (typeof value !== 'object' || value === null) return value;
  const isPayload = 'metadata' in value && 'data' in value && typeof value.data === 'string';
  return Object.fromEntries(
    Object.entries(value).map(([key, inner]) => {
      if (isPayload && key === 'data') return [key, Buffer.from(String(inner), 'base64').toString('utf8')];
      if (isPayload && key === 'metadata') return [key, decodeMetadata(inner)];
      return [key, decodePayloads(inner)];
    }),
  );
}

function decodeMetadata(metadata: unknown): unknown {
  if (typeof metadata !== 'object' || metadata === null) return metadata;
  return Object.fromEntries(
    Object.entries(metadata).map(([key, value]) => [
      key,
      typeof value === 'string' ? Buffer.from(value, 'base64').toString('utf8') : value,
    ]),
  );
}

/** Returns the types of all activities that were scheduled in these histories, sorted. */
export function activityTypes(dumps: readonly WorkflowDump[]): readonly string[] {
  const types = dumps.flatMap(({ history }) => history.events.flatMap(scheduledType));
  return [...new Set(types)].toSorted();
}

function scheduledType(event: HistoryEventJson): readonly string[] {
  const attributes = event['activityTaskScheduledEventAttributes'];
  if (typeof attributes !== 'object' || attributes === null || !('activityType' in attributes)) return [];
  const { activityType } = attributes;
  if (typeof activityType !== 'object' || activityType === null || !('name' in activityType)) return [];
  return [String(activityType.name)];
}

/** Queries each workflow, closed ones included, for the "current details" that Temporal's Web UI shows. No history contains them. */
export async function readCurrentDetails(client: Client): Promise<readonly unknown[]> {
  const details: unknown[] = [];
  for await (const { workflowId, runId } of client.workflow.list({ query: withRequests })) {
    details.push(await client.workflow.getHandle(workflowId, runId).query('__temporal_workflow_metadata'));
  }
  return details;
}

/** Returns the IDs of all open workflows. */
export async function listOpenWorkflows(client: Client): Promise<readonly string[]> {
  const open: string[] = [];
  for await (const { workflowId } of client.workflow.list({ query: `(${withRequests}) AND ExecutionStatus = "Running"` })) {
    // The workflow that answers read-only users runs as long as the installation exists.
    if (workflowId !== readersWorkflowId) open.push(workflowId);
  }
  return open.toSorted();
}
