import type { RefusalType } from '../../domain/commands/command.ts';
import type { ClusterPlan } from '../../domain/plan/cluster-plan.ts';
import { describeOwner, type Owner } from '../../domain/state/owner.ts';
import { clusterWorkflowId } from '../../workflows/contracts/messages.ts';
import {
  ClusterUnreadableError,
  CliError,
  messageOf,
  NotFoundError,
  NoWorkerError,
  UsageError,
  type ErrorFacts,
  ConflictError,
  InvalidManifestError,
  NotSupportedError,
} from '../errors.ts';
import { translateFailure, whyUpdateFailed } from './failures.ts';
import { withDeadline, type TemporalSession } from './session.ts';

/** Returns the error for a cluster whose workflow did not answer a query. */
export async function explainFailedQuery(session: TemporalSession, cluster: string, error: unknown): Promise<CliError> {
  const translated = translateFailure(error, { session, notFound: noSuchCluster(session, cluster) });
  // A query also times out if the cluster's workflow fails every task, so a timeout does not prove that no worker runs.
  if (translated instanceof NoWorkerError && (await isStuck(session, cluster))) return stuckCluster(cluster, error);
  if (translated instanceof CliError) return translated;
  return new ClusterUnreadableError({
    what: `the workflow of cluster "${cluster}" cannot be read: ${messageOf(error)}`,
    where: `workflow ${clusterWorkflowId(cluster)}`,
    unchanged: 'nothing was changed; other clusters are not affected',
    next: ["slipway status   (with -o yaml, shows the path of the worker's log)", ...waysOut(cluster)],
    cause: error,
  });
}

/** Returns the error for a command that a cluster's workflow refused or did not answer. */
export async function explainFailedCommand(session: TemporalSession, cluster: string, error: unknown): Promise<unknown> {
  const isSilent = whyUpdateFailed(error) === 'silence';
  if (isSilent && (await isStuck(session, cluster))) return stuckCluster(cluster, error);
  return translateFailure(error, {
    session,
    where: `cluster ${cluster}`,
    unchanged: isSilent
      ? 'it is unknown whether the cluster has accepted the command; "slipway describe cluster" shows that'
      : 'the cluster is unchanged',
    next: [`slipway describe cluster ${cluster}`],
    notFound: noSuchCluster(session, cluster),
  });
}

/** Returns the error for a command that was refused during planning, listing all reasons. */
export function explainRefusedPlan({ cluster, refusal = 'Conflict', reasons }: ClusterPlan): CliError {
  return new errorOf[refusal]({
    what: reasons.join('\n'),
    where: `cluster ${cluster}`,
    unchanged: 'nothing was changed',
    // The cluster of an invalid manifest may not exist.
    next: refusal === 'Invalid' ? [] : [`slipway describe cluster ${cluster}`],
  });
}

const errorOf = {
  Conflict: ConflictError,
  ChangeNotSupported: NotSupportedError,
  NotFound: NotFoundError,
  Invalid: InvalidManifestError,
} as const satisfies Record<RefusalType, unknown>;

function noSuchCluster(session: TemporalSession, name: string): ErrorFacts {
  return {
    what: `there is no cluster "${name}"`,
    where: `Temporal at ${session.target.address}, namespace ${session.target.namespace}`,
    next: ['slipway get clusters', 'slipway status   (names stored clusters that have no workflow)'],
  };
}

/** Returns the error for a KubeadmControlPlane or MachineDeployment name that matches no cluster, or more than one. */
export function noSingleCluster(owner: Owner, clusters: readonly string[]): CliError {
  if (clusters.length === 0) {
    return new NotFoundError({ what: `no cluster has a ${describeOwner(owner)}`, next: ['slipway get clusters -o yaml'] });
  }
  return new UsageError({
    what: `clusters ${clusters.join(', ')} each have a ${describeOwner(owner)}`,
    unchanged: 'nothing was changed',
    next: ['choose one with --cluster NAME'],
  });
}

/** Number of attempts after which a workflow task counts as stuck. A crashed worker causes only one failed attempt. */
const STUCK_ATTEMPTS = 5;

/**
 * Returns whether a cluster's workflow task keeps failing, as it does when the worker's code cannot replay the history. Returns false if
 * the workflow has ended or Temporal does not answer.
 */
export async function isStuck(session: TemporalSession, cluster: string): Promise<boolean> {
  const described = await withDeadline(session, () => session.client.getHandle(clusterWorkflowId(cluster)).describe()).catch(
    () => undefined,
  );
  return described?.status.name === 'RUNNING' && (described.raw.pendingWorkflowTask?.attempt ?? 0) >= STUCK_ATTEMPTS;
}

/** Terminates a cluster's stuck workflow, so that a new one can start from the store. */
export async function terminateStuck(session: TemporalSession, cluster: string): Promise<void> {
  await withDeadline(session, () =>
    session.client.getHandle(clusterWorkflowId(cluster)).terminate('the workflow was stuck; the cluster is adopted again'),
  );
}

function stuckCluster(cluster: string, cause: unknown): ClusterUnreadableError {
  return new ClusterUnreadableError({
    what: `the workflow of cluster "${cluster}" is stuck: its history does not match the workers' code, or they are overloaded`,
    where: `workflow ${clusterWorkflowId(cluster)}`,
    unchanged: 'the cluster keeps running; other clusters are not affected',
    next: ["if the worker's host is overloaded: try again when it is not", ...waysOut(cluster)],
    cause,
  });
}

const waysOut = (cluster: string): readonly string[] => [
  "if you changed the worker's version: start the previous version again",
  `otherwise: slipway adopt cluster/${cluster}   (replaces that workflow with a new one from the store; touches no machine)`,
];
