import type { AutoscalerView } from '../../domain/autoscaler/explain/view.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { clusterWorkflowId } from '../../workflows/contracts/messages.ts';
import { runWorkflow, type InputOf } from '../temporal/run-workflow.ts';
import type { TemporalSession } from '../temporal/session.ts';
import { servingHost } from '../../domain/state/serving-host.ts';

/** The timeout for a question to the autoscaler is long, because the worker may first have to list all objects of a large cluster. */
const timeoutMs = 90_000;

export async function askAutoscaler(
  session: TemporalSession,
  state: ClusterState,
  request: Omit<InputOf<'simulateAutoscaling'>, 'host' | 'cluster'> = {},
): Promise<AutoscalerView> {
  const { identity: cluster } = state;
  const input = { host: servingHost(state), cluster, ...request };
  return runWorkflow(session, {
    type: 'simulateAutoscaling',
    idPrefix: `${clusterWorkflowId(cluster.name)}/simulate-autoscaling`,
    input,
    timeoutMs,
  });
}
