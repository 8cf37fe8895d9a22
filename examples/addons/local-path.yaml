---
# The default StorageClass, local-path. A volume is a folder below /opt/local-path-provisioner on the Node of its first Pod.
# Its size is not enforced, and its data does not move when the Machine is replaced (docs/data.md).
apiVersion: addons.cluster.x-k8s.io/v1alpha1
kind: HelmChartProxy
metadata:
  name: local-path
  namespace: "${NAMESPACE}"
  annotations:
    # The helper Pods that create and delete the folders mount a host path.
    slipway.dev/namespace-labels: pod-security.kubernetes.io/enforce=privileged,pod-security.kubernetes.io/warn=privileged
spec:
  clusterSelector:
    matchLabels:
      cluster.x-k8s.io/cluster-name: "${CLUSTER_NAME}"
  repoURL: oci://ghcr.io/rancher/local-path-provisioner/charts
  chartName: local-path-provisioner
  version: 0.0.37
  releaseName: local-path-provisioner
  namespace: local-path-storage
  valuesTemplate: |
    storageClass:
      defaultClass: true
    helperImage:
      tag: 1.37.0 # of busybox; the chart's default is "latest"
