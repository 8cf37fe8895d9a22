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
install -d -m 0700 /var/lib/slipway/bootstrap
rm -f /var/lib/slipway/bootstrap/complete
touch /var/lib/slipway/bootstrap/not-begun
if [ -f /var/lib/slipway/bootstrap/users.sh ]; then sh -eu /var/lib/slipway/bootstrap/users.sh; fi
if [ -f /var/lib/slipway/bootstrap/pre-kubeadm.sh ]; then sh -eu /var/lib/slipway/bootstrap/pre-kubeadm.sh; fi
if [ ! -e /var/lib/slipway/bootstrap/before-kubeadm.tar ] && { [ -f /var/lib/slipway/bootstrap/pre-kubeadm.sh ] || [ -f /var/lib/slipway/bootstrap/files ]; }; then
  mkdir -p -m 0700 /var/lib/kubelet
  mkdir -p /etc/kubernetes
  tar --create --file=/var/lib/slipway/bootstrap/before-kubeadm.tar.new --directory=/ etc/kubernetes var/lib/kubelet || [ $? -eq 1 ]
  mv -f /var/lib/slipway/bootstrap/before-kubeadm.tar.new /var/lib/slipway/bootstrap/before-kubeadm.tar
fi
rm -f /var/lib/slipway/bootstrap/not-begun
if [ ! -e /var/lib/slipway/bootstrap/kubeadm-done ]; then
kubeadm init --config /var/lib/slipway/bootstrap/kubeadm.yaml --skip-phases=control-plane/controller-manager,control-plane/scheduler,wait-control-plane,upload-config,upload-certs,mark-control-plane,bootstrap-token,kubelet-finalize,addon,show-join-command --skip-token-print --skip-certificate-key-print
echo "[slipway] Waiting for the API server of this Machine"
deadline=$(($(date +%s) + 240))
until curl --silent --show-error --max-time 5 --cacert /etc/kubernetes/pki/ca.crt --cert /etc/kubernetes/pki/apiserver-kubelet-client.crt --key /etc/kubernetes/pki/apiserver-kubelet-client.key https://172.30.4.10:6443/readyz >/dev/null 2>&1; do
  if [ "$(date +%s)" -ge "$deadline" ]; then curl --silent --show-error --max-time 5 --cacert /etc/kubernetes/pki/ca.crt --cert /etc/kubernetes/pki/apiserver-kubelet-client.crt --key /etc/kubernetes/pki/apiserver-kubelet-client.key https://172.30.4.10:6443/readyz; exit 1; fi
  if [ $((deadline - $(date +%s))) -gt 210 ]; then sleep 0.2; else sleep 3; fi
done
if [ -e /etc/kubernetes/super-admin.conf ] && [ -n "$(find /etc/kubernetes/manifests -mindepth 1 ! -name '.*' ! -name etcd.yaml ! -name kube-apiserver.yaml)" ]; then
echo "[slipway] Waiting for the API server of this Machine"
deadline=$(($(date +%s) + 240))
until curl --silent --show-error --fail-with-body --max-time 5 --cacert /etc/kubernetes/pki/ca.crt --cert /etc/kubernetes/pki/apiserver-kubelet-client.crt --key /etc/kubernetes/pki/apiserver-kubelet-client.key https://172.30.4.10:6443/readyz >/dev/null 2>&1; do
  if [ "$(date +%s)" -ge "$deadline" ]; then curl --silent --show-error --fail-with-body --max-time 5 --cacert /etc/kubernetes/pki/ca.crt --cert /etc/kubernetes/pki/apiserver-kubelet-client.crt --key /etc/kubernetes/pki/apiserver-kubelet-client.key https://172.30.4.10:6443/readyz; exit 1; fi
  if [ $((deadline - $(date +%s))) -gt 210 ]; then sleep 0.2; else sleep 3; fi
