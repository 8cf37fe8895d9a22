set -eu
if [ -e /var/lib/slipway/bootstrap/not-begun ]; then echo 'nothing of kubeadm is to be undone: a command of the manifest failed before it'; exit 0; fi
if [ -e /var/lib/slipway/bootstrap/kubeadm-done ] && [ ! -e /var/lib/slipway/bootstrap/complete ]; then echo 'nothing of kubeadm is to be undone: a command of the manifest failed after it'; exit 0; fi
systemctl stop kubelet || true
for container in $(timeout 5 ctr --namespace k8s.io containers list --quiet 'image~=kube-vip' 'labels."io.kubernetes.container.name"~=kube-vip' 2>/dev/null); do
  settings=$(timeout 5 ctr --namespace k8s.io containers info "$container" 2>/dev/null | tr -d ' \n' | sed -E 's/"--(address|vip)","/"address=/g')
  if timeout 5 ctr --namespace k8s.io tasks kill "$container" 2>/dev/null; then
    deadline=$(($(date +%s) + 5))
    while timeout 5 ctr --namespace k8s.io tasks list 2>/dev/null | grep -q "^$container .*RUNNING" && [ "$(date +%s)" -lt "$deadline" ]; do sleep 0.1; done
    timeout 5 ctr --namespace k8s.io tasks kill --signal SIGKILL "$container" 2>/dev/null || true
  fi
  echo "$settings" | grep -qE '"(cp_enable=(1|[tT])|--controlplane(=true)?")' || continue
  for name in $(echo "$settings" | grep -oE '"(address|vip_address|--address|--vip)=[^"]+' | cut -d = -f 2 | tr , ' '); do
    for address in $(getent ahosts "$name" | awk '$2 == "STREAM" { print $1 }'); do ip address flush to "$address" || true; done
  done
done
kubeadm reset --force --skip-phases=remove-etcd-member
running() { ctr --namespace k8s.io tasks list | awk '$3 == "RUNNING" { print $1 }'; }
while tasks=$(running); [ -n "$tasks" ]; do
  for task in $tasks; do ctr --namespace k8s.io tasks kill --all --signal SIGKILL "$task" 2>/dev/null || true; done
  sleep 0.2
done
rm -rf /etc/kubernetes/manifests /etc/kubernetes/pki /var/lib/etcd/member
rm -f /etc/kubernetes/*.conf
if systemctl is-active --quiet slipway-pod-network.service; then systemctl stop slipway-pod-network.service; fi
rm -f /var/lib/slipway/bootstrap/kubeadm-done /var/lib/slipway/bootstrap/post-kubeadm.state
if [ -e /var/lib/slipway/bootstrap/before-kubeadm.tar ]; then tar --extract --file=/var/lib/slipway/bootstrap/before-kubeadm.tar --directory=/; fi
