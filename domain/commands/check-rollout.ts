import { type DesiredChange, describeImpossible } from '../../api/compare/compare-desired.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { whyIrreplaceable } from '../network/only-address.ts';
import { noWayBackInPlace } from '../rollout/point-of-no-return.ts';
import { findObstacle } from '../rollout/upgrade-way.ts';
import { type ClusterState, isInitialized } from '../state/cluster-state.ts';
import { ownerOfControlPlane, type Owner } from '../state/owner.ts';
import { mayChange, touches, withDesired } from './change-cluster.ts';
import { checkStorage } from './check-storage.ts';
import { refuse, type Refusal } from './command.ts';
import { checkEncryption } from './settle-safeguards.ts';
import { checkNetworkCharts } from '../helm/keep-network.ts';
import { checkMove } from '../rollout/endpoint-move.ts';
import { checkRotations } from '../rollout/rotate-keys.ts';
import { checkAccess } from '../kubeadm/argument-effects.ts';
import { checkPodEncryption } from '../hosts/pod-encryption.ts';

/** Refuses to replace Machines if the cluster is not created yet or is being deleted. */
export function mayRoll(state: ClusterState, owners: readonly Owner[]): Refusal | undefined {
  const cluster = `cluster ${state.identity.name}`;
  if (state.phase === 'Deleting') return refuse('Conflict', `${cluster} is being deleted`);
  const conflict = mayChange(state, owners);
  if (conflict !== undefined) return conflict;
  return state.phase === 'Provisioned' ? undefined : refuse('Conflict', `${cluster} is ${state.phase}: try again when it has been created`);
}

/** Refuses changes that can be made neither by replacing Machines nor by upgrading them in place. */
export function mayReach(state: ClusterState, changes: readonly DesiredChange[], desired: DesiredCluster): Refusal | undefined {
  const ofNetwork = checkNetworkCharts(state, desired);
  if (ofNetwork.length > 0) return refuse('ChangeNotSupported', ...ofNetwork);
  const impossible = changes.filter(({ effect }) => effect === 'immutable');
  if (impossible.length > 0) return refuse('ChangeNotSupported', ...impossible.map(describeImpossible));
  const against = noWayBackInPlace(state, desired);
  if (against.length > 0) return refuse('Conflict', ...against);
  const unsafe =
    checkEncryption(desired, state) ??
    checkPodEncryption(state, desired) ??
    checkStorage(state, desired) ??
    (isInitialized(state) ? checkAccess(state.desired, desired) : undefined) ??
    checkMove(state, desired) ??
    checkRotations(state, desired);
  if (unsafe !== undefined) return refuse('ChangeNotSupported', unsafe);
  const owner = ownerOfControlPlane(desired);
  const why = whyIrreplaceable(desired, owner);
  const fields = changes.filter((change) => change.effect === 'rollout' && touches(change, owner)).map(({ field }) => field);
  // kubeadm would write a controller manager that cannot sign with two authorities.
  if (fields.length > 0 && state.keys?.rotation !== undefined) {
    return refuse('Conflict', `${fields.join(', ')} cannot change while keys are rotated. Finish or abort the rotation first`);
  }
  if (why === undefined || fields.length === 0) return undefined;
  const obstacle = findObstacle(withDesired(state, desired), owner);
  return obstacle === undefined
    ? undefined
    : refuse('ChangeNotSupported', `${fields.join(', ')}: no change in place, because ${obstacle}; and ${why}`);
}
