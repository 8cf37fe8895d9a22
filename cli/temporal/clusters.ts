import { WorkflowNotFoundError } from '@temporalio/client';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { describeOwner, type Owner } from '../../domain/state/owner.ts';
import { summarizeCluster, type ClusterSummary } from '../../domain/status/summarize-cluster.ts';
import { readClusterSummary } from '../../workflows/contracts/cluster-summary.ts';
import { workflowTypes } from '../../workflows/contracts/contracts.ts';
import { clusterQuery, clusterWorkflowId } from '../../workflows/contracts/messages.ts';
import {
  CliError,
  ClusterUnreadableError,
  messageOf,
  NotFoundError,
  NoWorkerError,
  onlyFor,
  UsageError,
  type ErrorFacts,
} from '../errors.ts';
import { writeWarning } from '../terminal.ts';
import { translateFailure } from './failures.ts';
import { withDeadline, type TemporalSession } from './session.ts';
import { isStuck, stuckCluster, waysOut } from './stuck.ts';

/**
 * Fetches the state of a cluster from its workflow.
 * @throws NotFoundError if no such cluster is managed; ClusterUnreadableError if its workflow fails
 */
export async function fetchCluster(session: TemporalSession, name: string): Promise<ClusterState> {
  const notFound = noSuchCluster(session, name);
  try {
    return await withDeadline(session, () => session.openClient.getHandle(clusterWorkflowId(name)).query(clusterQuery));
  } catch (error) {
    const translated = translateFailure(error, { session, notFound });
    if (!(translated instanceof CliError)) throw unreadable(name, translated);
    // A query also times out if the cluster's workflow fails every task, so a timeout does not prove that no worker runs.
    if (translated instanceof NoWorkerError && (await isStuck(session, name))) throw stuckCluster(name, error);
    throw translated;
  }
}

/** Fetches the state of a cluster; undefined if no such cluster is managed. */
export async function findCluster(session: TemporalSession, name: string): Promise<ClusterState | undefined> {
  return fetchCluster(session, name).catch(onlyFor(NotFoundError, () => undefined));
}

function unreadable(name: string, error: unknown): ClusterUnreadableError {
  return new ClusterUnreadableError({
    what: `the workflow of cluster "${name}" cannot be read: ${messageOf(error)}`,
    where: `workflow ${clusterWorkflowId(name)}`,
    unchanged: 'nothing was changed; other clusters are not affected',
    next: ["slipway status   (with -o yaml, shows the path of the worker's log)", ...waysOut(name)],
    cause: error,
  });
}

export function noSuchCluster(session: TemporalSession, name: string): ErrorFacts {
  return {
    what: `there is no cluster "${name}"`,
    where: `Temporal at ${session.target.address}, namespace ${session.target.namespace}`,
    next: ['slipway get clusters', `if it exists and Temporal's database was lost: slipway adopt cluster/${name}`],
  };
}

/** Returns the sorted names of all managed clusters. Needs no worker, only Temporal. */
export async function listClusterNames(session: TemporalSession): Promise<readonly string[]> {
  return (await listEntries(session)).map(({ name }) => name);
}

type Entry = {
  readonly name: string;
  /** The cluster's summary from Temporal's workflow list; undefined while the cluster is changing. */
  readonly summary: ClusterSummary | undefined;
};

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
  return findClusters(session, () => true);
}

/**
 * Returns the clusters for which `matches` is true. Takes the summaries of idle clusters from Temporal's workflow list, and queries only
 * busy ones. Prints a message for an unreadable cluster, and throws its error only if no other cluster matches.
 */
export async function findClusters(
  session: TemporalSession,
  matches: (summary: ClusterSummary) => boolean,
): Promise<readonly ClusterSummary[]> {
  const entries = await listEntries(session);
  const answers = await Promise.all(entries.map(async ({ name, summary }) => summary ?? askForSummary(session, name)));
  const unread = answers.filter((answer) => answer instanceof ClusterUnreadableError);
  const found = answers.flatMap((answer) =>
    answer === undefined || answer instanceof ClusterUnreadableError || !matches(answer) ? [] : [answer],
  );
  const [first] = unread;
  if (found.length === 0 && first !== undefined) throw first;
  for (const { facts } of unread) writeWarning(facts.what);
  return found;
}

async function askForSummary(session: TemporalSession, name: string): Promise<ClusterSummary | ClusterUnreadableError | undefined> {
  return findCluster(session, name).then(
    (state) => state && summarizeCluster(state),
    onlyFor(ClusterUnreadableError, (error) => error),
  );
}

/**
 * Returns the cluster of a Machine.
 * @throws NotFoundError
 */
export async function findMachineCluster(
  session: TemporalSession,
  request: { readonly machine: string; readonly cluster: string | undefined },
): Promise<ClusterState> {
  const { machine } = request;
  const cluster =
    request.cluster ?? (await findClusters(session, ({ machines }) => machines.some(({ name }) => name === machine)))[0]?.cluster.name;
  const state = cluster === undefined ? undefined : await fetchCluster(session, cluster);
  if (state?.machines.some(({ name }) => name === machine) === true) return state;
  throw new NotFoundError({
    what: `there is no Machine "${machine}"${request.cluster === undefined ? '' : ` in cluster "${request.cluster}"`}`,
    next: [`slipway get machines${request.cluster === undefined ? '' : ` --cluster ${request.cluster}`}`],
  });
}

/**
 * Returns the name of the cluster in the ID of an operation, such as "demo-create-1".
 * @throws UsageError
 */
export function clusterOfOperation(operationId: string): string {
  const name = /^(.+)-[a-z]+-\d+$/.exec(operationId)?.[1];
  if (name !== undefined) return name;
  throw new UsageError({
    what: `"${operationId}" is not an operation ID, such as demo-create-1`,
    next: ['slipway get operations', `slipway get operations --cluster ${operationId}   (if that is a cluster's name)`],
  });
}

/**
 * Returns the name of the cluster that has this KubeadmControlPlane or MachineDeployment.
 * @throws NotFoundError; UsageError if several clusters have such an owner
 */
export async function findOwnerCluster(session: TemporalSession, owner: Owner, cluster: string | undefined): Promise<string> {
  if (cluster !== undefined) return cluster;
  const found = (await findClusters(session, (summary) => hasOwner(summary, owner))).map((summary) => summary.cluster.name);
  const [only, ...others] = found;
  if (only === undefined) {
    throw new NotFoundError({ what: `no cluster has a ${describeOwner(owner)}`, next: ['slipway get clusters -o yaml'] });
  }
  if (others.length === 0) return only;
  throw new UsageError({
    what: `clusters ${found.join(', ')} each have a ${describeOwner(owner)}`,
    unchanged: 'nothing was changed',
    next: ['choose one with --cluster NAME'],
  });
}

function hasOwner({ cluster }: ClusterSummary, { role, name }: Owner): boolean {
  return role === 'control-plane'
    ? cluster.controlPlane.name === name
    : cluster.machineDeployments.some((deployment) => deployment.name === name);
}

/** Returns whether a cluster of that name is managed. Needs no worker, only Temporal. */
export async function isManaged(session: TemporalSession, name: string): Promise<boolean> {
  try {
    const { status } = await withDeadline(session, () => session.client.getHandle(clusterWorkflowId(name)).describe());
    return status.name === 'RUNNING';
  } catch (error) {
    if (error instanceof WorkflowNotFoundError) return false;
    throw translateFailure(error, { session });
  }
}
