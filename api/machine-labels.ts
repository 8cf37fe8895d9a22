/** The labels of Machines and Clusters that selectors in a manifest are matched against. */

type Labels = Readonly<Record<string, string>>;

export const CLUSTER_LABEL = 'cluster.x-k8s.io/cluster-name';
export const DEPLOYMENT_LABEL = 'cluster.x-k8s.io/deployment-name';
export const CONTROL_PLANE_LABEL = 'cluster.x-k8s.io/control-plane';

/** Returns the labels of an owner's Machines: those of its template, and those that Cluster API adds. */
export const labelsOfMachines = (
  cluster: string,
  { role, name }: { readonly role: 'control-plane' | 'worker'; readonly name: string },
  template: Labels = {},
): Labels => ({
  ...template,
  [CLUSTER_LABEL]: cluster,
  ...(role === 'worker' ? { [DEPLOYMENT_LABEL]: name } : { [CONTROL_PLANE_LABEL]: '', [`${CONTROL_PLANE_LABEL}-name`]: name }),
});

/** Returns a Cluster's own labels and the cluster-name label. */
export const labelsOfCluster = (metadata: { readonly name: string; readonly labels?: Labels | undefined }): Labels => ({
  [CLUSTER_LABEL]: metadata.name,
  ...metadata.labels,
});
