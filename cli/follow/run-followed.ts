import type { ClusterWorkflowResult } from '../../workflows/contracts/contracts.ts';
import { clusterQuery, clusterWorkflowId } from '../../workflows/contracts/messages.ts';
import { observeBackups } from '../backup/observe-backups.ts';
import { DetachedError } from '../errors.ts';
import { exitCodeOf } from '../exit-codes.ts';
import { isMajorityLost } from '../../domain/status/lost-next.ts';
import { translateFailure } from '../temporal/failures.ts';
import { hasWorker } from '../temporal/run-workflow.ts';
import { withDeadline, type TemporalSession } from '../temporal/session.ts';
import { concludeFollowed } from './conclude.ts';
import { followOperation, type Followed, type Outcome } from './follow-operation.ts';
import { fetchProgress, focusProgress, type Progress } from './progress.ts';
import { createProgressView } from './views.ts';

export type FollowTarget = { readonly cluster: string; readonly operationId: string; readonly timeoutMs?: number };

/**
 * Shows the progress of an operation until it ends or is Blocked, then how it ended and how long each phase took.
 * @throws DetachedError on Ctrl-C; OperationBlockedError, OperationFailedError or OperationCancelledError by how it
 * ended
 */
export async function runFollowed(session: TemporalSession, target: FollowTarget): Promise<void> {
  const abort = new AbortController();
  const detach = (): void => {
    if (abort.signal.aborted) process.exit(exitCodeOf('detached'));
    abort.abort(detached(target));
  };
  // Uses `on` instead of `once`, because log-update ends the process on a signal that has no other listener.
  process.on('SIGINT', detach);
  process.on('SIGTERM', detach);
  const view = createProgressView();
  let followed: Followed;
  try {
    followed = await followOperation({
      ...target,
      view,
      signal: abort.signal,
      look: async (before) => {
        const progress = focusProgress(await fetchProgress(session, target.cluster, before), target.operationId);
        // The state of the backups is fetched once, because the advice after a loss of quorum depends on whether there is a backup.
        return isMajorityLost(progress)
          ? { ...progress, backups: before?.backups ?? (await observeBackups(session, progress.state.identity)) }
          : progress;
      },
      hasWorker: () => hasWorker(session),
      readEnd: (last) => readEnd(session, target.cluster, last),
    });
  } finally {
    view.end();
    process.off('SIGINT', detach);
    process.off('SIGTERM', detach);
  }
  concludeFollowed(followed, target);
}

/**
 * Returns how the cluster's workflow ended. An ended workflow still answers queries; if it does not, the last known
 * state is used.
 */
async function readEnd(
  session: TemporalSession,
  cluster: string,
  last: Progress | undefined,
): Promise<{ readonly outcome: Outcome; readonly last: Progress | undefined }> {
  const handle = session.client.getHandle<() => Promise<ClusterWorkflowResult>>(clusterWorkflowId(cluster));
  try {
    const { outcome } = await withDeadline(session, () => handle.result());
    const state = await withDeadline(session, () => handle.query(clusterQuery)).catch(() => undefined);
    const isSame = state !== undefined && state.identity.uid === (last?.state ?? state).identity.uid;
    return { outcome, last: isSame ? { state, steps: {}, at: Date.now() } : last };
  } catch (error) {
    throw translateFailure(error, { session, where: clusterWorkflowId(cluster) });
  }
}

function detached({ cluster, operationId }: FollowTarget): DetachedError {
  return new DetachedError({
    what: `detached from ${operationId}`,
    unchanged: 'the operation continues in the background',
    next: [`slipway watch cluster ${cluster}   (looks again)`, `slipway cancel ${operationId}   (stops it)`],
  });
}
