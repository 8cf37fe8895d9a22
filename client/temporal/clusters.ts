import type { ClusterState } from '../../domain/state/cluster-state.ts';
import type { Owner } from '../../domain/state/owner.ts';
import { summarizeCluster, type ClusterSummary } from '../../domain/status/summarize-cluster.ts';
import { readClusterSummary, readClusterView } from '../../workflows/contracts/cluster-summary.ts';
import { workflowTypes } from '../../workflows/contracts/contracts.ts';
import { clusterQuery, clusterWorkflowId } from '../../workflows/contracts/messages.ts';
import { ClusterUnreadableError, NotFoundError, onlyFor, CliError, WorkerTooSlowError } from '../errors.ts';
import { explainFailedQuery, noSingleCluster } from './cluster-failures.ts';
import { translateFailure } from './failures.ts';
import { type TemporalSession } from './session.ts';
import { queryAttempts, repeatQuery } from './repeat-query.ts';
import { viewCluster, type ClusterView } from '../../domain/status/cluster-view.ts';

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

/** A cluster in Temporal's workflow list. */
type Entry = { readonly name: string; readonly memo: Readonly<Record<string, unknown>> | undefined };

async function listEntries(session: TemporalSession): Promise<readonly Entry[]> {
  const query = `WorkflowType='${workflowTypes.cluster}' AND ExecutionStatus='Running'`;
  const entries: Entry[] = [];
  try {
    for await (const { workflowId, memo } of session.client.list({ query })) {
      entries.push({ name: workflowId.slice(clusterWorkflowId('').length), memo });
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

/** Like `listClusters`, but without the Machines, so that a large idle cluster needs no worker either. */
export function listClusterViews(session: TemporalSession): Promise<readonly ClusterView[]> {
  return readClusters(session, { ofMemo: readClusterView, ofState: viewCluster });
}

/** Returns the clusters for which `matches` is true, or all. */
export function findClusters(session: TemporalSession, matches?: (summary: ClusterSummary) => boolean): Promise<readonly ClusterSummary[]> {
  return readClusters(session, { ofMemo: readClusterSummary, ofState: summarizeCluster }, matches);
}

type Viewer<View> = { readonly ofMemo: (memo: Entry['memo']) => View | undefined; readonly ofState: (state: ClusterState) => View };

/**
 * Only busy clusters are queried; idle ones are read from Temporal's workflow list. An unreadable or slow cluster causes a warning, or an
 * error if no other cluster matches.
 */
async function readClusters<View extends object>(
  session: TemporalSession,
  { ofMemo, ofState }: Viewer<View>,
  matches?: (view: View) => boolean,
): Promise<readonly View[]> {
  type Answer = View | CliError | undefined;
  const ask = (name: string, attempts: number): Promise<Answer> => fetchCluster(session, name, attempts).then(ofState, whyUnread);
  const entries = await listEntries(session);
  const pick = (answers: readonly Answer[]) =>
    answers.flatMap((answer) => (answer === undefined || answer instanceof CliError || matches?.(answer) === false ? [] : [answer]));
  const early = await Promise.all(entries.map(async ({ name, memo }) => ofMemo(memo) ?? ask(name, 1)));
  // A search that has found its cluster waits no longer for the others.
  const isFound = matches !== undefined && pick(early).length > 0;
  const answers = await Promise.all(
    entries.map(async ({ name }, index) =>
      early[index] instanceof WorkerTooSlowError && !isFound ? ask(name, queryAttempts - 1) : early[index],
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

/** Returns undefined for a cluster that has ended meanwhile. */
function whyUnread(error: unknown): CliError | undefined {
  if (error instanceof ClusterUnreadableError || error instanceof WorkerTooSlowError) return error;
  if (error instanceof NotFoundError) return undefined;
  throw error;
}

/**
 * Returns the name of the cluster that has this KubeadmControlPlane or MachineDeployment.
 * @throws NotFoundError; UsageError if the name exists in several clusters
 */
export async function findOwnerCluster(session: TemporalSession, owner: Owner, cluster: string | undefined): Promise<string> {
  if (cluster !== undefined) return cluster;
  const views = await readClusters(session, { ofMemo: readClusterView, ofState: viewCluster }, (view) => hasOwner(view, owner));
  const found = views.map(({ name }) => name);
  const [only, ...others] = found;
  if (only === undefined || others.length > 0) throw noSingleCluster(owner, found);
  return only;
}

function hasOwner(cluster: ClusterView, { role, name }: Owner): boolean {
  return role === 'control-plane'
    ? cluster.controlPlane.name === name
    : cluster.machineDeployments.some((deployment) => deployment.name === name);
}
