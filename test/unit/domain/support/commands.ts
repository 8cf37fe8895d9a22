import { replace } from '../../../../domain/commands/replace.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import type { DesiredCluster } from '../../../../api/desired-cluster.ts';
import { apply, type ApplyRequest } from '../../../../domain/commands/apply.ts';
import { accepted, placement, now } from './clusters.ts';
import type { Decision } from '../../../../domain/commands/command.ts';
import type { Owner } from '../../../../domain/state/owner.ts';
import { scale } from '../../../../domain/commands/scale.ts';
import { restart } from '../../../../domain/commands/restart.ts';
import { pauseRollout } from '../../../../domain/commands/pause-rollout.ts';

export const actor = 'ada@laptop';

export function applying(
  state: ClusterState | undefined,
  desired: DesiredCluster,
  flags: Pick<ApplyRequest, 'force'> = {},
  at = now,
): Decision {
  return apply(state, { desired, placement, actor, onFailure: 'block', ...flags }, at);
}

export const scaling = (state: ClusterState, owner: Owner, replicas: number, at = now) => scale(state, { owner, replicas, actor }, at);
export const replacing = (state: ClusterState, machine: string, at = now) => replace(state, { machine, actor }, at);

// The following helpers return the cluster's state after a command, and throw if the command is refused.
export const scaled = (...request: Parameters<typeof scaling>) => accepted(scaling(...request));
export const replaced = (...request: Parameters<typeof replacing>) => accepted(replacing(...request));
export const restarted = (state: ClusterState, owner: Owner, at = now + 1) => accepted(restart(state, { owner, actor }, at));
export const rolloutPaused = (state: ClusterState, owner: Owner) => accepted(pauseRollout(state, { owner, paused: true, actor }, now));
