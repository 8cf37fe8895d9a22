import type { ClusterState } from '../state/cluster-state.ts';
import { joinedControlPlanes, isStaying, type Machine, type MachinePhase, workersOf } from '../state/machine.ts';
import { operationKind } from '../state/operation-kinds.ts';
import type { Operation } from '../state/operation.ts';
import { controlPlaneRollout } from './control-plane-rollout.ts';
import { poolHeldUp, surgeWhileHeld } from './plan-pool.ts';
import { resolveAmounts } from '../state/resolve-amount.ts';
import { outdatedWorkers } from '../rollout/rollout-turn.ts';

/** A Machine in one of these phases without a running step has failed to join. */
const failed: readonly MachinePhase[] = ['Bootstrapping', 'Joined'];

/**
 * Returns the Machines that get no further steps because they will probably be removed: outdated Machines whose join has failed and, until
 * the Nodes have been read, any outdated or surplus Machine that may be removed next. Another attempt at such a join would fail again and
 * delay the removal.
 * @param isBlind true if the Nodes have not been read yet
 */
export function withheldMachines(
  state: ClusterState,
  operation: Pick<Operation, 'verb'>,
  { isBlind }: { readonly isBlind: boolean },
): ReadonlySet<string> {
  // A create holds back no Machines, because a new cluster has no outdated ones.
  if (operationKind(operation).heldRollout === 'none') return new Set();
  const { outdated } = controlPlaneRollout(state);
  const joined = joinedControlPlanes(state.machines);
  const isAnyAsked = !joined.every(isStaying);
  const controlPlanes = state.machines.filter(({ name, phase }) => {
    if (!outdated.has(name) || phase === 'Running') return false;
    // A joined Machine goes on if it is etcd's only voter, or if another voter is to be removed, which waits until this one is healthy.
    if (phase === 'Joined' && (isAnyAsked || joined.every((other) => other.name === name))) return false;
    return isBlind || failed.includes(phase);
  });
  const owners = new Set(state.machines.filter(({ role }) => role === 'worker').map(({ owner }) => owner));
  return new Set([...controlPlanes, ...[...owners].flatMap((owner) => withheldOf(state, owner, isBlind))].map(({ name }) => name));
}

function withheldOf(state: ClusterState, owner: string, isBlind: boolean): readonly Machine[] {
  const deployment = state.desired.machineDeployments.find(({ name }) => name === owner);
  const staying = workersOf(state.machines, owner).filter(isStaying);
  const { replicas = 0, rollout = {} } = deployment ?? {};
  const outdated = rollout.strategy === 'OnDelete' ? new Map<string, readonly string[]>() : outdatedWorkers(state, deployment);
  const isBehind = outdated.size > 0 && deployment !== undefined;
  const isRolling = isBehind && poolHeldUp(state, deployment) === undefined;
  const kept = isBehind ? surgeWhileHeld(state, deployment) : 0;
  const room = replicas + (isRolling ? resolveAmounts(replicas, rollout).maxSurge : kept);
  const mayGo = isBlind && (staying.length > room || isRolling);
  return staying.filter(({ name, phase }) => {
    if (phase === 'Running') return false;
    if (outdated.has(name) && failed.includes(phase)) return true;
    return mayGo && (staying.length > room || outdated.has(name));
  });
}
