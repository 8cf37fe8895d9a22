---
# OpenStack's cloud controller gives Nodes their addresses and zones, and each Service of type LoadBalancer a load balancer
# of Octavia.
# Before you apply this, fill in auth-url and export the two variables at the end. Also add this to every nodeRegistration: those of
# the KubeadmControlPlane's initConfiguration and joinConfiguration, and that of each KubeadmConfigTemplate.
#
#   kubeletExtraArgs:
#     - {name: cloud-provider, value: external}
apiVersion: addons.cluster.x-k8s.io/v1alpha1
kind: HelmChartProxy
metadata:
  name: openstack-cloud-controller
  namespace: "${NAMESPACE}"
  annotations:
    slipway.dev/references: "true"
spec:
  clusterSelector:
    matchLabels:
      cluster.x-k8s.io/cluster-name: "${CLUSTER_NAME}"
  repoURL: https://kubernetes.github.io/cloud-provider-openstack
  chartName: openstack-cloud-controller-manager
  version: 2.36.0
  releaseName: openstack-cloud-controller
  namespace: kube-system
  valuesTemplate: |
    cluster:
      name: "slipway-{{ .Cluster.metadata.name }}" # part of the load balancers' names, so it must be unique in the project
    tolerations:
      - operator: Exists # also on a Node that is not Ready, because its Pod network may need the Node's address first
    cloudConfig:
      global: # becomes the Secret cloud-config in kube-system
        auth-url: https://keystone.example.com:5000/v3
        application-credential-id: "${OS_APPLICATION_CREDENTIAL_ID}"
        application-credential-secret: "${OS_APPLICATION_CREDENTIAL_SECRET}"
