import { defined } from '../../api/defined.ts';
import type { DesiredCluster, KubeadmCommand, NodeRegistration } from '../../api/desired-cluster.ts';
import type { ClusterAllocation } from '../network/cluster-network.ts';
import { findOwner } from '../state/owner.ts';
import type { Machine } from '../state/machine.ts';
import { clusterConfiguration } from './cluster-configuration.ts';
import { kubeletConfiguration, kubeProxyConfiguration } from './component-configs.ts';
import { joinRegistrationOf, nodeRegistration } from './node-registration.ts';
import { discoveryPath, patchesFolder } from './paths.ts';
import { renderDocuments } from './render-documents.ts';

export type KubeadmConfigRequest = {
  readonly desired: DesiredCluster;
  readonly allocation: ClusterAllocation;
  readonly machine: Machine;
};

/**
 * Returns the configuration file for `kubeadm init`. The bootstrap token, which kubeadm always creates, expires after a minute, because
 * Machines join with a short-lived client certificate instead.
 */
export function renderInitConfig(request: KubeadmConfigRequest & { readonly unusedToken: string; readonly etcdImageTag?: string }): string {
  const { desired, machine, unusedToken } = request;
  return renderDocuments([
    {
      apiVersion: 'kubeadm.k8s.io/v1beta4',
      kind: 'InitConfiguration',
      bootstrapTokens: [{ token: unusedToken, ttl: '1m0s' }],
      localAPIEndpoint: { advertiseAddress: machine.address, bindPort: desired.network.apiServerPort },
      nodeRegistration: nodeRegistration(machine, desired.controlPlane, desired.controlPlane.initNodeRegistration),
      ...commandSettings({ patches: patchesFolder, ...desired.controlPlane.init }),
    },
    clusterConfiguration({ ...request, version: machine.version }),
    kubeletConfiguration(desired),
    kubeProxyConfiguration(desired),
  ]);
}

/** Returns the configuration file for `kubeadm join`. Control-plane Machines already have their certificates. */
export function renderJoinConfig(request: KubeadmConfigRequest): string {
  const { desired, machine } = request;
  const owner = findOwner(desired, machine);
  if (owner === undefined) {
    throw new Error(`Machine ${machine.name} belongs to MachineDeployment ${machine.owner}, which the manifest lacks`);
  }
  return renderDocuments([
    {
      apiVersion: 'kubeadm.k8s.io/v1beta4',
      kind: 'JoinConfiguration',
      discovery: { file: { kubeConfigPath: discoveryPath } },
      nodeRegistration: nodeRegistration(machine, owner, joinRegistrationOf(owner)),
      ...(machine.role === 'control-plane'
        ? { controlPlane: { localAPIEndpoint: { advertiseAddress: machine.address, bindPort: desired.network.apiServerPort } } }
        : {}),
      ...commandSettings(machine.role === 'control-plane' ? { patches: patchesFolder, ...owner.join } : owner.join),
    },
  ]);
}

/** Returns the configuration for single phases of `kubeadm init` on a Machine that has joined. `patches` is a folder. */
export function renderPhaseConfig(
  request: KubeadmConfigRequest & { readonly registration: NodeRegistration; readonly patches?: string; readonly certificatesDir?: string },
): string {
  const { desired, machine, registration, patches, certificatesDir } = request;
  const owner = findOwner(desired, machine) ?? desired.controlPlane;
  return renderDocuments([
    {
      apiVersion: 'kubeadm.k8s.io/v1beta4',
      kind: 'InitConfiguration',
      localAPIEndpoint: { advertiseAddress: machine.address, bindPort: desired.network.apiServerPort },
      nodeRegistration: nodeRegistration(machine, owner, registration),
      ...commandSettings(defined({ patches, timeouts: owner.join?.timeouts })),
    },
    { ...clusterConfiguration({ ...request, version: machine.version }), ...defined({ certificatesDir }) },
    { ...kubeletConfiguration(desired), authentication: { x509: { clientCAFile: '/etc/kubernetes/pki/ca.crt' } } },
  ]);
}

/** Converts a manifest's skipPhases, patches and timeouts to the fields of kubeadm's configuration file. */
function commandSettings(command: KubeadmCommand = {}) {
  const { skipPhases, patches, timeouts } = command;
  return {
    ...defined({ skipPhases }),
    ...(patches === undefined ? {} : { patches: { directory: patches } }),
    ...(timeouts === undefined
      ? {}
      : { timeouts: Object.fromEntries(Object.entries(timeouts).map(([name, seconds]) => [name, `${seconds}s`])) }),
  };
}