done
kubectl --kubeconfig /etc/kubernetes/super-admin.conf --server https://172.30.4.10:6443 --request-timeout=10s get clusterrolebinding kubeadm:cluster-admins >/dev/null 2>&1 ||
  kubectl --kubeconfig /etc/kubernetes/super-admin.conf --server https://172.30.4.10:6443 --request-timeout=10s create clusterrolebinding kubeadm:cluster-admins --clusterrole=cluster-admin --group=kubeadm:cluster-admins
fi
kubeadm init --config /var/lib/slipway/bootstrap/kubeadm.yaml --skip-phases=preflight,certs,kubeconfig,etcd,control-plane/apiserver,kubelet-start,wait-control-plane,kubelet-finalize --skip-token-print --skip-certificate-key-print
kubectl --kubeconfig /etc/kubernetes/admin.conf --server https://172.30.4.10:6443 --request-timeout=10s delete --raw /apis/rbac.authorization.k8s.io/v1/namespaces/kube-public/rolebindings/kubeadm:bootstrap-signer-clusterinfo >/dev/null || true
signer=ca.crt
if [ "$(grep -c 'END CERTIFICATE' /etc/kubernetes/pki/ca.crt)" -gt 1 ]; then signer=ca-signing.crt; sed '/END CERTIFICATE/q' /etc/kubernetes/pki/ca.crt >/etc/kubernetes/pki/$signer; fi
if grep -qs "cluster-signing-cert-file=/etc/kubernetes/pki/ca" /etc/kubernetes/manifests/kube-controller-manager.yaml && ! grep -q "signing-cert-file=/etc/kubernetes/pki/$signer" /etc/kubernetes/manifests/kube-controller-manager.yaml; then
  sed -i "s|\(cluster-signing-cert-file=/etc/kubernetes/pki/\).*|\1$signer|" /etc/kubernetes/manifests/kube-controller-manager.yaml
fi
if [ -e '/var/lib/kubelet/pki/kubelet-client-current.pem' ]; then
  sed -i -E 's#(client-(certificate|key))-data:.*#\1: /var/lib/kubelet/pki/kubelet-client-current.pem#' /etc/kubernetes/kubelet.conf
fi
if ! kubectl --kubeconfig /etc/kubernetes/kubelet.conf --namespace kube-system --request-timeout=10s get pod 'etcd-cp-1' >/dev/null 2>&1; then
echo "[slipway] Waiting for the API server of this Machine"
deadline=$(($(date +%s) + 240))
until curl --silent --show-error --fail-with-body --max-time 5 --cacert /etc/kubernetes/pki/ca.crt --cert /etc/kubernetes/pki/apiserver-kubelet-client.crt --key /etc/kubernetes/pki/apiserver-kubelet-client.key https://172.30.4.10:6443/readyz >/dev/null 2>&1; do
  if [ "$(date +%s)" -ge "$deadline" ]; then curl --silent --show-error --fail-with-body --max-time 5 --cacert /etc/kubernetes/pki/ca.crt --cert /etc/kubernetes/pki/apiserver-kubelet-client.crt --key /etc/kubernetes/pki/apiserver-kubelet-client.key https://172.30.4.10:6443/readyz; exit 1; fi
  if [ $((deadline - $(date +%s))) -gt 210 ]; then sleep 0.2; else sleep 3; fi
done
systemctl restart kubelet
fi
kubeadm init --config /var/lib/slipway/bootstrap/kubeadm.yaml --skip-phases=preflight,certs,kubeconfig,etcd,control-plane/apiserver,control-plane/controller-manager,control-plane/scheduler,kubelet-start,upload-config,upload-certs,mark-control-plane,bootstrap-token,kubelet-finalize,addon,show-join-command --skip-token-print --skip-certificate-key-print
touch /var/lib/slipway/bootstrap/kubeadm-done
fi
if [ -f /var/lib/slipway/bootstrap/post-kubeadm.sh ]; then sh -eu /var/lib/slipway/bootstrap/post-kubeadm.sh; fi
rm -f /var/lib/slipway/bootstrap/discovery.conf /var/lib/slipway/bootstrap/before-kubeadm.tar
touch /var/lib/slipway/bootstrap/complete
