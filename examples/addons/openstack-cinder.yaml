---
# The default StorageClass, cinder. A volume is a Cinder volume in the zone of its first Pod, and outlives the Machine.
# It needs a worker, and the add-on openstack-cloud-controller, whose credential it uses.
apiVersion: addons.cluster.x-k8s.io/v1alpha1
kind: HelmChartProxy
metadata:
  name: openstack-cinder
  namespace: "${NAMESPACE}"
spec:
  clusterSelector:
    matchLabels:
      cluster.x-k8s.io/cluster-name: "${CLUSTER_NAME}"
  repoURL: https://kubernetes.github.io/cloud-provider-openstack
  chartName: openstack-cinder-csi
  version: 2.36.0
  releaseName: openstack-cinder
  namespace: kube-system
  valuesTemplate: |
    clusterID: "slipway-{{ .Cluster.metadata.name }}" # stored in each volume's metadata
    csi:
      plugin:
        controllerPlugin:
          replicas: 2 # a Pod's volume follows it from a lost host only while a controller runs
    secret:
      enabled: true
      name: cloud-config
    storageClass:
      enabled: false # the chart's classes create a volume before its Pod has a Node, perhaps in a zone without workers
      custom: |
        apiVersion: storage.k8s.io/v1
        kind: StorageClass
        metadata:
          name: cinder
          annotations:
            storageclass.kubernetes.io/is-default-class: "true"
        provisioner: cinder.csi.openstack.org
        volumeBindingMode: WaitForFirstConsumer
        allowVolumeExpansion: true
