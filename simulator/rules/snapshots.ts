import { defined } from '../../api/defined.ts';
import { findMachine, reachMachine, replaceMachine } from './machines.ts';
import { refuse, type Outcome } from './outcome.ts';
import type { EtcdSnapshot, SimulatedCluster } from './state.ts';

/** A snapshot is stored on the Machine whose member it was taken from, and is deleted with it. */

/** Takes a snapshot. A repeated call with the same ID returns the first one, without later changes. */
export function takeSnapshot(cluster: SimulatedCluster, machineName: string, id: string): Outcome<EtcdSnapshot> {
  const reached = reachMachine(cluster, machineName);
  if (reached.refused !== undefined) return reached;
  const machine = reached.value;
  const { etcd, nodes, workloads, moved } = cluster;
  const snapshot = machine.snapshots?.[id] ?? { revision: etcd.revision, values: etcd.values, nodes, workloads, ...defined({ moved }) };
  return { cluster: replaceMachine(cluster, { ...machine, snapshots: { ...machine.snapshots, [id]: snapshot } }), value: snapshot };
}

export function readSnapshot(cluster: SimulatedCluster, machineName: string, id: string): Outcome<EtcdSnapshot> {
  const reached = reachMachine(cluster, machineName);
  if (reached.refused !== undefined) return reached;
  const snapshot = reached.value.snapshots?.[id];
  if (snapshot === undefined) {
    return refuse(cluster, { name: 'SnapshotFailedError', message: `Machine ${machineName} has no snapshot ${id}. Nothing was changed.` });
  }
  return { cluster, value: snapshot };
}

/** Stores a snapshot on a Machine for a restore. Refuses anything but a snapshot of this simulator, as etcdutl would. */
export function deliverSnapshot(
  cluster: SimulatedCluster,
  machineName: string,
  { id, snapshot }: { readonly id: string; readonly snapshot: string },
): Outcome<null> {
  const reached = reachMachine(cluster, machineName);
  if (reached.refused !== undefined) return reached;
  const machine = reached.value;
  const parsed = parseSnapshot(snapshot);
  if (parsed === undefined) {
    return refuse(cluster, {
      name: 'SnapshotFailedError',
      message: `What came to Machine ${machineName} is no snapshot of a simulated etcd. Nothing was changed.`,
    });
  }
  return { cluster: replaceMachine(cluster, { ...machine, snapshots: { ...machine.snapshots, [id]: parsed } }), value: null };
}

export function discardSnapshot(cluster: SimulatedCluster, machineName: string, id: string): Outcome<null> {
  const machine = findMachine(cluster, machineName);
  if (machine?.snapshots === undefined) return { cluster, value: null };
  const { [id]: _gone, ...snapshots } = machine.snapshots;
  return { cluster: replaceMachine(cluster, { ...machine, snapshots }), value: null };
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

/** Tells a simulated etcd snapshot from a real one by its fields. It checks no more, because the checksum was verified before. */
function isSnapshot(value: unknown): value is EtcdSnapshot {
  return (
    typeof value === 'object' && value !== null && 'revision' in value && 'values' in value && 'nodes' in value && 'workloads' in value
  );
}
