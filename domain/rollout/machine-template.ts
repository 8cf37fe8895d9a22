import type { DesiredCluster, DesiredControlPlane, DesiredMachineDeployment } from '../../api/desired-cluster.ts';
import type { Machine } from '../state/machine.ts';
import { canonicalHash } from './canonical-hash.ts';
import { machineSpec } from './machine-spec.ts';
import { remember } from '../state/once.ts';

/** What new Machines of an owner are created from. */
export type MachineTemplate = {
  /** Hash of the Kubernetes version and of `machineSpec`, for example "v2:0f3a52c1d7". */
  readonly hash: string;
  /** Kubernetes version of new Machines, for example "v1.34.4". */
  readonly version: string;
  /**
   * True if the template uses the default etcd of its Kubernetes version instead of the manifest's image tag; see
   * decideOlderEtcdFirst.
   */
  readonly olderEtcd?: true;
};

/** Begins each hash. A release that has to change hashes raises it, and converts the stored ones in a migration. */
const hashVersion = 'v2';

/** @param version Kubernetes version for new Machines, which may be older than the desired one during an upgrade */
const templateOf = remember((owner: DesiredControlPlane | DesiredMachineDeployment, version: string): MachineTemplate => {
  return { version, hash: `${hashVersion}:${canonicalHash({ version, ...machineSpec(owner) })}` };
});

export const controlPlaneTemplate: (controlPlane: DesiredControlPlane, version: string) => MachineTemplate = templateOf;
export const workerTemplate: (deployment: DesiredMachineDeployment, version: string) => MachineTemplate = templateOf;

/**
 * Returns the template of temporary control-plane Machines that update etcd to a safe patch release before a minor upgrade. They use
 * kubeadm's default etcd version.
 */
export const olderEtcdTemplate = remember((controlPlane: DesiredControlPlane, version: string): MachineTemplate => {
  return { ...controlPlaneTemplate(withoutEtcdTag(controlPlane), version), olderEtcd: true };
});

/**
 * Returns the control plane without its etcd image tag. kubeadm's default etcd version for the Kubernetes version
 * applies then.
 */
export function withoutEtcdTag<Desired extends Pick<DesiredControlPlane, 'clusterConfiguration'>>(controlPlane: Desired): Desired {
  const { imageTag: _tag, ...etcd } = controlPlane.clusterConfiguration.etcd;
  return { ...controlPlane, clusterConfiguration: { ...controlPlane.clusterConfiguration, etcd } };
}

/** Returns the hash of the owner's template at the Machine's version. Undefined: the manifest has no such owner. */
export function templateHash({ controlPlane, machineDeployments }: DesiredCluster, { role, owner, version }: Machine): string | undefined {
  if (role === 'control-plane') return controlPlaneTemplate(controlPlane, version).hash;
  const deployment = machineDeployments.find(({ name }) => name === owner);
  return deployment === undefined ? undefined : workerTemplate(deployment, version).hash;
}
