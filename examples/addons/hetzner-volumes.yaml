---
# The default StorageClass, hcloud-volumes. A volume is a Hetzner volume, and outlives its Machine. It also outlives the cluster, unless
# you delete its claim first. This needs the add-on hetzner-cloud-controller, whose token it uses.
apiVersion: addons.cluster.x-k8s.io/v1alpha1
kind: HelmChartProxy
metadata:
  name: hetzner-volumes
  namespace: "${NAMESPACE}"
spec:
  clusterSelector:
    matchLabels:
      cluster.x-k8s.io/cluster-name: "${CLUSTER_NAME}"
  repoURL: https://charts.hetzner.cloud
  chartName: hcloud-csi
  version: 2.22.1
  releaseName: hetzner-volumes
  namespace: kube-system
  valuesTemplate: |
    controller:
      # A Pod's volume follows it from a lost host only while a controller runs.
      replicaCount: {{ min 2 .ControlPlane.spec.replicas }}
      volumeExtraLabels:
        cluster: "{{ .Cluster.metadata.name }}"
      nodeSelector:
        node-role.kubernetes.io/control-plane: "" # root on its Node can read the token
      tolerations:
        - {key: node-role.kubernetes.io/control-plane, operator: Exists}
