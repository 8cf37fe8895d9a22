import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { unknownObservation, type ClusterObservation } from '../../domain/state/observation.ts';
import type { Addon } from '../../domain/status/addons.ts';
import { clusterWorkflowId } from '../../workflows/contracts/messages.ts';
import type { ClusterAccessReference } from '../../workflows/contracts/request-contracts.ts';
import { CliError, onlyFor } from '../errors.ts';
import { runWorkflow } from '../temporal/run-workflow.ts';
import type { TemporalSession } from '../temporal/session.ts';

const OBSERVE_TIMEOUT_MS = 20_000;

type Also = { readonly components?: true; readonly data?: true; readonly volumes?: true; readonly addons?: readonly Addon[] };

/**
 * Returns the observed state of a cluster. If the worker cannot observe it, returns "Unknown" instead of throwing, so
 * that the caller can still show the rest.
 */
export async function observeCluster(
  session: TemporalSession,
  { identity, allocation }: ClusterState,
  also: Also = {},
): Promise<ClusterObservation> {
  if (allocation === undefined) return unknownObservation('the cluster has no network yet', Date.now());
  return fetchObservation(session, { cluster: { identity, allocation }, ...also }).catch(
    onlyFor(CliError, ({ message }) => unknownObservation(message, Date.now())),
  );
}

export async function fetchObservation(
  session: TemporalSession,
  input: Also & { readonly cluster: ClusterAccessReference },
  timeoutMs = OBSERVE_TIMEOUT_MS,
): Promise<ClusterObservation> {
  const idPrefix = `${clusterWorkflowId(input.cluster.identity.name)}/observe`;
  return runWorkflow(session, { type: 'observeCluster', idPrefix, input, timeoutMs });
}
