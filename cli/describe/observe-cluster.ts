import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { unknownObservation, type ClusterObservation } from '../../domain/state/observation.ts';
import { clusterWorkflowId } from '../../workflows/contracts/messages.ts';
import { CliError } from '../errors.ts';
import { runWorkflow } from '../temporal/run-workflow.ts';
import type { TemporalSession } from '../temporal/session.ts';

const OBSERVE_TIMEOUT_MS = 20_000;

/**
 * Returns the observed state of a cluster. If the worker cannot observe it, returns "Unknown" instead of throwing, so
 * that the caller can still show the rest.
 */
export async function observeCluster(session: TemporalSession, { identity, allocation }: ClusterState): Promise<ClusterObservation> {
  if (allocation === undefined) return unknownObservation('nothing has been allocated yet', Date.now());
  const input = { cluster: { identity, allocation } };
  try {
    return await runWorkflow(session, {
      type: 'observeCluster',
      idPrefix: `${clusterWorkflowId(identity.name)}/observe`,
      input,
      timeoutMs: OBSERVE_TIMEOUT_MS,
    });
  } catch (error) {
    if (error instanceof CliError) return unknownObservation(error.facts.what, Date.now());
    throw error;
  }
}
