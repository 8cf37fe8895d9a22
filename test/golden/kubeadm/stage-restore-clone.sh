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
if [ ! -d /var/lib/etcd/member ]; then
  rm -rf /var/lib/etcd/restored
  mkdir -p -m 0700 /var/lib/etcd
  etcdutl snapshot restore /var/lib/slipway/restore/b-1/etcd-snapshot.db --data-dir /var/lib/etcd/restored --name cp-1 --initial-cluster cp-1=https://172.30.4.10:2380 --initial-advertise-peer-urls https://172.30.4.10:2380 --initial-cluster-token slipway-b-1-1 --bump-revision 1000000000 --mark-compacted
  mv -T /var/lib/etcd/restored/member /var/lib/etcd/member
  rmdir /var/lib/etcd/restored
fi
kubeadm init --config /var/lib/slipway/bootstrap/kubeadm.yaml --skip-phases=control-plane/controller-manager,control-plane/scheduler,wait-control-plane,upload-config,upload-certs,mark-control-plane,bootstrap-token,kubelet-finalize,addon,show-join-command --skip-token-print --skip-certificate-key-print --ignore-preflight-errors=DirAvailable--var-lib-etcd
echo "[slipway] Waiting for the API server of this Machine"
deadline=$(($(date +%s) + 240))
until curl --silent --show-error --max-time 5 --cacert /etc/kubernetes/pki/ca.crt --cert /etc/kubernetes/pki/apiserver-kubelet-client.crt --key /etc/kubernetes/pki/apiserver-kubelet-client.key https://172.30.4.10:6443/readyz >/dev/null 2>&1; do
  if [ "$(date +%s)" -ge "$deadline" ]; then curl --silent --show-error --max-time 5 --cacert /etc/kubernetes/pki/ca.crt --cert /etc/kubernetes/pki/apiserver-kubelet-client.crt --key /etc/kubernetes/pki/apiserver-kubelet-client.key https://172.30.4.10:6443/readyz; exit 1; fi
  if [ $((deadline - $(date +%s))) -gt 210 ]; then sleep 0.2; else sleep 3; fi
done
kubeconfig=/etc/kubernetes/super-admin.conf
[ -s "$kubeconfig" ] || kubeconfig=/etc/kubernetes/admin.conf
set_webhooks_aside() {
  webhooks=$(kubectl --kubeconfig "$kubeconfig" --server 'https://172.30.4.10:6443' --request-timeout=10s get MutatingWebhookConfiguration,ValidatingWebhookConfiguration --output 'go-template={{range $c := .items}}{{range $w := .webhooks}}{{if eq .failurePolicy "Fail"}}{{range .rules}}{{range .apiGroups}}{{if eq . "*" "" "apps" "certificates.k8s.io" "coordination.k8s.io" "discovery.k8s.io" "rbac.authorization.k8s.io" "storage.k8s.io"}}{{$c.kind}}/{{$c.metadata.name}} {{println $w.name}}{{end}}{{end}}{{end}}{{end}}{{end}}{{end}}') || return 1
  printf '%s' "$webhooks" | sort -u | while read -r configuration webhook; do
    kubectl --kubeconfig "$kubeconfig" --server 'https://172.30.4.10:6443' --request-timeout=10s patch "$configuration" --patch '{"webhooks":[{"name":"'"$webhook"'","matchConditions":[{"name":"slipway.dev/recovery","expression":"!(request.userInfo.?groups.orValue([]).exists(g, g in [\"system:nodes\"]) || (request.userInfo.?username.orValue(\"\") in [\"kubernetes-admin\",\"kubernetes-super-admin\"] && (request.resource.resource != \"pods\" || request.operation == \"DELETE\" || request.?subResource.orValue(\"\") in [\"binding\", \"status\"])) || ((request.userInfo.?username.orValue(\"\") in [\"system:apiserver\",\"system:kube-controller-manager\",\"system:kube-scheduler\"] || request.userInfo.?groups.orValue([]).exists(g, g in [\"system:bootstrappers\",\"system:serviceaccounts:kube-system\"])) && (request.?namespace.orValue(\"\") in [\"\",\"kube-public\",\"kube-node-lease\"] || (request.?namespace.orValue(\"\") in [\"kube-system\"] && ((request.resource.resource != \"pods\" || request.operation == \"DELETE\" || request.?subResource.orValue(\"\") in [\"binding\", \"status\"]) || (object.?spec.?hostNetwork.orValue(false) || object.?spec.?priorityClassName.orValue(\"\").startsWith(\"system-\")))) || request.resource.resource in [\"endpoints\", \"endpointslices\"] || (request.resource.resource == \"configmaps\" && request.?name.orValue(\"\") == \"kube-root-ca.crt\"))))"}]}]}' || exit 1
  done
}
deadline=$(($(date +%s) + 240))
until set_webhooks_aside; do
  if [ "$(date +%s)" -ge "$deadline" ]; then echo "the admission webhooks of the backup could not be set aside" >&2; exit 1; fi
  sleep 0.5
