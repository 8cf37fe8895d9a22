---
# MetalLB gives each Service of type LoadBalancer an address, and announces it with ARP.
# Before you apply this, write your addresses into the IPAddressPool at the end.
apiVersion: addons.cluster.x-k8s.io/v1alpha1
kind: HelmChartProxy
metadata:
  name: metallb
  namespace: "${NAMESPACE}"
  annotations:
    # The speakers use the host's network and raw sockets.
    slipway.dev/namespace-labels: pod-security.kubernetes.io/enforce=privileged,pod-security.kubernetes.io/warn=privileged
spec:
  clusterSelector:
    matchLabels:
      cluster.x-k8s.io/cluster-name: "${CLUSTER_NAME}"
  repoURL: https://metallb.github.io/metallb
  chartName: metallb
  version: 0.16.1
  releaseName: metallb
  namespace: metallb-system
  valuesTemplate: |
    frrk8s:
      enabled: false # FRR is only for BGP
    speaker:
      ignoreExcludeLB: false # true lets control planes announce too, which a cluster without workers needs
---
# The chart cannot create the pool, so this set delivers it.
apiVersion: addons.cluster.x-k8s.io/v1beta2
kind: ClusterResourceSet
metadata:
  name: metallb-addresses
  namespace: "${NAMESPACE}"
  annotations:
    slipway.dev/after-charts: "true" # the chart brings the pool's kind and webhook
spec:
  clusterSelector:
    matchLabels:
      cluster.x-k8s.io/cluster-name: "${CLUSTER_NAME}"
  strategy: Reconcile
  resources:
    - kind: ConfigMap
      name: metallb-addresses
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: metallb-addresses
  namespace: "${NAMESPACE}"
data:
  addresses.yaml: |
    apiVersion: metallb.io/v1beta1
    kind: IPAddressPool
    metadata:
      name: default
      namespace: metallb-system
    spec:
      # Replace this example with unused addresses of the Nodes' network. With Docker, that network exists once the
      # cluster does: take the end of the subnet that "docker network inspect slipway-${CLUSTER_NAME}" shows, and apply again.
      addresses:
        - 203.0.113.240-203.0.113.250
    ---
    apiVersion: metallb.io/v1beta1
    kind: L2Advertisement
    metadata:
      name: default
      namespace: metallb-system
    spec:
      ipAddressPools: [default]
