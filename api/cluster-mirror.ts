/** The replicas that kubectl may give a KubeadmControlPlane or MachineDeployment. It may also delete their Machines. */
export type ReplicaBounds = { readonly minReplicas: number; readonly maxReplicas: number };

/** Shows a cluster's Machines as custom resources in the cluster itself. What `changes` does not name is read-only. */
export type ClusterMirror = { readonly changes: Readonly<Record<string, ReplicaBounds>> };

/** It sorts after Cluster API's groups, so that `kubectl get machines` keeps its meaning where Cluster API is installed. */
export const mirrorGroup = 'mirror.slipway.dev';
export const mirrorDefinitionLabel = `${mirrorGroup}/definition`;
