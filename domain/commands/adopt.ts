import { defined } from '../../api/defined.ts';
import { stateOfRunningCluster, type RunningCluster } from '../adopt/adopt-running.ts';
import { withRolloutHeld } from '../recovery/adopt.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { accept, refuse, type Caller, type Decision, type Refusal } from './command.ts';

/** Replaces a state that the cluster has moved on from by what the cluster is now. The cluster is then paused. */
export function adopt(
  state: ClusterState,
  { running, actor, reason }: Caller & { readonly running: RunningCluster },
  now: number,
): Decision {
  const { name } = state.identity;
  if (state.movedOn === undefined) return refuse('Conflict', `Slipway already manages cluster ${name}; nothing was changed`);
  const counted = {
    ...running,
    version: Math.max(running.version, state.version),
    revision: Math.max(running.revision, state.revision),
  };
  const adopted = stateOfRunningCluster(counted, { actor, now, ...defined({ reason }) });
  const paused = { actor, at: now, reason: 'adopted after an older copy of its state was put back; apply its newest manifest first' };
  const kept = defined({ helmReleases: state.helmReleases });
  return accept(withRolloutHeld({ ...adopted, ...kept, paused }, now), 'changed', {
    reasons: running.changes,
    message: `cluster ${name} is adopted`,
  });
}

/** Refuses a command for a cluster that has moved on, because the command would be decided on an outdated state. */
export function refuseMovedOn(name: string, movedOn: NonNullable<ClusterState['movedOn']>): Refusal {
  return refuse(
    'Conflict',
    `Slipway has an older copy of the state of cluster ${name}: ${movedOn.reasons.join('; ')}. To take the cluster as it is: slipway adopt cluster/${name}`,
  );
}
