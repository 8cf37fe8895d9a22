import { defined } from '../../api/defined.ts';
import { pauseOf } from '../state/pause-cluster.ts';
import { recordRolloutControl, noSuchOwner, accept, operationFor, refuse, type Caller, type Decision } from './command.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { describeOwner, findDesired, type Owner } from '../state/owner.ts';
import { goOn } from './go-on.ts';

export type PauseRolloutRequest = Caller & { readonly owner: Owner; readonly paused: boolean };

/** Pauses or resumes the rollout of one owner. */
export function pauseRollout(state: ClusterState, request: PauseRolloutRequest, now: number): Decision {
  const { owner, paused } = request;
  if (findDesired(state.desired, owner) === undefined) return refuse('NotFound', noSuchOwner(state, owner));
  const rollout = `the rollout of ${describeOwner(owner)}`;
  const pause = pauseOf(state, owner);
  const reasons = [pause === undefined ? `${rollout} is not paused` : `${rollout} was paused by ${pause.actor}`];
  if (pause === undefined && !paused) return refuse('Conflict', ...reasons);
  if (pause !== undefined && paused) return accept(state, 'unchanged', { reasons, message: `${rollout} is paused already` });
  const said = withRolloutPause(state, request, now);
  if (paused) {
    const message = `${rollout} is paused: none of its Machines is replaced; remediation and scaling continue`;
    return accept(said, 'started', { reasons, message });
  }
  const message = `${rollout} is resumed`;
  return accept(goOn(said, operationFor(request, [message], now)), 'resumed', { reasons, message });
}

/**
 * Records the pause of a rollout, or its end. Running steps continue, but no more Machines of the owner are replaced.
 * Remediations and scaling continue.
 */
export function withRolloutPause(state: ClusterState, { owner, paused, actor, reason }: PauseRolloutRequest, now: number): ClusterState {
  const said = { actor, at: now, ...defined({ reason }) };
  const others = (state.rollouts?.paused ?? []).filter((pause) => pause.owner !== owner.name || pause.role !== owner.role);
  return recordRolloutControl(state, {
    change: { paused: paused ? [...others, { owner: owner.name, role: owner.role, ...said }] : others },
    saying: { ...said, subject: describeOwner(owner), action: paused ? 'rollout pause' : 'rollout resume' },
  });
}
