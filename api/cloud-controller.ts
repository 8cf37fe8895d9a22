import { readObjects } from './delivered-objects.ts';
import type { DesiredCluster, NodeRegistration } from './desired-cluster.ts';

/** The kubelet's argument that, with the value "external", taints its Node until a cloud controller manager has initialized it. */
export const CLOUD_PROVIDER = 'cloud-provider';

export const UNINITIALIZED_TAINT = 'node.cloudprovider.kubernetes.io/uninitialized';

/** True for the names that clouds give to the chart or workload of their cloud controller manager. */
export const namesCloudController = (name: string): boolean => /cloud-controller-manager$|^cloud-provider-|^vsphere-cpi$/.test(name);

/** True if a Helm release or a ClusterResourceSet of a manifest that has just been read brings a cloud controller manager. */
export const bringsCloudController = ({ helmReleases = [], resourceSets = [] }: DesiredCluster): boolean =>
  helmReleases.some(({ cloudController }) => cloudController) ||
  resourceSets
    .flatMap(({ resources }) => resources.flatMap(({ content }) => ('plain' in content ? (readObjects(content.plain) ?? []) : [])))
    .some(({ kind, metadata }) => (kind === 'Deployment' || kind === 'DaemonSet') && namesCloudController(metadata.name));

/** True if some of the cluster's Nodes are initialized by a cloud controller manager. */
export const usesCloudProvider = ({ controlPlane, machineDeployments }: DesiredCluster): boolean =>
  [controlPlane.initNodeRegistration, controlPlane.joinNodeRegistration, ...machineDeployments.map((each) => each.nodeRegistration)].some(
    ({ kubeletExtraArgs }) => CLOUD_PROVIDER in kubeletExtraArgs,
  );

export const withoutCloudProvider = (registration: NodeRegistration): NodeRegistration => {
  const { [CLOUD_PROVIDER]: _provider, ...kubeletExtraArgs } = registration.kubeletExtraArgs;
  return { ...registration, kubeletExtraArgs };
};

/**
 * Drops the argument from a cluster on OpenStack that brings no controller. Cluster API's templates are like that, and Slipway has always
 * made usable Nodes from them.
 */
export const settleCloudProvider = (cluster: DesiredCluster, isOnOpenStack: boolean): DesiredCluster => {
  if (!isOnOpenStack || bringsCloudController(cluster)) return cluster;
  const { controlPlane, machineDeployments } = cluster;
  return {
    ...cluster,
    controlPlane: {
      ...controlPlane,
      initNodeRegistration: withoutCloudProvider(controlPlane.initNodeRegistration),
      joinNodeRegistration: withoutCloudProvider(controlPlane.joinNodeRegistration),
    },
    machineDeployments: machineDeployments.map((each) => ({ ...each, nodeRegistration: withoutCloudProvider(each.nodeRegistration) })),
  };
};
