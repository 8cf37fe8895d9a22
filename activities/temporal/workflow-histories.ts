import type { WorkflowClient } from '@temporalio/client';
import { historyToJSON } from '@temporalio/common/proto-utils';

/** A workflow run. `status` is Temporal's execution status, such as "RUNNING", "COMPLETED" or "FAILED". */
type WorkflowRun = { readonly workflowId: string; readonly runId: string; readonly type: string; readonly status: string };
export type WorkflowHistories = ReturnType<typeof createWorkflowHistories>;

/** Reads the histories of a cluster's workflows from Temporal. */
export function createWorkflowHistories(deps: {
  readonly client: WorkflowClient;
  readonly clusterWorkflowId: (cluster: string) => string;
  /** Name of the query that returns the state of a running cluster's workflow. */
  readonly clusterQuery: string;
}) {
  const { client } = deps;
  return {
    /** Lists the latest runs of a cluster's workflow and its steps, newest first. Omits workflows of read-only CLI requests (ADR 26). */
    async list(cluster: string, limit: number): Promise<readonly WorkflowRun[]> {
      const id = deps.clusterWorkflowId(cluster);
      const query = `WorkflowId = '${id}' OR WorkflowId STARTS_WITH '${id}/'`;
      const runs: WorkflowRun[] = [];
      for await (const { workflowId, runId, type, status } of client.list({ query })) {
        runs.push({ workflowId, runId, type, status: status.name });
        if (runs.length === limit) break;
      }
      return runs;
    },
    /** Returns the history in the JSON form that Temporal's tools write and replay. Secrets are not removed. */
    async fetch({ workflowId, runId }: WorkflowRun): Promise<unknown> {
      return JSON.parse(historyToJSON(await client.getHandle(workflowId, runId).fetchHistory()));
    },
    /** Queries the cluster's workflow for its state. @throws if there is no such workflow */
    askCluster: (cluster: string) => client.getHandle(deps.clusterWorkflowId(cluster)).query<unknown>(deps.clusterQuery),
  };
}
