import type { ClusterState } from '../../domain/state/cluster-state.ts';
import type { Owner } from '../../domain/state/owner.ts';
import { summarizeCluster, type ClusterSummary } from '../../domain/status/summarize-cluster.ts';
import { readClusterSummary } from '../../workflows/contracts/cluster-summary.ts';
import { workflowTypes } from '../../workflows/contracts/contracts.ts';
import { clusterQuery, clusterWorkflowId } from '../../workflows/contracts/messages.ts';
import { ClusterUnreadableError, NotFoundError, onlyFor, CliError, WorkerTooSlowError } from '../errors.ts';
import { explainFailedQuery, noSingleCluster } from './cluster-failures.ts';
import { translateFailure } from './failures.ts';
import { type TemporalSession } from './session.ts';
import { queryAttempts, repeatQuery } from './repeat-query.ts';

/**
 * Fetches the state of a cluster from its workflow.
 * @throws NotFoundError if no such cluster is managed; ClusterUnreadableError if its workflow fails
 */
export async function fetchCluster(session: TemporalSession, name: string, attempts = queryAttempts): Promise<ClusterState> {
  const workflowId = clusterWorkflowId(name);
  const send = () => session.openClient.getHandle(workflowId).query(clusterQuery);
  return repeatQuery(session, { workflowId, send, attempts, explain: (error) => explainFailedQuery(session, name, error) });
}

/** Fetches the state of a cluster; undefined if no such cluster is managed. */
export async function findCluster(session: TemporalSession, name: string): Promise<ClusterState | undefined> {
  return fetchCluster(session, name).catch(onlyFor(NotFoundError, () => undefined));
}

/** Returns the sorted names of all managed clusters. Needs no worker, only Temporal. */
export async function listClusterNames(session: TemporalSession): Promise<readonly string[]> {
  return (await listEntries(session)).map(({ name }) => name);
}

/** A cluster in Temporal's workflow list. `summary` is undefined while the cluster is changing. */
type Entry = { readonly name: string; readonly summary: ClusterSummary | undefined };

async function listEntries(session: TemporalSession): Promise<readonly Entry[]> {
  const query = `WorkflowType='${workflowTypes.cluster}' AND ExecutionStatus='Running'`;
  const entries: Entry[] = [];
  try {
    for await (const { workflowId, memo } of session.client.list({ query })) {
      entries.push({ name: workflowId.slice(clusterWorkflowId('').length), summary: readClusterSummary(memo) });
    }
  } catch (error) {
    throw translateFailure(error, { session });
  }
  return entries.toSorted((a, b) => (a.name < b.name ? -1 : 1));
}

/** Returns all managed clusters sorted by name. Leaves out clusters that end during the query. */
export async function listClusters(session: TemporalSession): Promise<readonly ClusterSummary[]> {
  return findClusters(session);
}

/**
 * Returns the clusters for which `matches` is true, or all. Only busy clusters are queried; idle ones are read from Temporal's workflow list.
 * An unreadable or slow cluster causes a warning, or an error if no other cluster matches.
 */
export async function findClusters(
  session: TemporalSession,
  matches?: (summary: ClusterSummary) => boolean,
): Promise<readonly ClusterSummary[]> {
  const entries = await listEntries(session);
  const pick = (answers: readonly Answer[]) =>
    answers.flatMap((answer) => (answer === undefined || answer instanceof CliError || matches?.(answer) === false ? [] : [answer]));
  const early = await Promise.all(entries.map(async ({ name, summary }) => summary ?? askForSummary(session, name, 1)));
  // A search that has found its cluster waits no longer for the others.
  const isFound = matches !== undefined && pick(early).length > 0;
  const answers = await Promise.all(
    entries.map(async ({ name }, index) =>
      early[index] instanceof WorkerTooSlowError && !isFound ? askForSummary(session, name, queryAttempts - 1) : early[index],
    ),
  );
  const unread = answers.filter((answer) => answer instanceof CliError);
  const [found, [first]] = [pick(answers), unread];
  if (found.length === 0 && first !== undefined) throw first;
  for (const [index, answer] of answers.entries()) {
    if (answer instanceof WorkerTooSlowError) {
      session.reporter.warning(`cluster ${entries[index]?.name} did not answer in time, and is left out`);
    } else if (answer instanceof CliError) session.reporter.warning(answer.facts.what);
  }
  return found;
}

type Answer = ClusterSummary | CliError | undefined;

async function askForSummary(session: TemporalSession, name: string, attempts: number): Promise<Answer> {
  return fetchCluster(session, name, attempts).then(summarizeCluster, (error: unknown) => {
    if (error instanceof ClusterUnreadableError || error instanceof WorkerTooSlowError) return error;
    if (error instanceof NotFoundError) return undefined;
    throw error;
  });
}

/**
 * Returns the name of the cluster that has this KubeadmControlPlane or MachineDeployment.
 * @throws NotFoundError; UsageError if the name exists in several clusters
 */
export async function findOwnerCluster(session: TemporalSession, owner: Owner, cluster: string | undefined): Promise<string> {
  if (cluster !== undefined) return cluster;
  const found = (await findClusters(session, (summary) => hasOwner(summary, owner))).map((summary) => summary.cluster.name);
  const [only, ...others] = found;
  if (only === undefined || others.length > 0) throw noSingleCluster(owner, found);
  return only;
}

function hasOwner({ cluster }: ClusterSummary, { role, name }: Owner): boolean {
  return role === 'control-plane'
    ? cluster.controlPlane.name === name
    : cluster.machineDeployments.some((deployment) => deployment.name === name);
}
