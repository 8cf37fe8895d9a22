set -eu
slipway_since=$(date +%s)
slipway_words() {
  for slipway_name in kube-apiserver kube-controller-manager kube-scheduler etcd; do
    find /var/log/pods -path "*/kube-system_$slipway_name-*" -name "*.log" -newermt "@$slipway_since" 2>/dev/null |
      sort | xargs -r grep -hE '(Error: |panic: |"command failed" err=|flag provided but not defined|"level":"fatal")' | sed -E "s/^[^ ]+ std(out|err) [FP] //; s/^/slipway: does not start: $slipway_name: /" | tail -n 1
  done
  journalctl --unit=kubelet --output=cat --no-pager --since="@$slipway_since" 2>/dev/null |
    grep -E '(Error: |panic: |"command failed" err=|flag provided but not defined|"level":"fatal")' | grep -v 'no such file or directory' | sed 's/^/slipway: does not start: kubelet: /' | tail -n 1
}
( while sleep 5; do if slipway_words | grep -E '(unknown (shorthand )?flag|flag provided but not defined|unrecognized feature gate|cannot set feature gate|invalid argument|invalid value|strict decoding error|unknown field|no such file or directory|must be specified|not a valid)' >&2; then kill $$; exit; fi; done ) &
trap 'slipway_code=$?; [ $slipway_code -eq 0 ] || slipway_words >&2; exit $slipway_code' EXIT
if [ -f /var/lib/slipway/bootstrap/complete ]; then rm -f /etc/kubernetes/bootstrap-kubelet.conf; exit 0; fi
install -m 0600 /etc/kubernetes/admin.conf /var/lib/slipway/bootstrap/discovery.conf
kubeadm join --config /var/lib/slipway/bootstrap/kubeadm.yaml --skip-phases=preflight,control-plane-prepare/download-certs,control-plane-prepare/certs,control-plane-prepare/kubeconfig,check-etcd,kubelet-start,etcd-join,kubelet-wait-bootstrap,control-plane-join/etcd,control-plane-join/mark-control-plane,wait-control-plane
signer=ca.crt
if [ "$(grep -c 'END CERTIFICATE' /etc/kubernetes/pki/ca.crt)" -gt 1 ]; then signer=ca-signing.crt; sed '/END CERTIFICATE/q' /etc/kubernetes/pki/ca.crt >/etc/kubernetes/pki/$signer; fi
if grep -qs "cluster-signing-cert-file=/etc/kubernetes/pki/ca" /etc/kubernetes/manifests/kube-controller-manager.yaml && ! grep -q "signing-cert-file=/etc/kubernetes/pki/$signer" /etc/kubernetes/manifests/kube-controller-manager.yaml; then
  sed -i "s|\(cluster-signing-cert-file=/etc/kubernetes/pki/\).*|\1$signer|" /etc/kubernetes/manifests/kube-controller-manager.yaml
fi
echo "[slipway] Waiting for the API server of this Machine"
deadline=$(($(date +%s) + 240))
until curl --silent --show-error --fail-with-body --max-time 5 --cacert /etc/kubernetes/pki/ca.crt --cert /etc/kubernetes/pki/apiserver-kubelet-client.crt --key /etc/kubernetes/pki/apiserver-kubelet-client.key https://172.30.4.10:6443/readyz >/dev/null 2>&1; do
  if [ "$(date +%s)" -ge "$deadline" ]; then curl --silent --show-error --fail-with-body --max-time 5 --cacert /etc/kubernetes/pki/ca.crt --cert /etc/kubernetes/pki/apiserver-kubelet-client.crt --key /etc/kubernetes/pki/apiserver-kubelet-client.key https://172.30.4.10:6443/readyz; exit 1; fi
  if [ $((deadline - $(date +%s))) -gt 210 ]; then sleep 0.2; else sleep 3; fi
done
systemctl restart kubelet
kubeadm join --config /var/lib/slipway/bootstrap/kubeadm.yaml --skip-phases=preflight,control-plane-prepare/download-certs,control-plane-prepare/certs,control-plane-prepare/kubeconfig,control-plane-prepare/control-plane,check-etcd,kubelet-start,etcd-join,control-plane-join/etcd,wait-control-plane
if [ -f /var/lib/slipway/bootstrap/post-kubeadm.sh ]; then sh -eu /var/lib/slipway/bootstrap/post-kubeadm.sh; fi
rm -f /var/lib/slipway/bootstrap/discovery.conf /var/lib/slipway/bootstrap/before-kubeadm.tar
touch /var/lib/slipway/bootstrap/complete
timeout 15 sh -c 'kubectl --kubeconfig /etc/kubernetes/admin.conf --namespace kube-system wait --for=create '\''pod/etcd-cp-1'\'' '\''pod/kube-apiserver-cp-1'\'' '\''pod/kube-controller-manager-cp-1'\'' '\''pod/kube-scheduler-cp-1'\'' && kubectl --kubeconfig /etc/kubernetes/admin.conf --namespace kube-system wait --for=condition=Ready '\''pod/etcd-cp-1'\'' '\''pod/kube-apiserver-cp-1'\'' '\''pod/kube-controller-manager-cp-1'\'' '\''pod/kube-scheduler-cp-1'\''' >/dev/null 2>&1 || true
