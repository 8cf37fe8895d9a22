import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { isStaying, workersOf, type Machine } from '../state/machine.ts';
import type { ObservedNode } from '../state/observation.ts';
import type { Wait } from '../state/wait.ts';
import type { PoolRemoval } from '../rollout/decide-worker-rollout.ts';
import { isAvailable } from '../scale/view-worker.ts';
import type { Owner } from '../state/owner.ts';
import { findHold } from '../holds/holds.ts';

/**
 * A change that shrinks some pools and grows others, as a rename does, replaces workers. So the shrinking pools hand over: each of their
 * workers stays until a new one is available.
 */

const poolIn = ({ machineDeployments }: DesiredCluster, name: string) => machineDeployments.find((pool) => pool.name === name);
const replicasIn = (desired: DesiredCluster, name: string): number => poolIn(desired, name)?.replicas ?? 0;

/** Returns the names of the pools that hand over once the cluster has this specification. A pool that is scaled down alone does not. */
export function findHandOvers(state: ClusterState, after: DesiredCluster): readonly string[] {
  const { desired: before } = state;
  const isGrowing = after.machineDeployments.some(({ name, replicas }) => replicas > replicasIn(before, name));
  const shrunk = isGrowing ? before.machineDeployments.filter(({ name, replicas }) => replicasIn(after, name) < replicas) : [];
  return [...new Set([...handOversLeft(state), ...shrunk.map(({ name }) => name)])];
}

/** Returns the pools that hand over and still have more workers than replicas. */
function handOversLeft({ rollouts, desired, machines }: ClusterState): readonly string[] {
  return (rollouts?.handOvers ?? []).filter((name) => workersOf(machines, name).filter(isStaying).length > replicasIn(desired, name));
}

/** Returns the pools that have left the manifest and still hand over. Like a rollout, they keep to windows and gates. */
export function replacedPools(state: ClusterState): readonly Owner[] {
  return handOversLeft(state)
    .filter((name) => poolIn(state.desired, name) === undefined)
    .map((name) => ({ role: 'worker', name }));
}

/** Limits the removals of a pool that hands over, so that the cluster keeps as many available workers as all its pools should have. */
export function limitHandOver(
  state: ClusterState,
  { pool, removals }: { readonly pool: string; readonly removals: readonly PoolRemoval[] },
  { value: nodes, at: seenAt }: { readonly value: readonly ObservedNode[]; readonly at: number },
): { readonly remove: readonly PoolRemoval[]; readonly waiting: readonly Wait[] } {
  const { desired, machines } = state;
  if (!handOversLeft(state).includes(pool)) return { remove: removals, waiting: [] };
  const byName = new Map(nodes.map((node) => [node.name, node]));
  const availableIn = (name: string): readonly Machine[] =>
    workersOf(machines, name).filter(
      (each) => isStaying(each) && isAvailable(each, byName.get(each.name), { pool: poolIn(desired, name), seenAt }),
    );
  const surplusOf = (name: string): number => availableIn(name).length - replicasIn(desired, name);
  const { spare, lacking } = countSpare(state, pool, surplusOf);
  const owner = { role: 'worker', name: pool } as const;
  const held =
    spare > 0 && poolIn(desired, pool) === undefined ? findHold(state, { purpose: 'rollout', owner, isPastCanary: true }) : undefined;
  const available = new Set(availableIn(pool).map(({ name }) => name));
  const kept = new Set(removals.filter(({ machine }) => available.has(machine)).slice(held === undefined ? Math.max(0, spare) : 0));
  const reasons = [`its workers stay until those of ${lacking.join(', ')} are available`];
  return {
    remove: removals
      .filter((removal) => !kept.has(removal))
      .map(({ machine }) => ({ machine, reasons: ['a worker of another MachineDeployment takes its place'] })),
    waiting: kept.size === 0 ? [] : [held ?? { subject: pool, role: 'worker', reasons, recheck: true }],
  };
}

/** Returns how many available workers a pool can give up now, and which other pools lack some. */
function countSpare(state: ClusterState, pool: string, surplusOf: (pool: string) => number) {
  const handOvers = handOversLeft(state);
  const lacking = state.desired.machineDeployments.map(({ name }) => name).filter((name) => name !== pool && surplusOf(name) < 0);
  // Pools hand over in their order, so the later ones stand in for missing workers first.
  const standIns = handOvers.slice(handOvers.indexOf(pool)).filter((name) => surplusOf(name) > 0);
  return { lacking, spare: lacking.length === 0 ? Infinity : [...standIns, ...lacking].reduce((sum, name) => sum + surplusOf(name), 0) };
}
