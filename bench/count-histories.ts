import type { Client } from '@temporalio/client';
import { clusterWorkflowId } from '../workflows/contracts/messages.ts';

export type HistoryCount = {
  readonly workflows: number;
  readonly events: number;
  readonly workflowTasks: number;
  readonly activities: number;
  readonly signals: number;
  /** Size of all histories together, as Temporal counts it. */
  readonly bytes: number;
};

/** Counts the workflows, events, tasks, activities and signals of one cluster in the histories of all its workflows. */
export async function countHistories(client: Client, cluster: string): Promise<HistoryCount> {
  const entity = clusterWorkflowId(cluster);
  const total = { workflows: 0, events: 0, workflowTasks: 0, activities: 0, signals: 0, bytes: 0 };
  for await (const { workflowId, runId } of client.workflow.list({ query: `WorkflowId STARTS_WITH "${entity}"` })) {
    // Compares with a trailing slash, because the workflow ID "cluster/fleet-1" is also a prefix of "cluster/fleet-10".
    if (!`${workflowId}/`.startsWith(`${entity}/`)) continue;
    const handle = client.workflow.getHandle(workflowId, runId);
    const [{ historySize = 0 }, { events }] = await Promise.all([handle.describe(), handle.fetchHistory()]);
    total.workflows += 1;
    total.bytes += historySize;
    for (const event of events ?? []) {
      total.events += 1;
      if (event.workflowTaskCompletedEventAttributes != null) total.workflowTasks += 1;
      if (event.activityTaskScheduledEventAttributes != null) total.activities += 1;
      if (event.workflowExecutionSignaledEventAttributes != null) total.signals += 1;
    }
  }
  return total;
}

/**
 * Returns the length of the longest workflow history. Open workflows are queried one by one, because Temporal's workflow list shows an
 * outdated length for them.
 */
export async function largestHistory(client: Client): Promise<number> {
  let largest = 0;
  for await (const { workflowId, runId, historyLength, status } of client.workflow.list()) {
    const { historyLength: now } =
      status.name === 'RUNNING' ? await client.workflow.getHandle(workflowId, runId).describe() : { historyLength };
    largest = Math.max(largest, now);
  }
  return largest;
}
