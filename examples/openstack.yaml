# A cluster on OpenStack: three control planes in three zones, two workers, and two servers for the endpoint. Slipway makes the
# network, the servers and their floating IPs, and removes them with the cluster.
#
# Fill in auth_url, flavors, image and zones. The worker's host needs the program "openstack". Then:
#
#   export OS_APPLICATION_CREDENTIAL_ID=… OS_APPLICATION_CREDENTIAL_SECRET=…
#   slipway apply -f openstack.yaml
apiVersion: v1
kind: Secret
metadata:
  name: openstack-credentials
  annotations:
    slipway.dev/references: "true"
stringData:
  clouds.yaml: |
    clouds:
      openstack:
        auth:
          auth_url: https://keystone.example.com:5000/v3
          application_credential_id: ${OS_APPLICATION_CREDENTIAL_ID}
          application_credential_secret: ${OS_APPLICATION_CREDENTIAL_SECRET}
---
apiVersion: cluster.x-k8s.io/v1beta2
kind: Cluster
metadata:
  name: openstack
spec:
  infrastructureRef:
    apiGroup: infrastructure.cluster.x-k8s.io
    kind: OpenStackCluster
    name: openstack
  controlPlaneRef:
    apiGroup: controlplane.cluster.x-k8s.io
    kind: KubeadmControlPlane
    name: openstack-control-plane
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: OpenStackCluster
metadata:
  name: openstack
spec:
  identityRef:
    name: openstack-credentials
    cloudName: openstack
  managedSubnets:
    - cidr: 10.6.0.0/24
  apiServer:
    managedLoadBalancer:
      enabled: true # two servers with HAProxy and keepalived; otherwise one
  controlPlaneAvailabilityZones: [zone-a, zone-b, zone-c]
---
apiVersion: controlplane.cluster.x-k8s.io/v1beta2
kind: KubeadmControlPlane
metadata:
  name: openstack-control-plane
spec:
  replicas: 3
  version: v1.37.3
  machineTemplate:
    spec:
      infrastructureRef:
        apiGroup: infrastructure.cluster.x-k8s.io
        kind: OpenStackMachineTemplate
        name: openstack-control-plane
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: OpenStackMachineTemplate
metadata:
  name: openstack-control-plane
spec:
  template:
    spec:
      flavor: {filter: {name: m1.medium}}
      image: {filter: {name: debian-12}}
---
apiVersion: cluster.x-k8s.io/v1beta2
kind: MachineDeployment
metadata:
  name: openstack-md-0
spec:
  clusterName: openstack
  replicas: 2
  selector:
    matchLabels: {}
  template:
    spec:
      clusterName: openstack
      version: v1.37.3
      bootstrap:
        configRef:
          apiGroup: bootstrap.cluster.x-k8s.io
          kind: KubeadmConfigTemplate
          name: openstack-md-0
      infrastructureRef:
        apiGroup: infrastructure.cluster.x-k8s.io
        kind: OpenStackMachineTemplate
        name: openstack-md-0
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: OpenStackMachineTemplate
metadata:
  name: openstack-md-0
spec:
  template:
    spec:
      flavor: {filter: {name: m1.large}}
      image: {filter: {name: debian-12}}
---
apiVersion: bootstrap.cluster.x-k8s.io/v1beta2
kind: KubeadmConfigTemplate
metadata:
  name: openstack-md-0
spec:
  template:
    spec: {}
---
apiVersion: slipway.dev/v1alpha1
kind: BackupSchedule
metadata:
  name: openstack
spec:
  clusterName: openstack
  schedule: "*/10 * * * *"
