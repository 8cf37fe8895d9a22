import { ActivityFailure, proxyActivities } from '@temporalio/workflow';
import { beginRemediations } from '../../domain/commands/remediate.ts';
import { hasBegunAction, recordWatched } from '../../domain/remediation/unwatched.ts';
import { chore } from '../contracts/activity-options.ts';
import type { ClusterInbox } from './cluster-inbox.ts';
import type { createUptimeActivities } from '../../activities/watch/uptime-activities.ts';

const { findWatchedTime } = proxyActivities<ReturnType<typeof createUptimeActivities>>({ ...chore, summary: 'look for gaps in watching' });

/** Starts the remediations that are due. Before it restarts or replaces a Machine, `lookForGap` may start their delays anew. */
export async function remediateWatched(inbox: ClusterInbox): Promise<void> {
  const before = inbox.current();
  const after = beginRemediations(before, Date.now());
  if (!hasBegunAction(before, after)) return inbox.update(() => after);
  await lookForGap(inbox);
  inbox.update((state) => beginRemediations(state, Date.now()));
}

/**
 * Asks the cluster's worker whether it has been watching, because this workflow's timers also run while the worker is stopped or asleep.
 * @returns true if the state's `watchedSince` has moved
 */
export async function lookForGap(inbox: ClusterInbox): Promise<boolean> {
  const { identity: cluster, allocation, watchedSince } = inbox.current();
  if (allocation === undefined) return false;
  const watched = await findWatchedTime({ cluster, allocation }).catch((error: unknown) => {
    if (!(error instanceof ActivityFailure)) throw error;
    return undefined;
  });
  inbox.update((state) => recordWatched(state, watched, Date.now()));
  return inbox.current().watchedSince !== watchedSince;
}
