---
# metrics-server measures Nodes and Pods for "kubectl top" and HorizontalPodAutoscalers.
apiVersion: addons.cluster.x-k8s.io/v1alpha1
kind: HelmChartProxy
metadata:
  name: metrics-server
  namespace: "${NAMESPACE}"
spec:
  clusterSelector:
    matchLabels:
      cluster.x-k8s.io/cluster-name: "${CLUSTER_NAME}"
  repoURL: https://kubernetes-sigs.github.io/metrics-server
  chartName: metrics-server
  version: 3.13.1
  releaseName: metrics-server
  namespace: kube-system
  valuesTemplate: |
    replicas: 2 # while none answers, autoscaling stops and no Namespace can be deleted
    # If the cluster lacks the safeguard kubeletServingCertificates (docs/safeguards.md), add --kubelet-insecure-tls.
    args: []
