import { longestGapMs } from '../state/watched-time.ts';
import { signalsOf } from '../signals/signals.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { lateStarts } from './late-starts.ts';

/** A worker's answer at the time `at`: it has watched without a gap since `since`. Both are epoch milliseconds. */
export type Watched = { readonly since: number; readonly at: number };

/**
 * Moves `watchedSince` to the end of the worker's last gap in watching, which restarts earlier delays of health signals and deadlines of
 * operations. If `watched` is missing or older than `longestGapMs`, the gap counts as lasting until `now`.
 */
export function recordWatched(state: ClusterState, watched: Watched | undefined, now: number): ClusterState {
  const since = watched === undefined || now - watched.at > longestGapMs ? now : watched.since;
  const isAffected =
    lateStarts(state).length > 0 ||
    signalsOf(state).some((signal) => (signal.heardAt ?? signal.since) < since) ||
    state.operations.some(({ phase, startedAt }) => phase === 'Running' && startedAt < since);
  return isAffected && since > (state.watchedSince ?? 0) ? { ...state, watchedSince: since } : state;
}

/** True if a remediation has begun a restart or a replacement between these two states. */
export function hasBegunAction(before: ClusterState, after: ClusterState): boolean {
  const known = new Set(before.remediations?.flatMap(({ tried }) => tried));
  return (after.remediations ?? []).some(({ tried }) => tried.some((action) => action.endedAt === undefined && !known.has(action)));
}
