import { defined } from '../../api/defined.ts';
import type { MemberState } from '../../domain/backup/survivor.ts';
import type { RequestOf } from '../protocol.ts';
import { findMachine, replaceMachine } from './machines.ts';
import { hasQuorum, isConnected, memberOf } from './members.ts';
import { answer, done, refuse, type Outcome } from './outcome.ts';
import type { EtcdSnapshot, SimulatedCluster, SimulatedMachine } from './state.ts';

/** A simulated etcd snapshot is stored on the Machine that took it, and is deleted with that Machine. */

type Request = RequestOf<'takeSnapshot'>;

/** Returns the state of a Machine's etcd member. All simulated members share one copy of the data, so no survivor lags. */
export function inspectMember(cluster: SimulatedCluster, machine: SimulatedMachine): MemberState {
  const member = memberOf(cluster, machine);
  if (member === undefined) return 'empty';
  if (!isConnected(cluster, member)) return 'silent';
  if (hasQuorum(cluster)) return 'majority';
  return cluster.etcd.alarms.some(({ memberId, alarm }) => memberId === member.id && alarm === 'CORRUPT') ? 'corrupt' : 'alone';
}

/** Takes a simulated etcd snapshot. A repeated call with the same ID returns the original snapshot. */
export function takeSnapshot(cluster: SimulatedCluster, { id }: Request, machine: SimulatedMachine): Outcome<EtcdSnapshot> {
  const { etcd, nodes, workloads, moved } = cluster;
  const snapshot = machine.snapshots?.[id] ?? { revision: etcd.revision, values: etcd.values, nodes, workloads, ...defined({ moved }) };
  return answer(replaceMachine(cluster, { ...machine, snapshots: { ...machine.snapshots, [id]: snapshot } }), snapshot);
}

export function readSnapshot(cluster: SimulatedCluster, { id }: Request, machine: SimulatedMachine): Outcome<EtcdSnapshot> {
  const snapshot = machine.snapshots?.[id];
  if (snapshot !== undefined) return answer(cluster, snapshot);
  return refuse(cluster, 'SnapshotFailedError', `Machine ${machine.name} has no snapshot ${id}. Nothing was changed.`);
}

/** Stores a snapshot on a Machine for a restore. Refuses anything but a snapshot of this simulator, as etcdutl would. */
export function deliverSnapshot(
  cluster: SimulatedCluster,
  request: RequestOf<'deliverSnapshot'>,
  machine: SimulatedMachine,
): Outcome<null> {
  const snapshot = parseSnapshot(request.snapshot);
  if (snapshot === undefined) {
    const message = `the file sent to Machine ${machine.name} is not a snapshot of a simulated etcd. Nothing was changed.`;
    return refuse(cluster, 'SnapshotFailedError', message);
  }
  return done(replaceMachine(cluster, { ...machine, snapshots: { ...machine.snapshots, [request.id]: snapshot } }));
}

export function discardSnapshot(cluster: SimulatedCluster, request: RequestOf<'discardSnapshot'>): Outcome<null> {
  const machine = findMachine(cluster, request.machine);
  if (machine?.snapshots === undefined) return done(cluster);
  const { [request.id]: _gone, ...snapshots } = machine.snapshots;
  return done(replaceMachine(cluster, { ...machine, snapshots }));
}

/** Parses a snapshot that takeSnapshot returned. Returns undefined for any other text. */
function parseSnapshot(text: string): EtcdSnapshot | undefined {
  try {
    const value: unknown = JSON.parse(text);
    return isSnapshot(value) ? value : undefined;
  } catch {
    return undefined;
  }
}

/** Returns whether a value has the fields of a simulated etcd snapshot. Their content is not checked, because the checksum covers it. */
function isSnapshot(value: unknown): value is EtcdSnapshot {
  return (
    typeof value === 'object' && value !== null && 'revision' in value && 'values' in value && 'nodes' in value && 'workloads' in value
  );
}
