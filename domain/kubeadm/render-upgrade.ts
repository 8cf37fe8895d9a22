import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { ClusterAllocation } from '../network/cluster-network.ts';
import type { Machine } from '../state/machine.ts';
import { clusterConfiguration } from './cluster-configuration.ts';
import { kubeletConfiguration } from './component-configs.ts';
import { criSocket } from './node-registration.ts';
import { patchesFolder } from './paths.ts';
import { renderDocuments } from './render-documents.ts';

/**
 * Returns the configuration file for `kubeadm init phase upload-config all`. The file must name an existing Node, even if kubeadm runs on
 * another Machine, because kubeadm up to v1.33 updates that Node and fails if it is missing.
 */
export function renderUploadConfig(request: {
  readonly desired: DesiredCluster;
  readonly allocation: ClusterAllocation;
  /** The Machine on which kubeadm runs. */
  readonly machine: Pick<Machine, 'address'>;
  /** Name of an existing Node, which kubeadm needs in the file. */
  readonly node: string;
  readonly version: string;
  readonly etcdImageTag?: string;
}): string {
  const { desired, machine, node } = request;
  return renderDocuments([
    {
      apiVersion: 'kubeadm.k8s.io/v1beta4',
      kind: 'InitConfiguration',
      localAPIEndpoint: { advertiseAddress: machine.address, bindPort: desired.network.apiServerPort },
      nodeRegistration: { name: node, criSocket },
    },
    clusterConfiguration(request),
    kubeletConfiguration(desired),
  ]);
}

/**
 * Returns the configuration file for `kubeadm upgrade apply phase addon`. It must contain the version; kubeadm
 * reads everything else from the cluster's ConfigMaps.
 */
export function renderAddonsConfig({ desired, version }: { readonly desired: DesiredCluster; readonly version: string }): string {
  // `kubeadm init` applied patches from this folder to CoreDNS. Without the setting the upgrade would drop them.
  const directory = desired.controlPlane.init?.patches ?? patchesFolder;
  return renderDocuments([
    {
      apiVersion: 'kubeadm.k8s.io/v1beta4',
      kind: 'UpgradeConfiguration',
      apply: { kubernetesVersion: version, patches: { directory } },
    },
  ]);
}