done
own_kubectl() { kubectl --kubeconfig "$kubeconfig" --server 'https://172.30.4.10:6443' --request-timeout=10s "$@"; }
with_each() {
  resource=$1 condition=$2
  shift 2
  found=$(own_kubectl get "$resource" --all-namespaces --output 'go-template={{range .items}}{{if '"$condition"'}}{"apiVersion":"{{.apiVersion}}","kind":"{{.kind}}","metadata":{"name":"{{.metadata.name}}"{{with .metadata.namespace}},"namespace":"{{.}}"{{end}}}}{{end}}{{end}}') || return 1
  [ -z "$found" ] || printf '%s' "$found" | own_kubectl "$@" --filename -
}
save_and_delete() {
  if [ ! -e /var/lib/slipway/restore/b-1/"$1" ]; then with_each "$1" "$2" get --output json >/var/lib/slipway/restore/b-1/saving && mv /var/lib/slipway/restore/b-1/saving /var/lib/slipway/restore/b-1/"$1" || return 1; fi
  with_each "$1" "$2" patch --type merge --patch '{"metadata":{"finalizers":null}}' && with_each "$1" "$2" delete --wait=false --ignore-not-found
}
make_anew() {
  [ -s /var/lib/slipway/restore/b-1/"$1" ] || return 0
  objects=$(own_kubectl patch --local --filename /var/lib/slipway/restore/b-1/"$1" --type merge --patch "$2" --output json) || return 1
  said=$(printf '%s' "$objects" | own_kubectl create --filename - 2>&1 >/dev/null) && return 0
  ! printf '%s\n' "$said" | grep -vE '^Warning:|because it is being terminated' >&2
}
keep_volumes() {
  [ -s /var/lib/slipway/restore/b-1/persistentvolumes ] || return 0
  own_kubectl --namespace kube-system delete secret slipway-detached-volumes --ignore-not-found &&
    gzip </var/lib/slipway/restore/b-1/persistentvolumes | own_kubectl --namespace kube-system create secret generic slipway-detached-volumes --from-file=volumes=/dev/stdin
}
keep_snapshots() {
  defined=$(own_kubectl get customresourcedefinition volumesnapshotcontents.snapshot.storage.k8s.io --ignore-not-found --output name) || return 1
  [ -z "$defined" ] || with_each volumesnapshotcontents.snapshot.storage.k8s.io true patch --type merge --patch '{"spec":{"deletionPolicy":"Retain"}}'
}
detach_clone() {
  with_each nodes .metadata.finalizers patch --type merge --patch '{"metadata":{"finalizers":null}}' &&
    save_and_delete volumeattachments true &&
    save_and_delete persistentvolumes 'not (or .spec.local .spec.hostPath)' && keep_volumes && keep_snapshots &&
    # Quotas count the deleted objects until the controller manager runs, which also restores this field.
    with_each resourcequotas true patch --subresource status --type merge --patch '{"status":{"hard":null}}' &&
    save_and_delete services 'eq .spec.type "LoadBalancer"' && make_anew services '{"metadata":{"finalizers":null,"annotations":{"loadbalancer.openstack.org/load-balancer-id":null}},"spec":{"loadBalancerClass":"slipway.dev/detached"}}' &&
    save_and_delete persistentvolumeclaims 'not .spec.volumeName' && make_anew persistentvolumeclaims '{}'
}
deadline=$(($(date +%s) + 240))
until detach_clone; do
  if [ "$(date +%s)" -ge "$deadline" ]; then echo "the clone could not be detached from the balancers and volumes of the original" >&2; exit 1; fi
  sleep 0.5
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
kubeadm init --config /var/lib/slipway/bootstrap/kubeadm.yaml --skip-phases=preflight,certs,kubeconfig,etcd,control-plane/apiserver,kubelet-start,wait-control-plane,kubelet-finalize,addon --skip-token-print --skip-certificate-key-print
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
kubeadm init phase upload-config kubeadm --config /var/lib/slipway/bootstrap/kubeadm.yaml
touch /var/lib/slipway/bootstrap/kubeadm-done
fi
if [ -f /var/lib/slipway/bootstrap/post-kubeadm.sh ]; then sh -eu /var/lib/slipway/bootstrap/post-kubeadm.sh; fi
rm -f /var/lib/slipway/bootstrap/discovery.conf /var/lib/slipway/bootstrap/before-kubeadm.tar
touch /var/lib/slipway/bootstrap/complete
