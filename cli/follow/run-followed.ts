import { mayBeCancelled } from '../../domain/state/operation.ts';
import { isMajorityLost } from '../../domain/status/lost-next.ts';
import { observeBackups } from '../backup/observe-backups.ts';
import { untilDetached } from '../signals.ts';
import { hasWorker } from '../../client/temporal/run-workflow.ts';
import type { TemporalSession } from '../../client/temporal/session.ts';
import { concludeFollowed } from './conclude.ts';
import { followOperation } from './follow-operation.ts';
import { fetchProgress, focusProgress } from '../../client/follow/progress.ts';
import { createProgressView } from './views.ts';
import { readEnd } from '../../client/follow/read-end.ts';
import { awaitEnd } from '../../client/follow/await-end.ts';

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
      pause: (ms) => awaitEnd(session, { cluster, operationId }, { ms, signal }),
      readEnd: (last) => readEnd(session, cluster, last),
    }).finally(() => view.end()),
  );
  concludeFollowed(followed, target);
}
