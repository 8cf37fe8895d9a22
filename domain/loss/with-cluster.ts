import { isProtected } from '../../api/annotations.ts';
import { existingMachines } from '../state/breakfix.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { claimsOf, unreadVolumes } from '../state/machine-data.ts';
import type { ClusterObservation, ObservedVolume } from '../state/observation.ts';
import { hasJoined, type Machine } from '../state/machine.ts';
import { isReused } from '../state/recovery.ts';
import type { Loss } from './loss.ts';
import { lostWithMachine } from './with-machine.ts';

/** The deletion of a cluster, by `delete` or as the undo of its create. */
export type ClusterDeletion = {
  readonly state: ClusterState;
  readonly observation: Pick<ClusterObservation, 'machines' | 'data' | 'volumes'>;
};

/** CSI drivers whose disks a cloud keeps. Any other storage, such as Longhorn, Rook or an NFS server, may run on the cluster's Machines. */
const cloudDrivers =
  /^(csi\.hetzner\.cloud|csi\.proxmox\.sinextra\.dev|csi\.vsphere\.vmware\.com|pd\.csi\.storage\.gke\.io|.+\.csi\.(openstack\.org|aws\.com|azure\.com|digitalocean\.com))$/;

const isInCloud = ({ driver = '' }: ObservedVolume): boolean => cloudDrivers.test(driver);

export function lostWithCluster({ state, observation }: ClusterDeletion): readonly Loss[] {
  // A deletion that has begun may continue, because the store has already marked the cluster as deleted.
  if (state.phase === 'Deleting' && state.operations.every(({ phase }) => phase !== 'Undoing')) return [];
  const protection: readonly Loss[] = isProtected(state.desired.metadata) ? [{ kind: 'protected cluster', name: state.identity.name }] : [];
  return [...protection, ...lostData({ state, observation })];
}

function lostData({ state, observation: { machines, data, volumes } }: ClusterDeletion): readonly Loss[] {
  const found = machines.known && new Set(machines.value.filter((each) => each.state !== 'absent').map(({ name }) => name));
  const left = existingMachines(state).filter((machine) => hasRunPods(state, machine) && (found === false || found.has(machine.name)));
  if (left.length === 0) return [];
  if (data?.known !== true || volumes?.known !== true) return [{ kind: 'data', name: unreadVolumes }];
  const removed = new Set(state.machines.map(({ name }) => name));
  const onMachines = left.flatMap((machine) => lostWithMachine({ state, machine, data, removed }));
  const located = new Set(claimsOf(data.value));
  const elsewhere = volumes.value
    .filter((volume) => !located.has(volume.claim) && !isInCloud(volume))
    .map(({ claim, scratch }): Loss => ({ kind: 'data', name: claim, ...(scratch && { givenUp: true }) }));
  // A claim with copies on several Machines counts once, and as wanted if one of the copies is.
  const byName = Map.groupBy([...onMachines, ...elsewhere], ({ name }) => name);
  return [...byName.values()].flatMap((same) => same.find(({ givenUp }) => givenUp !== true) ?? same.slice(0, 1));
}

function hasRunPods(state: ClusterState, machine: Machine): boolean {
  return hasJoined(machine) || machine.phase === 'Deleting' || isReused(state, machine.name);
}

/** Returns the volumes that outlive a cluster. Their cloud goes on charging for them. */
export function volumesLeftBehind({ volumes }: Pick<ClusterObservation, 'volumes'>): readonly ObservedVolume[] {
  return volumes?.known === true ? volumes.value.filter(isInCloud) : [];
}
