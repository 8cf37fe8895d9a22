import { mayBeCancelled } from '../../domain/state/operation.ts';
import { isMajorityLost } from '../../domain/status/lost-next.ts';
import type { ClusterWorkflowResult } from '../../workflows/contracts/contracts.ts';
import { clusterQuery, clusterWorkflowId } from '../../workflows/contracts/messages.ts';
import { observeBackups } from '../backup/observe-backups.ts';
import { untilDetached } from '../signals.ts';
import { translateFailure } from '../temporal/failures.ts';
import { hasWorker } from '../temporal/run-workflow.ts';
import { withDeadline, type TemporalSession } from '../temporal/session.ts';
import { concludeFollowed } from './conclude.ts';
import { followOperation, type Closed } from './follow-operation.ts';
import { fetchProgress, focusProgress, type Progress } from './progress.ts';
import { createProgressView } from './views.ts';

export type FollowTarget = { readonly cluster: string; readonly operationId: string; readonly timeoutMs?: number | undefined };

/**
 * Shows the progress of an operation until it ends or is Blocked, then how it ended and how long each phase took.
 * @throws DetachedError on Ctrl-C; OperationBlockedError, OperationFailedError or OperationCancelledError by how it
 * ended
 */
export async function runFollowed(session: TemporalSession, target: FollowTarget): Promise<void> {
  const { cluster, operationId } = target;
  const detached = {
    what: `detached from ${operationId}`,
    unchanged: 'the operation continues in the background',
    next: [
      `slipway watch cluster ${cluster}   (follows it again)`,
      ...(mayBeCancelled(operationId) ? [`slipway cancel ${operationId}   (stops it)`] : []),
    ],
  };
  const view = createProgressView();
  const followed = await untilDetached(detached, (signal) =>
    followOperation({
      ...target,
      view,
      signal,
      look: async (before) => {
        const progress = focusProgress(await fetchProgress(session, cluster, before), operationId);
        if (!isMajorityLost(progress)) return progress;
        // The state of the backups is fetched once, because the advice after a loss of quorum depends on whether there is a backup.
        return { ...progress, backups: before?.backups ?? (await observeBackups(session, progress.state.identity)) };
      },
      hasWorker: () => hasWorker(session),
      readEnd: (last) => readEnd(session, cluster, last),
    }).finally(() => view.end()),
  );
  concludeFollowed(followed, target);
}

/**
 * Returns how the cluster's workflow ended, and its final state. Falls back to the last polled state if the closed workflow answers no
 * query.
 */
async function readEnd(session: TemporalSession, cluster: string, last: Progress | undefined): Promise<Closed> {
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
