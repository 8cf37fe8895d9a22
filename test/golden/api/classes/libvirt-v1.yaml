apiVersion: cluster.x-k8s.io/v1beta2
kind: ClusterClass
metadata:
  name: libvirt-v1
spec:
  infrastructure:
    templateRef:
      apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
      kind: SSHClusterTemplate
      name: libvirt-v1
  controlPlane:
    templateRef:
      apiVersion: controlplane.cluster.x-k8s.io/v1beta2
      kind: KubeadmControlPlaneTemplate
      name: libvirt-v1
    machineInfrastructure:
      templateRef:
        apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
        kind: SSHMachineTemplate
        name: libvirt-v1
  workers:
    machineDeployments:
      - class: worker
        bootstrap:
          templateRef:
            apiVersion: bootstrap.cluster.x-k8s.io/v1beta2
            kind: KubeadmConfigTemplate
            name: libvirt-v1
        infrastructure:
          templateRef:
            apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
            kind: SSHMachineTemplate
            name: libvirt-v1
  variables:
    - name: controlPlaneRunsPods
      schema:
        openAPIV3Schema:
          description: Control planes have no taint, so that Pods run on them.
          type: boolean
    - name: kubeletExtraArgs
      schema:
        openAPIV3Schema:
          description: Flags of the kubelets, each with name and value.
          type: array
          items:
            type: object
            x-kubernetes-preserve-unknown-fields: true
    - name: selfFencing
      schema:
        openAPIV3Schema:
          description: A host that is cut off stops the Pods that must not run twice. Needs three hosts.
          type: boolean
          default: true
    - name: controlPlaneEndpoint
      schema:
        openAPIV3Schema:
          description: Host and port of your own load balancer for the API servers.
          type: object
          x-kubernetes-preserve-unknown-fields: true
    - name: virtualAddress
      schema:
        openAPIV3Schema:
          description: An unused IPv4 address that the control planes hold as the endpoint.
          type: string
    - name: parameters
      schema:
        openAPIV3Schema:
          description: Parameters of the provisioner that replace the pool's.
          type: object
          x-kubernetes-preserve-unknown-fields: true
  patches:
    - name: pool
      definitions:
        - selector:
            apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
            kind: SSHMachineTemplate
            matchResources:
              controlPlane: true
              machineDeploymentClass:
                names:
                  - worker
          jsonPatches:
            - op: add
              path: /spec/template/spec/pool
              valueFrom:
                variable: builtin.cluster.name
    - name: controlPlaneRunsPods
      enabledIf: "{{ if .controlPlaneRunsPods }}true{{ end }}"
      definitions:
        - selector:
            apiVersion: controlplane.cluster.x-k8s.io/v1beta2
            kind: KubeadmControlPlaneTemplate
            matchResources:
              controlPlane: true
          jsonPatches:
            - op: add
              path: /spec/template/spec/kubeadmConfigSpec/initConfiguration/nodeRegistration/taints
              value: []
        - selector:
            apiVersion: controlplane.cluster.x-k8s.io/v1beta2
            kind: KubeadmControlPlaneTemplate
            matchResources:
              controlPlane: true
          jsonPatches:
            - op: add
              path: /spec/template/spec/kubeadmConfigSpec/joinConfiguration/nodeRegistration/taints
              value: []
    - name: kubeletExtraArgs
      enabledIf: "{{ if .kubeletExtraArgs }}true{{ end }}"
      definitions:
        - selector:
            apiVersion: controlplane.cluster.x-k8s.io/v1beta2
            kind: KubeadmControlPlaneTemplate
            matchResources:
              controlPlane: true
          jsonPatches:
            - op: add
              path: /spec/template/spec/kubeadmConfigSpec/initConfiguration/nodeRegistration/kubeletExtraArgs
              valueFrom:
                variable: kubeletExtraArgs
        - selector:
            apiVersion: controlplane.cluster.x-k8s.io/v1beta2
            kind: KubeadmControlPlaneTemplate
            matchResources:
              controlPlane: true
          jsonPatches:
            - op: add
              path: /spec/template/spec/kubeadmConfigSpec/joinConfiguration/nodeRegistration/kubeletExtraArgs
              valueFrom:
                variable: kubeletExtraArgs
        - selector:
            apiVersion: bootstrap.cluster.x-k8s.io/v1beta2
            kind: KubeadmConfigTemplate
            matchResources:
              machineDeploymentClass:
                names:
                  - worker
          jsonPatches:
            - op: add
              path: /spec/template/spec/joinConfiguration/nodeRegistration/kubeletExtraArgs
              valueFrom:
                variable: kubeletExtraArgs
    - name: selfFencing
      enabledIf: "{{ if .selfFencing }}true{{ end }}"
      definitions:
        - selector:
            apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
            kind: SSHClusterTemplate
            matchResources:
              infrastructureCluster: true
          jsonPatches:
            - op: add
              path: /spec/template/spec/selfFencing
              valueFrom:
                variable: selfFencing
    - name: controlPlaneEndpoint
      enabledIf: "{{ if .controlPlaneEndpoint }}true{{ end }}"
      definitions:
        - selector:
            apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
            kind: SSHClusterTemplate
            matchResources:
              infrastructureCluster: true
          jsonPatches:
            - op: add
              path: /spec/template/spec/controlPlaneEndpoint
              valueFrom:
                variable: controlPlaneEndpoint
    - name: virtualAddress
      enabledIf: "{{ if .virtualAddress }}true{{ end }}"
      definitions:
        - selector:
            apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
            kind: SSHClusterTemplate
            matchResources:
              infrastructureCluster: true
          jsonPatches:
            - op: add
              path: /spec/template/spec/controlPlaneEndpoint/host
              valueFrom:
                variable: virtualAddress
        - selector:
            apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
            kind: SSHClusterTemplate
            matchResources:
              infrastructureCluster: true
          jsonPatches:
            - op: add
              path: /spec/template/spec/loadBalancer/onControlPlanes
              value: true
    - name: parameters
      enabledIf: "{{ if .parameters }}true{{ end }}"
      definitions:
        - selector:
            apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
            kind: SSHMachineTemplate
            matchResources:
              controlPlane: true
              machineDeploymentClass:
                names:
                  - worker
          jsonPatches:
            - op: add
              path: /spec/template/spec/parameters
              valueFrom:
                variable: parameters
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: SSHClusterTemplate
metadata:
  name: libvirt-v1
spec:
  template:
    spec: {}
---
apiVersion: controlplane.cluster.x-k8s.io/v1beta2
kind: KubeadmControlPlaneTemplate
metadata:
  name: libvirt-v1
spec:
  template:
    spec:
      kubeadmConfigSpec:
        clusterConfiguration:
          apiServer:
            certSANs:
              - localhost
              - 127.0.0.1
              - 0.0.0.0
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: SSHMachineTemplate
metadata:
  name: libvirt-v1
spec:
  template:
    spec: {}
---
apiVersion: bootstrap.cluster.x-k8s.io/v1beta2
kind: KubeadmConfigTemplate
metadata:
  name: libvirt-v1
spec:
  template:
    spec: {}
