apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
bootstrapTokens:
  - token: abcdef.0123456789abcdef
    ttl: 1m0s
localAPIEndpoint:
  advertiseAddress: 172.30.4.10
  bindPort: 6443
nodeRegistration:
  name: cp-1
  criSocket: unix:///run/containerd/containerd.sock
  imagePullPolicy: IfNotPresent
  kubeletExtraArgs:
    - name: node-ip
      value: 172.30.4.10
  ignorePreflightErrors:
    - FileContent--proc-sys-net-bridge-bridge-nf-call-iptables
    - Mem
    - NumCPU
    - Swap
    - SystemVerification
patches:
  directory: /var/lib/slipway/bootstrap/patches
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
clusterName: demo
kubernetesVersion: v1.34.4
controlPlaneEndpoint: 172.30.4.2:6443
networking:
  podSubnet: 10.244.0.0/16
  serviceSubnet: 10.128.0.0/12
  dnsDomain: cluster.local
apiServer:
  extraEnvs:
    - name: GOGC
      value: "200"
  certSANs:
    - 172.30.4.2
    - 127.0.0.1
    - localhost
    - 0.0.0.0
controllerManager:
  extraArgs:
    - name: kube-api-burst
      value: "200"
    - name: kube-api-qps
      value: "100"
scheduler: {}
etcd:
  local:
    dataDir: /var/lib/etcd
    extraArgs: []
    imageTag: 3.5.35-0
encryptionAlgorithm: ECDSA-P256
---
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
clusterDomain: cluster.local
failSwapOn: false
failCgroupV1: false
oomScoreAdj: 0
imageGCHighThresholdPercent: 100
evictionHard:
  nodefs.available: 0%
  nodefs.inodesFree: 0%
  imagefs.available: 0%
  imagefs.inodesFree: 0%
rotateCertificates: true
---
apiVersion: kubeproxy.config.k8s.io/v1alpha1
kind: KubeProxyConfiguration
mode: iptables
clusterCIDR: 10.244.0.0/16
oomScoreAdj: 0
conntrack:
  maxPerCore: 0
  min: null
