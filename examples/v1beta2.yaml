# Cluster API's v1beta2, with the Dev kinds in place of the Docker kinds: 1 control-plane Machine and 2 workers, and
# what is written otherwise than in v1beta1: references by group, arguments as lists, a rollout strategy in its place.
#   npx slipway apply -f examples/v1beta2.yaml
apiVersion: cluster.x-k8s.io/v1beta2
kind: Cluster
metadata:
  name: newer
spec:
  clusterNetwork:
    services:
      cidrBlocks: [10.128.0.0/16]
    serviceDomain: cluster.local
  controlPlaneRef:
    apiGroup: controlplane.cluster.x-k8s.io
    kind: KubeadmControlPlane
    name: newer-cp
  infrastructureRef:
    apiGroup: infrastructure.cluster.x-k8s.io
    kind: DevCluster
    name: newer
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: DevCluster
metadata:
  name: newer
spec:
  backend:
    docker: {}
---
apiVersion: controlplane.cluster.x-k8s.io/v1beta2
kind: KubeadmControlPlane
metadata:
  name: newer-cp
spec:
  replicas: 1
  version: v1.37.3
  rollout:
    strategy:
      type: RollingUpdate
      rollingUpdate:
        maxSurge: 1
  machineTemplate:
    spec:
      infrastructureRef:
        apiGroup: infrastructure.cluster.x-k8s.io
        kind: DevMachineTemplate
        name: newer-cp
      deletion:
        nodeDeletionTimeoutSeconds: 10
  kubeadmConfigSpec:
    clusterConfiguration:
      apiServer:
        extraArgs:
          # The first issues tokens; tokens of the second go on being accepted.
          - name: service-account-issuer
            value: https://kubernetes.default.svc.cluster.local
          - name: service-account-issuer
            value: https://kubernetes.default.svc
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: DevMachineTemplate
metadata:
  name: newer-cp
spec:
  template:
    spec:
      backend:
        docker: {}
---
apiVersion: cluster.x-k8s.io/v1beta2
kind: MachineDeployment
metadata:
  name: newer-md
spec:
  clusterName: newer
  replicas: 2
  selector:
    matchLabels: {}
  template:
    spec:
      clusterName: newer
      version: v1.37.3
      bootstrap:
        configRef:
          apiGroup: bootstrap.cluster.x-k8s.io
          kind: KubeadmConfigTemplate
          name: newer-md
      infrastructureRef:
        apiGroup: infrastructure.cluster.x-k8s.io
        kind: DevMachineTemplate
        name: newer-md
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: DevMachineTemplate
metadata:
  name: newer-md
spec:
  template:
    spec:
      backend:
        docker: {}
---
apiVersion: bootstrap.cluster.x-k8s.io/v1beta2
kind: KubeadmConfigTemplate
metadata:
  name: newer-md
spec:
  template:
    spec:
      joinConfiguration:
        nodeRegistration:
          kubeletExtraArgs:
            - name: max-pods
              value: "60"
