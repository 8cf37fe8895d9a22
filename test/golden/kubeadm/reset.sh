set -eu
if [ -e /var/lib/slipway/bootstrap/not-begun ]; then echo 'nothing of kubeadm is to be undone: a command of the manifest failed before it'; exit 0; fi
if [ -e /var/lib/slipway/bootstrap/kubeadm-done ] && [ ! -e /var/lib/slipway/bootstrap/complete ]; then echo 'nothing of kubeadm is to be undone: a command of the manifest failed after it'; exit 0; fi
kubeadm reset --force --skip-phases=remove-etcd-member
rm -rf /etc/kubernetes/manifests /etc/kubernetes/pki /var/lib/etcd/member
rm -f /etc/kubernetes/*.conf
if systemctl is-active --quiet slipway-pod-network.service; then systemctl stop slipway-pod-network.service; fi
rm -f /var/lib/slipway/bootstrap/kubeadm-done /var/lib/slipway/bootstrap/post-kubeadm.state
if [ -e /var/lib/slipway/bootstrap/before-kubeadm.tar ]; then tar --extract --file=/var/lib/slipway/bootstrap/before-kubeadm.tar --directory=/; fi
