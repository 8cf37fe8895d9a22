import { isProtected } from '../../api/annotations.ts';
import { existingMachines } from '../state/breakfix.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { claimsOf, describeClaims, unreadVolumes } from '../state/machine-data.ts';
import type { ClusterObservation, ObservedVolume } from '../state/observation.ts';
import { hasJoined, type Machine } from '../state/machine.ts';
import { isReused } from '../state/recovery.ts';
import type { Loss } from './loss.ts';
import { lostWithMachine } from './with-machine.ts';

/** The deletion of a cluster, by `delete` or as the undo of its create. */
export type ClusterDeletion = {
  readonly state: ClusterState;
  readonly observation: Pick<ClusterObservation, 'apiServer' | 'machines' | 'data' | 'volumes'>;
};

/** CSI drivers whose disks a cloud keeps. Any other storage, such as Longhorn, Rook or an NFS server, may run on the cluster's Machines. */
const cloudDrivers =
  /^(csi\.hetzner\.cloud|csi\.proxmox\.sinextra\.dev|csi\.vsphere\.vmware\.com|pd\.csi\.storage\.gke\.io|.+\.csi\.(openstack\.org|aws\.com|azure\.com|digitalocean\.com))$/;

const isInCloud = ({ driver = '' }: ObservedVolume): boolean => cloudDrivers.test(driver);

export function lostWithCluster({ state, observation }: ClusterDeletion): readonly Loss[] {
  // A deletion that has begun may continue, because the store has already marked the cluster as deleted.
  if (state.phase === 'Deleting') return [];
  const protection: readonly Loss[] = isProtected(state.desired.metadata) ? [{ kind: 'protected cluster', name: state.identity.name }] : [];
  return [...protection, ...lostData({ state, observation })];
}

/** Returns the cluster's Machines, also those in breakfix, unless their provider says that they are gone. */
export function stillExisting({ state, observation: { machines } }: ClusterDeletion): readonly Machine[] {
  const found = machines.known && new Set(machines.value.filter((each) => each.state !== 'absent').map(({ name }) => name));
  return existingMachines(state).filter(({ name }) => found === false || found.has(name));
}

function lostData(deletion: ClusterDeletion): readonly Loss[] {
  const { state, observation } = deletion;
  const { data, volumes } = observation;
  const left = stillExisting(deletion).filter((machine) => hasRunPods(state, machine));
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

/** Returns a line for each volume that outlives the cluster. */
export function describeLeftBehind({ observation: { volumes } }: ClusterDeletion): readonly string[] {
  return (volumes?.known === true ? volumes.value.filter(isInCloud) : []).map(
    ({ claim, driver, handle }) => `volume ${handle} of ${driver}, with the data of ${describeClaims([claim])}, stays in its cloud`,
  );
}
