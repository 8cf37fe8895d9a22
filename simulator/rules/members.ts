import { etcdOf } from '../../domain/version/etcd-upgrade.ts';
import { isOnline } from './machines.ts';
import { promotableShare, protocolTimes } from './timing.ts';
import type { EtcdMemberState, SimulatedCluster, SimulatedMachine } from './state.ts';

export function voters(cluster: SimulatedCluster): readonly EtcdMemberState[] {
  return cluster.etcd.members.filter((member) => !member.learner);
}

export function quorumOf(count: number): number {
  return Math.floor(count / 2) + 1;
}

/** Returns the Machine that has this etcd member's data directory. */
export function machineOf(cluster: SimulatedCluster, memberId: string): SimulatedMachine | undefined {
  return cluster.machines.find((machine) => machine.etcd?.memberId === memberId);
}

export function memberOf(cluster: SimulatedCluster, machine: SimulatedMachine): EtcdMemberState | undefined {
  return cluster.etcd.members.find((member) => member.id === machine.etcd?.memberId);
}

/** True if the member's process runs and its peers can reach it. */
export function isConnected(cluster: SimulatedCluster, member: EtcdMemberState): boolean {
  const machine = machineOf(cluster, member.id);
  return machine !== undefined && isOnline(machine) && (machine.etcd?.upAt ?? Infinity) <= cluster.at;
}

/** True if enough voting members are connected to elect a leader. */
export function hasQuorum(cluster: SimulatedCluster): boolean {
  const all = voters(cluster);
  return all.length > 0 && all.filter((member) => isConnected(cluster, member)).length >= quorumOf(all.length);
}

/** True if etcd answers reads and writes. */
export function serves(cluster: SimulatedCluster): boolean {
  return cluster.etcd.leader !== undefined && hasQuorum(cluster);
}

/** True if the member answers linearizable reads. Learners refuse them; alarms do not prevent them. */
export function isHealthy(cluster: SimulatedCluster, member: EtcdMemberState): boolean {
  return !member.learner && serves(cluster) && isConnected(cluster, member);
}

/**
 * Returns the earliest time at which etcd accepts a new member; undefined while a voting member is disconnected. An etcd with a single
 * connected voter accepts one at once.
 */
export function addableFrom(cluster: SimulatedCluster): number | undefined {
  const all = voters(cluster);
  if (all.length === 1) return all.some((member) => isConnected(cluster, member)) ? -Infinity : undefined;
  const connectedSince = Math.max(...all.map(({ activeSince }) => activeSince ?? Infinity));
  return connectedSince === Infinity ? undefined : connectedSince + protocolTimes.memberHealth;
}

/** Returns the earliest time at which etcd promotes this learner; undefined if the learner has not started. */
export function promotableFrom(member: EtcdMemberState): number | undefined {
  const { catchUp } = member;
  return catchUp === undefined ? undefined : catchUp.from + promotableShare * (catchUp.until - catchUp.from);
}

/** Size of the database of a new cluster. */
const newDatabaseBytes = 2 * 1024 ** 2;

/** Returns an etcd member's version and the size of its database, or `{}` if the member does not answer. */
export function statusOf(cluster: SimulatedCluster, member: EtcdMemberState): { readonly version?: string; readonly dbBytes?: number } {
  const machine = machineOf(cluster, member.id);
  if (machine === undefined || !isConnected(cluster, member)) return {};
  return { version: machine.etcdVersion ?? etcdOf(machine) ?? '', dbBytes: member.dbBytes ?? cluster.etcd.liveBytes ?? newDatabaseBytes };
}
