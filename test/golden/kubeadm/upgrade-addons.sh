set -eu
upgrade() {
  said=$(kubeadm upgrade apply phase addon "$1" --config /var/lib/slipway/upgrade/addons.yaml 2>&1) && status=0 || status=$?
  printf '%s\n' "$said"
  case "$said" in *'Skipping upgrade of addons'*) exit 3 ;; esac
  return "$status"
}
upgrade coredns
timeout 60 kubectl --kubeconfig /etc/kubernetes/admin.conf --namespace kube-system rollout status deployment/coredns || true
upgrade kube-proxy
