import { ScheduleNotFoundError, WorkflowFailedError, WorkflowNotFoundError, type Client, type WorkflowClient } from '@temporalio/client';
import { optionalTsToMs } from '@temporalio/common';
import { withoutEmpty } from '../../api/generate/without-empty.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { reportIn, type StepReport } from '../../domain/state/step.ts';
import type { ClusterSummary } from '../../domain/status/summarize-cluster.ts';

/** Returns the result of a call about a workflow or a schedule, or undefined if Temporal does not have it. */
export async function ifFound<T>(call: Promise<T>): Promise<T | undefined> {
  try {
    return await call;
  } catch (error) {
    if (error instanceof WorkflowNotFoundError || error instanceof ScheduleNotFoundError) return undefined;
    throw error;
  }
}

/** True if a workflow is running; false if it has ended or is unknown to Temporal. `runId` defaults to the latest run. */
export async function isRunning(client: WorkflowClient, workflowId: string, runId?: string): Promise<boolean> {
  return (await ifFound(client.getHandle(workflowId, runId).describe()))?.status.name === 'RUNNING';
}

/** Returns when a workflow was started, and the subject of the token that started it. Temporal records that with `frontend.enablePrincipalPropagation`. */
export async function findStarter(
  { workflowService, options: { namespace } }: Client,
  execution: { workflowId: string; runId: string },
): Promise<{ readonly at: number; readonly user?: string }> {
  const { history } = await workflowService.getWorkflowExecutionHistory({ namespace, execution, maximumPageSize: 1 });
  const { eventTime, principal } = history?.events?.[0] ?? {};
  return { at: optionalTsToMs(eventTime) ?? Date.now(), ...withoutEmpty({ user: principal?.name ?? '' }) };
}

export type ClusterLookup = {
  /** Asks a cluster's workflow for its state. Returns undefined if no workflow manages a cluster of this name. */
  readonly find: (name: string) => Promise<ClusterState | undefined>;
};

export function createClusterLookup(
  client: WorkflowClient,
  ids: { readonly workflowId: (name: string) => string; readonly query: string },
): ClusterLookup {
  return {
    async find(name) {
      const id = ids.workflowId(name);
      // Temporal also answers queries for workflows that have ended, so this checks the status first.
      return (await isRunning(client, id)) ? ifFound(client.getHandle(id).query<ClusterState>(ids.query)) : undefined;
    },
  };
}

/** What Temporal knows about a cluster in which no step runs, without asking its workflow. */
export type RestingCluster = { readonly summary: ClusterSummary; readonly isHealthy: boolean };

export type StepLookup = ReturnType<typeof createStepLookup>;

function reportOrThrow(error: unknown): StepReport | undefined {
  if (error instanceof WorkflowFailedError) return reportIn(error);
  throw error;
}

/** Asks Temporal how a step's workflow ended, in case its report did not reach the cluster workflow. */
export function createStepLookup(client: WorkflowClient) {
  return {
    /** Returns undefined while the step runs. A step that Temporal does not know counts as cancelled. */
    async find({ stepId, generation }: Pick<StepReport, 'stepId' | 'generation'>): Promise<StepReport | undefined> {
      const handle = client.getHandle<() => Promise<StepReport>>(stepId);
      const status = (await ifFound(handle.describe()))?.status.name;
      if (status === 'RUNNING') return undefined;
      const report = status === 'COMPLETED' || status === 'FAILED' ? await ifFound(handle.result().catch(reportOrThrow)) : undefined;
      // If Temporal only has the result of an earlier run of this step, the requested run never started and counts as cancelled.
      return report?.generation === generation ? report : { stepId, generation, outcome: { kind: 'cancelled' }, phases: [] };
    },
  };
}
