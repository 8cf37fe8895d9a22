import { ActivityFailure, proxyActivities } from '@temporalio/workflow';
import { beginRemediations } from '../../domain/commands/remediate.ts';
import { hasBegunAction, recordWatched } from '../../domain/remediation/unwatched.ts';
import { chore } from '../contracts/activity-options.ts';
import type { ClusterInbox } from './cluster-inbox.ts';
import type { createUptimeActivities } from '../../activities/watch/uptime-activities.ts';

const { findWatchedTime } = proxyActivities<ReturnType<typeof createUptimeActivities>>({ ...chore, summary: 'look for gaps in watching' });

/**
 * Starts the remediations that are due. First asks the cluster's worker whether it has been watching, because this workflow's timers also
 * run while the worker is stopped or asleep.
 */
export async function remediateWatched(inbox: ClusterInbox): Promise<void> {
  const before = inbox.current();
  const { identity: cluster, allocation } = before;
  const after = beginRemediations(before, Date.now());
  if (allocation === undefined || !hasBegunAction(before, after)) return inbox.update(() => after);
  const watched = await findWatchedTime({ cluster, allocation }).catch((error: unknown) => {
    if (!(error instanceof ActivityFailure)) throw error;
    return undefined;
  });
  inbox.update((state) => beginRemediations(recordWatched(state, watched, Date.now()), Date.now()));
}
