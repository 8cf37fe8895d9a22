# A cluster called demo: one control-plane machine and two workers, each of them a Docker container.
#
#   slipway apply -f examples/demo.yaml
#
# These are Cluster API's kinds. A Cluster names the two objects that describe it further;
# the others are reached from there. Fields that are left out have Cluster API's defaults.
apiVersion: cluster.x-k8s.io/v1beta2
kind: Cluster
metadata:
  name: demo
spec:
  clusterNetwork:
    services:
      cidrBlocks: ["10.128.0.0/12"]
    serviceDomain: cluster.local
  infrastructureRef:
    apiGroup: infrastructure.cluster.x-k8s.io
    kind: DevCluster
    name: demo
  controlPlaneRef:
    apiGroup: controlplane.cluster.x-k8s.io
    kind: KubeadmControlPlane
    name: demo-control-plane
---
# The network and the load balancer that the machines share.
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: DevCluster
metadata:
  name: demo
spec:
  backend:
    docker: {}
---
# The machines that run the API server and etcd.
apiVersion: controlplane.cluster.x-k8s.io/v1beta2
kind: KubeadmControlPlane
metadata:
  name: demo-control-plane
spec:
  replicas: 1 # 1, 3, 5 or 7: etcd runs on these machines
  version: v1.37.3
  machineTemplate:
    spec:
      infrastructureRef:
        apiGroup: infrastructure.cluster.x-k8s.io
        kind: DevMachineTemplate
        name: demo-control-plane
  kubeadmConfigSpec: {} # kubeadm's own settings; every-option.yaml shows some
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: DevMachineTemplate
metadata:
  name: demo-control-plane
spec:
  template:
    spec:
      backend:
        docker: {}
---
# The machines that run your pods.
apiVersion: cluster.x-k8s.io/v1beta2
kind: MachineDeployment
metadata:
  name: demo-md-0
spec:
  clusterName: demo
  replicas: 2
  selector:
    matchLabels: {} # filled in by default
  template:
    spec:
      clusterName: demo
      version: v1.37.3 # never newer than the control plane
      bootstrap:
        configRef:
          apiGroup: bootstrap.cluster.x-k8s.io
          kind: KubeadmConfigTemplate
          name: demo-md-0
      infrastructureRef:
        apiGroup: infrastructure.cluster.x-k8s.io
        kind: DevMachineTemplate
        name: demo-md-0
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: DevMachineTemplate
metadata:
  name: demo-md-0
spec:
  template:
    spec:
      backend:
        docker: {}
---
apiVersion: bootstrap.cluster.x-k8s.io/v1beta2
kind: KubeadmConfigTemplate
metadata:
  name: demo-md-0
spec:
  template:
    spec: {}
