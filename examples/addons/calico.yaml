---
# Calico as the Pod network of a new cluster, in place of flannel. The chart installs an operator, which then starts Calico in
# the Namespace calico-system. "kubectl get tigerastatus" shows its progress.
apiVersion: addons.cluster.x-k8s.io/v1alpha1
kind: HelmChartProxy
metadata:
  name: calico
  namespace: "${NAMESPACE}"
  annotations:
    slipway.dev/network: "true"
    # The operator uses the host's network and a host path.
    slipway.dev/namespace-labels: pod-security.kubernetes.io/enforce=privileged,pod-security.kubernetes.io/warn=privileged
spec:
  clusterSelector:
    matchLabels:
      cluster.x-k8s.io/cluster-name: "${CLUSTER_NAME}"
  repoURL: https://docs.tigera.io/calico/charts
  chartName: tigera-operator
  version: v3.31.7
  releaseName: calico
  namespace: tigera-operator
  valuesTemplate: |
    installation:
      flexVolumePath: None # the default is below /usr, which is read-only on some hosts
      calicoNetwork:
        bgp: Disabled # VXLAN needs no BGP, only UDP port 4789 between the Nodes
        ipPools:
          - cidr: "{{ index .Cluster.spec.clusterNetwork.pods.cidrBlocks 0 }}"
            encapsulation: VXLAN
