/**
 * The RoleBinding by which kubeadm shows the ConfigMap cluster-info to anonymous users. Only a join with a token needs it, and Slipway's
 * Machines join with a certificate.
 */
export const publicClusterInfo = {
  apiVersion: 'rbac.authorization.k8s.io/v1',
  kind: 'RoleBinding',
  metadata: { namespace: 'kube-public', name: 'kubeadm:bootstrap-signer-clusterinfo' },
} as const;
