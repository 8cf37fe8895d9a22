import { defined } from '../../api/defined.ts';
import { recordRolloutControl, accept, type Caller, type Decision, refuse } from './command.ts';
import type { ClusterState } from '../state/cluster-state.ts';

export type PauseRequest = Caller & { readonly paused: boolean };

/** Pauses or resumes a cluster. While it is paused it starts nothing new; running steps continue to their end. */
export function pause(state: ClusterState, { paused: isWanted, actor, reason }: PauseRequest, now: number): Decision {
  const { paused: before, ...rest } = state;
  const cluster = `cluster ${state.identity.name}`;
  const reasons = [before === undefined ? `${cluster} is not paused` : `${cluster} was paused by ${before.actor}`];
  if (before === undefined && !isWanted) return refuse('Conflict', ...reasons);
  if (before !== undefined && isWanted) return accept(state, 'unchanged', { reasons, message: `${cluster} is paused already` });
  const said = { actor, at: now, ...defined({ reason }) };
  const changed = isWanted ? { ...rest, paused: said } : rest;
  const saying = { ...said, subject: `cluster/${state.identity.name}`, action: isWanted ? 'pause' : 'resume' };
  return accept(recordRolloutControl(changed, { saying }), isWanted ? 'started' : 'resumed', {
    reasons,
    message: isWanted ? `${cluster} is paused: nothing new is started` : `${cluster} is resumed`,
  });
}
