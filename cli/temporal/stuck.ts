import { clusterWorkflowId } from '../../workflows/contracts/messages.ts';
import { ClusterUnreadableError } from '../errors.ts';
import { withDeadline, type TemporalSession } from './session.ts';

/** Number of attempts after which a workflow task counts as stuck. A crashed worker causes only one failed attempt. */
const STUCK_ATTEMPTS = 5;

/**
 * Returns whether a cluster's workflow is stuck: workers fail each attempt, because their code does not fit its
 * history. Returns false if the workflow has ended or Temporal does not answer.
 */
export async function isStuck(session: TemporalSession, cluster: string): Promise<boolean> {
  const described = await withDeadline(session, () => session.client.getHandle(clusterWorkflowId(cluster)).describe()).catch(
    () => undefined,
  );
  return described?.status.name === 'RUNNING' && (described.raw.pendingWorkflowTask?.attempt ?? 0) >= STUCK_ATTEMPTS;
}

export function stuckCluster(cluster: string, cause: unknown): ClusterUnreadableError {
  return new ClusterUnreadableError({
    what: `the workflow of cluster "${cluster}" is stuck: its history does not match the workers' code`,
    where: `workflow ${clusterWorkflowId(cluster)}`,
    unchanged: 'the cluster keeps running; other clusters are not affected',
    next: waysOut(cluster),
    cause,
  });
}

export const waysOut = (cluster: string): readonly string[] => [
  "if you changed the worker's version: start the previous version again",
  `otherwise: slipway adopt cluster/${cluster}   (replaces that workflow with a new one from the store; touches no machine)`,
];
