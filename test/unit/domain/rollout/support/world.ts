import type { DesiredCluster } from '../../../../../api/desired-cluster.ts';
import { startOperation } from '../../../../../domain/state/accept-command.ts';
import { newCluster } from '../../../../../domain/state/new-cluster.ts';
import { addMachines } from '../../../../../domain/state/update-state.ts';
import type { ClusterState } from '../../../../../domain/state/cluster-state.ts';
import { hasJoined, type Machine } from '../../../../../domain/state/machine.ts';
import { nameMissingMachines, replicasToName } from '../../../../../domain/plan/name-machines.ts';
import type { PlanFacts } from '../../../../../domain/holds/facts.ts';
import type { ObservedNode } from '../../../../../domain/state/observation.ts';
import type { PlannedSurge } from '../../../../../domain/state/plan-parts.ts';
import { templateWhileHeld } from '../../../../../domain/plan/control-plane-rollout.ts';
import { outdatedControlPlanes } from '../../../../../domain/rollout/rollout-turn.ts';
import { etcdOf } from '../../../../../domain/version/etcd-upgrade.ts';
import { healthyFacts } from '../../../../healthy-facts.ts';
import { countingUids, withOperations, placement, now } from '../../support/clusters.ts';
import { defined } from '../../../../../api/defined.ts';

/**
 * A simulated cluster for rollout tests: the workflow's state with its running steps, and which Nodes are Ready. Its clock advances only
 * when the test applies an event.
 */
export type World = {
  readonly state: ClusterState;
  /** Time in epoch milliseconds. */
  readonly now: number;
  /** Number of Machines ever created with each name prefix, for names like "cp-4" and "w-6". */
  readonly made: Readonly<Record<string, number>>;
  /** Simulated Nodes by Machine name. A Machine without an entry has no Node. */
  readonly nodes: Readonly<Record<string, { readonly ready: boolean; readonly since: number }>>;
  /** Images that yield Nodes which never become Ready. */
  readonly badImages: readonly string[];
  /** etcd version by Machine name, for Machines that do not run the etcd that their Kubernetes version ships. */
  readonly etcd?: Readonly<Record<string, string>>;
};

const hour = 3_600_000;

/**
 * Returns an idle simulated cluster whose Machines are all up to date. Machines with lower numbers are older.
 * @param etcd etcd version of all control planes; by default the one that their Kubernetes version ships
 */
export function worldOf(desired: DesiredCluster, etcd?: string): World {
  const created = startOperation(newCluster({ placement, desired, now }), { verb: 'create', actor: 'ada@laptop', onFailure: 'block', now });
  const empty: World = { state: { ...created, infrastructureReady: true, addonsReady: true }, now, made: {}, nodes: {}, badImages: [] };
  const { state, made } = nameMachines(empty);
  const machines = state.machines.map((machine, index) => ({ ...machine, phase: 'Running' as const, createdAt: now - hour + index }));
  const members =
    etcd === undefined ? [] : machines.filter(({ role }) => role === 'control-plane').map(({ name }) => [name, etcd] as const);
  const whole: ClusterState = { ...state, machines, phase: 'Provisioned' };
  return {
    ...empty,
    made,
    etcd: Object.fromEntries(members),
    nodes: Object.fromEntries(machines.map(({ name }) => [name, { ready: true, since: now - hour }])),
    now: now + hour,
    state: withOperations(whole, { phase: 'Succeeded', endedAt: now }),
  };
}

/** Creates the missing Machines as the workflow does, but with readable names instead of random ones. */
export function nameMachines(world: World, surge: readonly PlannedSurge[] = []): World {
  const { state } = world;
  const made: Record<string, number> = { ...world.made };
  const named = nameMissingMachines({
    desired: replicasToName(state, 'Running'),
    existing: state.machines,
    outdated: outdatedControlPlanes(state),
    held: templateWhileHeld(state),
    surge,
    newUid: countingUids(),
  }).map((machine): Machine => {
    const letter = letterOf(state.desired, machine.owner);
    const count = (made[letter] = (made[letter] ?? 0) + 1);
    const total = Object.values(made).reduce((sum, some) => sum + some, 0);
    const address = `172.30.${Math.floor(total / 250) + 4}.${(total % 250) + 2}`;
    return {
      ...machine,
      name: `${letter}-${count}`,
      uid: `uid-${String(Math.imul(total, 7919) % 997).padStart(3, '0')}-${letter}${count}`,
      address,
      sshPort: 22_000 + total,
      phase: 'Pending',
      createdAt: world.now,
      phaseSince: world.now,
    };
  });
  return named.length === 0 ? world : { ...world, made, state: addMachines(state, named) };
}

/** Returns the prefix of simulated Machine names: "cp" for the control plane, and "w", "x", "y" or "z" for a MachineDeployment. */
export function letterOf({ controlPlane, machineDeployments }: DesiredCluster, owner: string): string {
  if (owner === controlPlane.name) return 'cp';
  const index = machineDeployments.findIndex(({ name }) => name === owner);
  return ['w', 'x', 'y', 'z'][index] ?? 'old';
}

/** Returns the planner's observations of the simulated cluster. An etcd member votes from its join until its Machine is gone. */
export function factsOf({ state, nodes, now: at, etcd: others = {} }: World): PlanFacts {
  const { machines } = state;
  const healthy = healthyFacts(
    machines.filter((machine) => hasJoined(machine) || (machine.phase === 'Deleting' && nodes[machine.name] !== undefined)),
  );
  const known = machines.flatMap(({ name, version }): readonly ObservedNode[] => {
    const node = nodes[name];
    if (node === undefined) return [];
    return [{ name, ready: node.ready ? 'True' : 'False', reason: 'Seen', message: '', kubeletVersion: version, readySince: node.since }];
  });
  const etcd = new Map(machines.map(({ name, version }) => [name, others[name] ?? etcdOf({ version })]));
  const members = healthy.etcd.known ? healthy.etcd.value : [];
  const starting = machines.filter(({ phase }) => phase === 'Joined').map(({ name }) => name);
  const components = healthy.components.known ? healthy.components.value : [];
  return {
    ...healthy,
    etcd: { known: true, value: members.map((member) => ({ ...member, ...defined({ version: etcd.get(member.name) }) })), at },
    components: {
      known: true,
      value: components.map((seen) => (starting.includes(seen.machine) ? { ...seen, healthy: false, message: 'it starts' } : seen)),
      at,
    },
    nodes: { known: true, value: known, at },
    infrastructure: {
      known: true,
      value: machines.filter(({ phase }) => phase !== 'Pending').map(({ name }) => ({ name, state: 'running' })),
      at,
    },
  };
}

/** True if the Machine's Node has been Ready for minReadySeconds. */
export function isAvailable({ state, nodes, now: at }: World, { name, owner, phase }: Machine): boolean {
  const node = nodes[name];
  const seconds = state.desired.machineDeployments.find((deployment) => deployment.name === owner)?.minReadySeconds ?? 0;
  return phase === 'Running' && node?.ready === true && at - node.since >= seconds * 1000;
}
