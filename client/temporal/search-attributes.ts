/** Search attributes that are registered when the server starts. `slipway get clusters` and columns of the Web UI use them. */
export const searchAttributes = {
  ClusterName: 'Keyword',
  ClusterPhase: 'Keyword',
  KubernetesVersion: 'Keyword',
  ClusterHealthy: 'Bool',
  ClusterBlocked: 'Bool',
} as const;
