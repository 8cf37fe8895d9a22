# What can be set on machines and Nodes: labels, taints, certificate names, arguments, files and commands.
# One control-plane machine with an audit log, two workers for anything, one worker for batch jobs alone.
apiVersion: cluster.x-k8s.io/v1beta2
kind: Cluster
metadata:
  name: options
spec:
  clusterNetwork:
    apiServerPort: 6443
    services:
      cidrBlocks: ["10.128.0.0/12"]
    serviceDomain: cluster.local
  infrastructureRef:
    apiGroup: infrastructure.cluster.x-k8s.io
    kind: DevCluster
    name: options
  controlPlaneRef:
    apiGroup: controlplane.cluster.x-k8s.io
    kind: KubeadmControlPlane
    name: options-control-plane
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: DevCluster
metadata:
  name: options
spec:
  backend:
    docker: {}
---
apiVersion: controlplane.cluster.x-k8s.io/v1beta2
kind: KubeadmControlPlane
metadata:
  name: options-control-plane
spec:
  replicas: 1
  version: v1.37.3
  machineTemplate:
    spec:
      infrastructureRef:
        apiGroup: infrastructure.cluster.x-k8s.io
        kind: DevMachineTemplate
        name: options-control-plane
  kubeadmConfigSpec:
    clusterConfiguration:
      apiServer:
        # More names under which the API can be reached.
        certSANs: [localhost, 127.0.0.1, api.options.example]
        extraArgs:
          - name: audit-policy-file
            value: /etc/kubernetes/audit/policy.yaml
          - name: audit-log-path
            value: /var/log/kubernetes/audit.log
          - name: audit-log-maxsize
            value: "10"
        # The API server runs in a container of its own: it sees of the machine what is mounted here.
        extraVolumes:
          - name: audit-policy
            hostPath: /etc/kubernetes/audit
            mountPath: /etc/kubernetes/audit
            readOnly: true
            pathType: DirectoryOrCreate
          - name: audit-log
            hostPath: /var/log/kubernetes
            mountPath: /var/log/kubernetes
            pathType: DirectoryOrCreate
    # The first machine is made with initConfiguration, the others with joinConfiguration.
    initConfiguration:
      nodeRegistration:
        kubeletExtraArgs:
          - name: max-pods
            value: "60"
    joinConfiguration:
      nodeRegistration:
        kubeletExtraArgs:
          - name: max-pods
            value: "60"
    # Contents of files, and commands, are stored encrypted.
    files:
      - path: /etc/kubernetes/audit/policy.yaml
        permissions: "0600"
        content: |
          apiVersion: audit.k8s.io/v1
          kind: Policy
          omitStages: [RequestReceived]
          rules:
            - level: Metadata
    preKubeadmCommands:
      - mkdir -p /var/log/kubernetes
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: DevMachineTemplate
metadata:
  name: options-control-plane
spec:
  template:
    spec:
      backend:
        docker: {}
---
apiVersion: cluster.x-k8s.io/v1beta2
kind: MachineDeployment
metadata:
  name: options-general
spec:
  clusterName: options
  replicas: 2
  selector:
    matchLabels:
  template:
    metadata:
      labels:
        # Of a Machine's labels, those of three domains reach its Node: this one, node-restriction.kubernetes.io
        # and node.cluster.x-k8s.io. A kubelet may not set them itself.
        node-role.kubernetes.io/worker: ""
        node.cluster.x-k8s.io/pool: general
    spec:
      clusterName: options
      version: v1.37.3
      bootstrap:
        configRef:
          apiGroup: bootstrap.cluster.x-k8s.io
          kind: KubeadmConfigTemplate
          name: options-general
      infrastructureRef:
        apiGroup: infrastructure.cluster.x-k8s.io
        kind: DevMachineTemplate
        name: options-worker
---
apiVersion: bootstrap.cluster.x-k8s.io/v1beta2
kind: KubeadmConfigTemplate
metadata:
  name: options-general
spec:
  template:
    spec:
      joinConfiguration:
        nodeRegistration:
          kubeletExtraArgs:
            - name: node-labels
              value: example.com/tier=general
---
apiVersion: cluster.x-k8s.io/v1beta2
kind: MachineDeployment
metadata:
  name: options-batch
spec:
  clusterName: options
  replicas: 1
  selector:
    matchLabels:
  template:
    metadata:
      labels:
        node.cluster.x-k8s.io/pool: batch
    spec:
      clusterName: options
      version: v1.37.3
      bootstrap:
        configRef:
          apiGroup: bootstrap.cluster.x-k8s.io
          kind: KubeadmConfigTemplate
          name: options-batch
      infrastructureRef:
        apiGroup: infrastructure.cluster.x-k8s.io
        kind: DevMachineTemplate
        name: options-worker
---
apiVersion: bootstrap.cluster.x-k8s.io/v1beta2
kind: KubeadmConfigTemplate
metadata:
  name: options-batch
spec:
  template:
    spec:
      joinConfiguration:
        nodeRegistration:
          kubeletExtraArgs:
            - name: node-labels
              value: example.com/tier=batch
          # Only pods that tolerate it are placed here.
          taints:
            - key: example.com/dedicated
              value: batch
              effect: NoSchedule
---
# Both MachineDeployments use the same kind of machine.
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: DevMachineTemplate
metadata:
  name: options-worker
spec:
  template:
    spec:
      backend:
        docker: {}
