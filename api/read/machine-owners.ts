import { findResource, ofKind, type Resource } from './read-resources.ts';
import type { HealthCheckedOwner } from '../remediation.ts';

type LabelledOwner = HealthCheckedOwner & { readonly labels: Readonly<Record<string, string>> };

export const CLUSTER_LABEL = 'cluster.x-k8s.io/cluster-name';
export const DEPLOYMENT_LABEL = 'cluster.x-k8s.io/deployment-name';
export const CONTROL_PLANE_LABEL = 'cluster.x-k8s.io/control-plane';

/** Returns the manifest's KubeadmControlPlane and MachineDeployments (sorted by name), each with the labels that its Machines get. */
export const listMachineOwners = (resources: readonly Resource[]): readonly LabelledOwner[] => {
  const cluster = { [CLUSTER_LABEL]: findResource(resources, 'Cluster')?.name ?? '' };
  return [
    ...ofKind(resources, 'KubeadmControlPlane').map(({ name, manifest }): LabelledOwner => {
      const own = { ...cluster, [CONTROL_PLANE_LABEL]: '', [`${CONTROL_PLANE_LABEL}-name`]: name };
      return { role: 'control-plane', name, labels: { ...manifest?.spec.machineTemplate.metadata?.labels, ...own } };
    }),
    ...ofKind(resources, 'MachineDeployment')
      .toSorted((a, b) => (a.name < b.name ? -1 : 1))
      .map(({ name, manifest }): LabelledOwner => ({
        role: 'worker',
        name,
        labels: { ...manifest?.spec.template.metadata?.labels, ...cluster, [DEPLOYMENT_LABEL]: name },
      })),
  ];
};

/** Returns the labels that a ClusterResourceSet's selector is matched against: the Cluster's labels plus the cluster-name label. */
export const labelsOfCluster = (metadata: {
  readonly name: string;
  readonly labels?: Readonly<Record<string, string>> | undefined;
}): Readonly<Record<string, string>> => ({ [CLUSTER_LABEL]: metadata.name, ...metadata.labels });
