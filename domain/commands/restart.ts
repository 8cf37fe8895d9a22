import { compareDesired, describeChange } from '../../api/compare/compare-desired.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { describeDateTime } from '../../api/validation/dates.ts';
import { whyIrreplaceable } from '../network/only-address.ts';
import { pauseReasons } from '../state/pause-cluster.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { isSameOwner, mapOwners, describeOwner, findDesired, type Owner } from '../state/owner.ts';
import { mayRoll } from './check-rollout.ts';
import { noSuchOwner, accept, operationFor, refuse, type Caller, type Decision } from './command.ts';
import { describeTimeLeft } from '../state/time-left.ts';
import { keepAgreed, setFields } from './change-cluster.ts';

export type RestartRequest = Caller & { readonly owner: Owner };

/**
 * Replaces all existing Machines of a control plane or MachineDeployment without changing their template (Cluster API's rollout.after).
 * Like clusterctl, refuses if the rollout is paused or the manifest has a rollout.after in the future.
 */
export function restart(state: ClusterState, request: RestartRequest, now: number): Decision {
  const { owner } = request;
  const conflict = mayRoll(state, [owner]);
  if (conflict !== undefined) return conflict;
  const wanted = findDesired(state.desired, owner);
  if (wanted === undefined) return refuse('NotFound', noSuchOwner(state, owner));
  const fixed = whyIrreplaceable(state.desired, owner);
  if (fixed !== undefined) return refuse('Conflict', fixed);
  const name = describeOwner(owner);
  const paused = pauseReasons(state, owner);
  if (paused.length > 0) return refuse('Conflict', `${name}: ${paused.join('; ')}. To resume: slipway rollout resume ${name}`);
  const { after } = wanted.rollout ?? {};
  if (after !== undefined && after > now) {
    return refuse(
      'Conflict',
      `the manifest already schedules a rollout of ${name} ${describeTimeLeft(after, now)} (${describeDateTime(after)}): remove spec.rollout.after from it first`,
    );
  }
  const desired = withAfter(state.desired, owner, now);
  const changes = compareDesired(state.desired, desired);
  const reasons = changes.map(describeChange);
  const setting = { verb: 'restart', desired, fields: changes.map(({ field }) => field) } as const;
  return accept(setFields(keepAgreed(state), setting, operationFor(request, reasons, now)), 'started', { reasons });
}

function withAfter(desired: DesiredCluster, owner: Owner, after: number): DesiredCluster {
  return mapOwners(desired, (wanted, each) => (isSameOwner(each, owner) ? { ...wanted, rollout: { ...wanted.rollout, after } } : wanted));
}
