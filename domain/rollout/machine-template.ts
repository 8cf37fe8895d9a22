import { withoutCloudProvider } from '../../api/cloud-controller.ts';
import type { DesiredCluster, DesiredControlPlane, DesiredMachineDeployment } from '../../api/desired-cluster.ts';
import type { Machine } from '../state/machine.ts';
import { canonicalHash } from './canonical-hash.ts';
import { remember } from '../state/once.ts';

/** What new Machines of an owner are created from. */
export type MachineTemplate = {
  /**
   * Hash of all settings whose change needs a rollout. It leaves out the kubelet's cloud-provider, which earlier
   * versions dropped from manifests.
   */
  readonly hash: string;
  /** Kubernetes version of new Machines, for example "v1.34.4". */
  readonly version: string;
  /**
   * True if the template uses the default etcd of its Kubernetes version instead of the manifest's image tag; see
   * decideOlderEtcdFirst.
   */
  readonly olderEtcd?: true;
};

/**
 * Returns the template of control-plane Machines. As in Cluster API, it leaves out KubeadmControlPlane's `init`, which
 * only the first Machine uses, and labels, annotations, taints and timeouts, which change without new Machines.
 */
export const controlPlaneTemplate = remember((controlPlane: DesiredControlPlane, version: string): MachineTemplate => {
  const {
    infrastructure,
    clusterConfiguration: { encryptionAlgorithm, ...others },
    join,
    bootstrap,
    safeguards,
  } = controlPlane;
  const joinNodeRegistration = withoutCloudProvider(controlPlane.joinNodeRegistration);
  // Leaves RSA-2048 out of the hash, because older releases used it as the default without storing it. Otherwise, naming it in a manifest
  // would replace Machines.
  const clusterConfiguration = { ...others, encryptionAlgorithm: encryptionAlgorithm === 'RSA-2048' ? undefined : encryptionAlgorithm };
  return {
    version,
    hash: canonicalHash({ version, infrastructure, clusterConfiguration, joinNodeRegistration, join, bootstrap, safeguards }),
  };
});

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

/** @param version Kubernetes version for new Machines, which may be older than the desired one during an upgrade */
export const workerTemplate = remember((deployment: DesiredMachineDeployment, version: string): MachineTemplate => {
  const { infrastructure, join, bootstrap, failureDomain, safeguards } = deployment;
  const nodeRegistration = withoutCloudProvider(deployment.nodeRegistration);
  return { version, hash: canonicalHash({ version, infrastructure, nodeRegistration, join, bootstrap, failureDomain, safeguards }) };
});

/** Returns the hash of the owner's template at the Machine's version. Undefined: the manifest has no such owner. */
export function templateHash({ controlPlane, machineDeployments }: DesiredCluster, { role, owner, version }: Machine): string | undefined {
  if (role === 'control-plane') return controlPlaneTemplate(controlPlane, version).hash;
  const deployment = machineDeployments.find(({ name }) => name === owner);
  return deployment === undefined ? undefined : workerTemplate(deployment, version).hash;
}
