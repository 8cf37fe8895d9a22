# A cluster to upgrade: three control-plane machines and two workers of Kubernetes v1.36.8.
#
#   slipway setup --kubernetes-version v1.36.8                          # its image, where it is not there yet
#   slipway apply -f examples/upgrade.yaml
#   sed s/v1.36.8/v1.37.3/ examples/upgrade.yaml | slipway plan -f -    # every step, before anything happens
#   sed s/v1.36.8/v1.37.3/ examples/upgrade.yaml > upgraded.yaml && slipway apply -f upgraded.yaml
#
# docs/upgrade.md says what then happens, and how to stop it.
apiVersion: cluster.x-k8s.io/v1beta2
kind: Cluster
metadata:
  name: upgrade
  annotations:
    # Once the first worker is replaced and available, the others wait until somebody says
    # slipway approve cluster/upgrade --gate after-canary --reason …
    slipway.dev/approve-before: after-canary
spec:
  clusterNetwork:
    services:
      cidrBlocks: [10.128.0.0/16]
  controlPlaneRef:
    apiGroup: controlplane.cluster.x-k8s.io
    kind: KubeadmControlPlane
    name: upgrade-cp
  infrastructureRef:
    apiGroup: infrastructure.cluster.x-k8s.io
    kind: DevCluster
    name: upgrade
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: DevCluster
metadata:
  name: upgrade
spec:
  backend:
    docker: {}
---
apiVersion: controlplane.cluster.x-k8s.io/v1beta2
kind: KubeadmControlPlane
metadata:
  name: upgrade-cp
spec:
  replicas: 3
  version: v1.36.8
  rollout:
    before:
      certificatesExpiryDays: 30 # a machine whose certificates expire sooner is replaced
    strategy:
      type: RollingUpdate
      rollingUpdate:
        maxSurge: 1 # a new machine joins before an old one goes
  machineTemplate:
    spec:
      infrastructureRef:
        apiGroup: infrastructure.cluster.x-k8s.io
        kind: DevMachineTemplate
        name: upgrade
---
apiVersion: cluster.x-k8s.io/v1beta2
kind: MachineDeployment
metadata:
  name: upgrade-md-0
spec:
  clusterName: upgrade
  replicas: 2
  selector:
    matchLabels:
  rollout:
    strategy:
      type: RollingUpdate
      rollingUpdate:
        maxSurge: 1
        maxUnavailable: 0 # never fewer than two that are available
  template:
    spec:
      clusterName: upgrade
      version: v1.36.8
      minReadySeconds: 5 # a new machine counts when it has been ready for so long
      deletion:
        nodeDrainTimeoutSeconds: 300
      bootstrap:
        configRef:
          apiGroup: bootstrap.cluster.x-k8s.io
          kind: KubeadmConfigTemplate
          name: upgrade-md-0
      infrastructureRef:
        apiGroup: infrastructure.cluster.x-k8s.io
        kind: DevMachineTemplate
        name: upgrade
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: DevMachineTemplate
metadata:
  name: upgrade
spec:
  template:
    spec:
      backend:
        docker: {}
---
apiVersion: bootstrap.cluster.x-k8s.io/v1beta2
kind: KubeadmConfigTemplate
metadata:
  name: upgrade-md-0
