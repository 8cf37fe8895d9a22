import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { ClusterState } from './cluster-state.ts';
import type { ClusterPlacement } from './identity.ts';
import { KEY_NAMES, countRotations } from '../../api/rotate-keys.ts';

type NewCluster = { readonly placement: ClusterPlacement; readonly desired: DesiredCluster; readonly now: number };

export function newCluster({ placement, desired, now }: NewCluster): ClusterState {
  return {
    identity: { installation: placement.installation, name: desired.name, uid: placement.uid },
    host: placement.host,
    createdAt: now,
    revision: 1,
    desired: withoutMarks(desired),
    // The first keys of a cluster have the manifest's numbers.
    ...(desired.rotateKeys && {
      keys: { rotated: Object.fromEntries(KEY_NAMES.map((name) => [name, countRotations(desired.rotateKeys, name)])) },
    }),
    phase: 'Provisioning',
    infrastructureReady: false,
    addonsReady: false,
    machines: [],
    operations: [],
    operationCount: 0,
    steps: [],
    version: 1,
  };
}

/**
 * Removes the `replicasLeftOut` flags from a manifest. A new cluster does not need them, because it gets Cluster API's default replicas.
 */
export function withoutMarks(manifest: DesiredCluster): DesiredCluster {
  const { replicasLeftOut: _mark, ...controlPlane } = manifest.controlPlane;
  const machineDeployments = manifest.machineDeployments.map(({ replicasLeftOut: _marked, ...deployment }) => deployment);
  return { ...keepPodNetwork(manifest, undefined), controlPlane, machineDeployments };
}

/** Gives a manifest without a Pod network that of the cluster, if that exists. Before 0.5.0 the default was another. */
export function keepPodNetwork(manifest: DesiredCluster, current: DesiredCluster | undefined): DesiredCluster {
  const { podCIDRLeftOut, ...network } = manifest.network;
  return podCIDRLeftOut ? { ...manifest, network: { ...network, podCIDR: (current ?? manifest).network.podCIDR } } : manifest;
}
