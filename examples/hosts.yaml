# Machines that you own: eight hosts, and a cluster of three control planes and two workers on them. Two hosts carry the
# endpoint, one is spare: an upgrade replaces Machines one after the other, and each new one needs a host.
#
# Fill in the hosts, and an address of their network that no machine has. Then:
#
#   slipway host import -f hosts.yaml --key-file ~/.ssh/slipway --trust-on-first-use
#   slipway apply -f hosts.yaml
apiVersion: slipway.dev/v1alpha1
kind: SSHHostPool
metadata:
  name: rack-a
spec:
  user: ubuntu # may use sudo without a password
  hosts:
    - {name: node-1, address: 192.0.2.11}
    - {name: node-2, address: 192.0.2.12}
    - {name: node-3, address: 192.0.2.13}
    - {name: node-4, address: 192.0.2.14, labels: {disk: ssd}}
    - {name: node-5, address: 192.0.2.15, labels: {disk: ssd}}
    - {name: node-6, address: 192.0.2.16, labels: {disk: ssd}}
---
apiVersion: slipway.dev/v1alpha1
kind: SSHHostPool
metadata:
  name: load-balancers
spec:
  user: ubuntu
  hosts:
    - {name: lb-1, address: 192.0.2.21}
    - {name: lb-2, address: 192.0.2.22}
---
apiVersion: cluster.x-k8s.io/v1beta2
kind: Cluster
metadata:
  name: hosts
spec:
  clusterNetwork: # apart from the hosts' own network
    pods:
      cidrBlocks: [10.244.0.0/16]
    services:
      cidrBlocks: [10.96.0.0/12]
  infrastructureRef:
    apiGroup: infrastructure.cluster.x-k8s.io
    kind: SSHCluster
    name: hosts
  controlPlaneRef:
    apiGroup: controlplane.cluster.x-k8s.io
    kind: KubeadmControlPlane
    name: hosts-control-plane
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: SSHCluster
metadata:
  name: hosts
spec:
  controlPlaneEndpoint:
    host: 192.0.2.10
  loadBalancer: # left out: the endpoint is a load balancer that is there already
    hosts: [lb-1, lb-2]
---
apiVersion: controlplane.cluster.x-k8s.io/v1beta2
kind: KubeadmControlPlane
metadata:
  name: hosts-control-plane
spec:
  replicas: 3
  version: v1.37.3
  machineTemplate:
    spec:
      infrastructureRef:
        apiGroup: infrastructure.cluster.x-k8s.io
        kind: SSHMachineTemplate
        name: hosts-control-plane
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: SSHMachineTemplate
metadata:
  name: hosts-control-plane
spec:
  template:
    spec:
      pool: rack-a
---
apiVersion: cluster.x-k8s.io/v1beta2
kind: MachineDeployment
metadata:
  name: hosts-md-0
spec:
  clusterName: hosts
  replicas: 2
  selector:
    matchLabels: {}
  template:
    spec:
      clusterName: hosts
      version: v1.37.3
      bootstrap:
        configRef:
          apiGroup: bootstrap.cluster.x-k8s.io
          kind: KubeadmConfigTemplate
          name: hosts-md-0
      infrastructureRef:
        apiGroup: infrastructure.cluster.x-k8s.io
        kind: SSHMachineTemplate
        name: hosts-md-0
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: SSHMachineTemplate
metadata:
  name: hosts-md-0
spec:
  template:
    spec:
      pool: rack-a
      hostSelector:
        matchLabels:
          disk: ssd
---
apiVersion: bootstrap.cluster.x-k8s.io/v1beta2
kind: KubeadmConfigTemplate
metadata:
  name: hosts-md-0
spec:
  template:
    spec: {}
---
apiVersion: slipway.dev/v1alpha1
kind: BackupSchedule
metadata:
  name: hosts
spec:
  clusterName: hosts
  schedule: "*/10 * * * *"
