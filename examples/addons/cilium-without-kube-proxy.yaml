---
# Cilium as the Pod network of a new cluster, in place of flannel and kube-proxy. Add this to the KubeadmControlPlane's spec:
#
#   kubeadmConfigSpec:
#     initConfiguration:
#       skipPhases: [addon/kube-proxy]
#
# In Docker, Cilium sets kernel.unprivileged_bpf_disabled=1 and kernel.timer_migration=0 on your host. Only a reboot undoes the first.
apiVersion: addons.cluster.x-k8s.io/v1alpha1
kind: HelmChartProxy
metadata:
  name: cilium
  namespace: "${NAMESPACE}"
  annotations:
    slipway.dev/network: "true"
spec:
  clusterSelector:
    matchLabels:
      cluster.x-k8s.io/cluster-name: "${CLUSTER_NAME}"
  repoURL: https://helm.cilium.io
  chartName: cilium
  version: 1.20.5
  releaseName: cilium
  namespace: kube-system
  valuesTemplate: |
    ipam:
      mode: kubernetes # uses the Cluster's Pod network; Cilium's own 10.0.0.0/8 overlaps most Service networks
    operator:
      replicas: {{ min 2 .ControlPlane.spec.replicas }} # each replica needs a Node of its own
    kubeProxyReplacement: true
    # Without kube-proxy, the Service "kubernetes" does not work until Cilium runs.
    k8sServiceHost: "{{ .Cluster.spec.controlPlaneEndpoint.host }}"
    k8sServicePort: "{{ .Cluster.spec.controlPlaneEndpoint.port }}"
