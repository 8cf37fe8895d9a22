import type { WorkflowClient } from '@temporalio/client';
import { historyToJSON } from '@temporalio/common/proto-utils';
import type { WorkflowHistories, WorkflowRun } from '../seams/workflow-histories.ts';

/** Reads workflow histories from Temporal. Its list leaves out the CLI's requests that only read (ADR 26). */
export function createWorkflowHistories(deps: {
  readonly client: WorkflowClient;
  readonly clusterWorkflowId: (cluster: string) => string;
  /** Name of the query that returns the state of a running cluster's workflow. */
  readonly clusterQuery: string;
}): WorkflowHistories {
  const { client } = deps;
  return {
    async list(cluster, limit) {
      const id = deps.clusterWorkflowId(cluster);
      const query = `WorkflowId = '${id}' OR WorkflowId STARTS_WITH '${id}/'`;
      const runs: WorkflowRun[] = [];
      for await (const { workflowId, runId, type, status } of client.list({ query })) {
        runs.push({ workflowId, runId, type, status: status.name });
        if (runs.length === limit) break;
      }
      return runs;
    },
    async fetch({ workflowId, runId }) {
      const history: unknown = JSON.parse(historyToJSON(await client.getHandle(workflowId, runId).fetchHistory()));
      return history;
    },
    askCluster: (cluster) => client.getHandle(deps.clusterWorkflowId(cluster)).query<unknown>(deps.clusterQuery),
  };
}
