# A highly available cluster on three hosts that you own. Each is a control plane and runs Pods, and one of them holds the
# endpoint's address. No host is spare, so versions and settings change in place.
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
    onControlPlanes: true
---
apiVersion: controlplane.cluster.x-k8s.io/v1beta2
kind: KubeadmControlPlane
metadata:
  name: hosts-control-plane
spec:
  replicas: 3
  version: v1.37.3
  kubeadmConfigSpec: # without their usual taint, control planes run Pods
    initConfiguration:
      nodeRegistration:
        taints: []
    joinConfiguration:
      nodeRegistration:
        taints: []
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
apiVersion: slipway.dev/v1alpha1
kind: BackupSchedule
metadata:
  name: hosts
spec:
  clusterName: hosts
  schedule: "*/10 * * * *"
