import type { ClusterState } from './cluster-state.ts';
import { condition, type Condition } from './conditions.ts';
import { hasRank } from './operation-kinds.ts';
import type { Operation } from './operation.ts';
import type { Owner } from './owner.ts';
import type { RolloutPause } from './rollout-control.ts';

type Pause = NonNullable<ClusterState['paused']>;

/** Describes a pause of a cluster or of one rollout, for example "paused by anna: the shop opens at nine". */
export function describePause({ actor, reason }: Pick<Pause, 'actor' | 'reason'>): string {
  return `paused by ${actor}${reason === undefined ? '' : `: ${reason}`}`;
}

/**
 * Returns Cluster API's condition Paused, or nothing if the cluster is not paused. It tells users why Slipway starts
 * nothing.
 */
export function pausedConditions({ identity, paused }: ClusterState): readonly Condition[] {
  if (paused === undefined) return [];
  const message = `${describePause(paused)}. To resume: slipway resume cluster ${identity.name}`;
  return [condition('Paused', 'True', { reason: 'Paused', message, since: paused.at })];
}

/**
 * Returns the cluster's pause if it applies to this operation. A recovery requested during the pause ignores it, because the user wants the
 * cluster back. A pause that begins after the recovery does apply.
 */
export function pauseThatHolds({ paused }: ClusterState, operation: Operation | undefined): Pause | undefined {
  return paused !== undefined && operation !== undefined && hasRank(operation, 'recovery') && paused.at <= operation.startedAt
    ? undefined
    : paused;
}

export function pauseOf({ rollouts }: Pick<ClusterState, 'rollouts'>, { role, name }: Owner): RolloutPause | undefined {
  return rollouts?.paused?.find((pause) => pause.owner === name && pause.role === role);
}

/**
 * Returns why no Machine of this owner is replaced now. Empty: its rollout is not paused. Remediations and scaling continue
 * during a pause.
 */
export function pauseReasons(state: ClusterState, owner: Owner): readonly string[] {
  const pause = pauseOf(state, owner);
  if (pause === undefined) return [];
  return [`its rollout is ${describePause(pause)}`];
}
