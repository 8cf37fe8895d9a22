module slipway.dev/build/kubernetes
go 1.27.3
godebug default=go1.26
require k8s.io/kubernetes v1.37.3
require k8s.io/node-problem-detector v1.36.0
require github.com/coredns/coredns v1.14.6
require github.com/containerd/containerd/v2 v2.3.7
require go.etcd.io/etcd/server/v3 v3.7.4
require go.etcd.io/etcd/etcdctl/v3 v3.7.4
require go.etcd.io/etcd/etcdutl/v3 v3.7.4
require k8s.io/api v0.34.4
tool k8s.io/kubernetes/cmd/kubeadm
tool k8s.io/kubernetes/cmd/kubelet
tool k8s.io/kubernetes/cmd/kubectl
tool k8s.io/kubernetes/cmd/kube-apiserver
tool k8s.io/kubernetes/cmd/kube-controller-manager
tool k8s.io/kubernetes/cmd/kube-scheduler
tool k8s.io/kubernetes/cmd/kube-proxy
replace k8s.io/kubernetes => k8s.io/kubernetes v1.37.3
replace k8s.io/node-problem-detector => k8s.io/node-problem-detector v1.36.0
replace github.com/coredns/coredns => github.com/coredns/coredns v1.14.6
replace github.com/containerd/containerd/v2 => github.com/containerd/containerd/v2 v2.3.7
replace go.etcd.io/etcd/server/v3 => go.etcd.io/etcd/server/v3 v3.7.4
replace go.etcd.io/etcd/etcdctl/v3 => go.etcd.io/etcd/etcdctl/v3 v3.7.4
replace go.etcd.io/etcd/etcdutl/v3 => go.etcd.io/etcd/etcdutl/v3 v3.7.4
replace github.com/tencentcloud/tencentcloud-sdk-go/tencentcloud/common => github.com/tencentcloud/tencentcloud-sdk-go/tencentcloud/common v1.1.25
replace github.com/tencentcloud/tencentcloud-sdk-go/tencentcloud/vpc => github.com/tencentcloud/tencentcloud-sdk-go/tencentcloud/vpc v1.3.75
replace k8s.io/api => k8s.io/api v0.34.4
replace golang.org/x/net => golang.org/x/net v0.38.0
