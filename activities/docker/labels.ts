import { defined } from '../../api/defined.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import type { ClusterScope } from '../seams/cluster-scope.ts';
import type { MachineReference, MachineRequest, ObservedMachine } from '../seams/machines.ts';
import { OwnedByAnotherError } from './errors.ts';

export type Labels = Readonly<Record<string, string>>;

/**
 * Labels on every Docker container, network and volume that Slipway creates. They include addresses and ports, because `slipway adopt`
 * rebuilds the list of Machines from them.
 */
export const label = {
  installation: 'dev.slipway.installation',
  cluster: 'dev.slipway.cluster',
  clusterUid: 'dev.slipway.cluster-uid',
  machine: 'dev.slipway.machine',
  machineUid: 'dev.slipway.machine-uid',
  /** Label for a container's role: control-plane, worker, load-balancer or probe. */
  role: 'dev.slipway.role',
  owner: 'dev.slipway.owner',
  version: 'dev.slipway.version',
  address: 'dev.slipway.address',
  sshPort: 'dev.slipway.ssh-port',
  failureDomain: 'dev.slipway.failure-domain',
  /** Labels for the load balancer's two ports: the one on the host's 127.0.0.1, and the one in the cluster's network. */
  apiServerHostPort: 'dev.slipway.api-server-host-port',
  frontendPort: 'dev.slipway.frontend-port',
} as const;

export function clusterLabels(cluster: ClusterIdentity): Labels {
  return { [label.installation]: cluster.installation, [label.cluster]: cluster.name, [label.clusterUid]: cluster.uid };
}

export function machineLabels(request: MachineRequest): Labels {
  return {
    ...clusterLabels(request.cluster),
    [label.machine]: request.machine,
    [label.machineUid]: request.machineUid,
    [label.role]: request.role,
    [label.owner]: request.owner,
    [label.version]: request.version,
    [label.address]: request.address,
    [label.sshPort]: String(request.sshPort),
    ...(request.failureDomain === undefined ? {} : { [label.failureDomain]: request.failureDomain }),
  };
}

/** Returns the engine's filter for everything that belongs to this cluster, or to one of its Machines. */
export function ownedBy(cluster: ClusterIdentity, machineUid?: string): { label: string[] } {
  return {
    label: [
      `${label.installation}=${cluster.installation}`,
      `${label.clusterUid}=${cluster.uid}`,
      ...(machineUid === undefined ? [] : [`${label.machineUid}=${machineUid}`]),
    ],
  };
}

/** Reads a Machine's identity from its container's labels. Returns undefined for other containers, or if a label is missing. */
export function readMachineLabels(labels: Labels): Omit<ObservedMachine, 'state'> | undefined {
  const role = labels[label.role];
  const machine = labels[label.machine];
  const machineUid = labels[label.machineUid];
  const owner = labels[label.owner];
  const version = labels[label.version];
  const address = labels[label.address];
  const sshPort = Number(labels[label.sshPort]);
  if (role !== 'control-plane' && role !== 'worker') return undefined;
  if (!machine || !machineUid || !owner || !version || !address || !Number.isInteger(sshPort)) return undefined;
  const failureDomain = labels[label.failureDomain];
  return { machine, machineUid, role, owner, version, address, sshPort, ...defined({ failureDomain }) };
}

/**
 * Checks that an existing Docker object belongs to this cluster. Compares labels, because a matching name proves nothing.
 * @param expected labels that must exist with these values
 * @throws OwnedByAnotherError with the object's actual labels
 */
export function assertOwned(found: { readonly what: string; readonly labels: Labels; readonly expected: Labels }): void {
  const keys = [label.installation, label.clusterUid, label.machineUid].filter((key) => found.expected[key] !== undefined);
  if (keys.every((key) => found.labels[key] === found.expected[key])) return;
  const theirs = Object.values(label).filter((key) => found.labels[key] !== undefined);
  const description = theirs.map((key) => `${key}=${found.labels[key]}`).join(', ') || 'no label of Slipway';
  throw new OwnedByAnotherError(
    `${found.what} exists already and has another owner (${description}); wanted ${keys.map((key) => `${key}=${found.expected[key]}`).join(', ')}. It was not touched, and nothing was created. Choose another cluster name, or remove it if it is unused.`,
  );
}

/** @throws OwnedByAnotherError if the container with these labels belongs to another Machine or cluster */
export function assertOwnedByMachine(labels: Labels, { cluster, machine, machineUid }: ClusterScope & MachineReference): void {
  assertOwned({ what: `container ${machine}`, labels, expected: { ...clusterLabels(cluster), [label.machineUid]: machineUid } });
}
