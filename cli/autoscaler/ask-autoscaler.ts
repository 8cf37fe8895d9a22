import type { AutoscalerView } from '../../domain/autoscaler/explain/view.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { workflowTypes } from '../../workflows/contracts/contracts.ts';
import { clusterWorkflowId } from '../../workflows/contracts/messages.ts';
import type { SimulateAutoscalingInput } from '../../workflows/contracts/request-contracts.ts';
import { runWorkflow } from '../temporal/run-workflow.ts';
import type { TemporalSession } from '../temporal/session.ts';

/** Long, because the worker may first have to list all objects of a large cluster. */
const timeoutMs = 90_000;

export async function askAutoscaler(
  session: TemporalSession,
  { identity: cluster, host }: ClusterState,
  request: Omit<SimulateAutoscalingInput, 'host' | 'cluster'> = {},
): Promise<AutoscalerView> {
  const input: SimulateAutoscalingInput = { host, cluster, ...request };
  return runWorkflow<AutoscalerView>(session, {
    type: workflowTypes.simulateAutoscaling,
    idPrefix: `${clusterWorkflowId(cluster.name)}/simulate-autoscaling`,
    input,
    timeoutMs,
  });
}
