import { hostsFolder, ownConfigPath } from './egress-scripts.ts';
import { firewallFolder } from './firewall-scripts.ts';
import { issuedCertificates, issuedKubeconfigs } from '../kubeadm/certificate-scripts.ts';
import { encryptionConfigPath } from '../kubeadm/paths.ts';
import { hostFolder, releasedPath } from './machine-scripts.ts';
import { quote } from '../kubeadm/quote.ts';
import { criSocket } from '../kubeadm/node-registration.ts';
import { addressFolder } from '../kubeadm/virtual-address.ts';

const pki = '/etc/kubernetes/pki';

/** Folders and files by which other Kubernetes distributions on a host are recognised. */
const otherTools: Readonly<Record<string, string>> = {
  k3s: '/etc/rancher/k3s /var/lib/rancher/k3s',
  RKE2: '/etc/rancher/rke2 /var/lib/rancher/rke2',
  k0s: '/etc/k0s /var/lib/k0s',
  MicroK8s: '/var/snap/microk8s',
  'another Slipway': `${hostFolder}/authorized-key`,
};

/** Certificates to read: paths below kubeadm's certificate folder, without file extension. */
const certificates = ['ca', 'front-proxy-ca', 'etcd/ca', ...issuedCertificates];
/** Private keys without which no further control-plane Machine can be created. */
export const authorityKeys = ['ca.key', 'front-proxy-ca.key', 'etcd/ca.key', 'sa.key'] as const;

const printing = `LC_ALL=C PATH=$PATH:/usr/local/bin:/usr/sbin:/sbin; export LC_ALL PATH
say() { printf '%s=%s\\n' "$1" "$2"; }
# Prints a file's mode, owner, content and path. The content is "-" unless it is a small regular file.
copy() {
  [ -e "$2" ] || return 0
  content=-
  if [ -f "$2" ] && [ "$(wc -c <"$2")" -le 65536 ]; then content=$(base64 -w 0 "$2"); fi
  say "$1" "$(stat -L -c '%a %u:%g' "$2") $content $2"
}
echo`;

/** Prints the command line of the running kubelet, and all files that configure it. */
const lookAtKubelet = `pid=$(systemctl show --property=MainPID --value kubelet 2>/dev/null)
words=$(tr '\\0' '\\n' 2>/dev/null <"/proc/\${pid:-0}/cmdline")
say kubelet-command "$(printf %s "$words" | base64 -w 0)"
flag() { printf '%s\\n' "$words" | sed -n "s/^--$1=//p; /^--$1\\$/{n;p;}" | tail -n 1; }
for file in /var/lib/kubelet/kubeadm-flags.env /etc/default/kubelet /etc/sysconfig/kubelet; do copy kubelet-variables "$file"; done
for file in /etc/systemd/system/kubelet.service.d/*.conf; do copy kubelet-unit "$file"; done
config=$(flag config) folder=$(flag config-dir)
[ -n "$words" ] || folder=/etc/kubernetes/kubelet.conf.d
[ -n "$config" ] || config=/var/lib/kubelet/config.yaml
copy kubelet-config "$config"
[ ! -d "$folder" ] || find -L "$folder" -type f -name '*.conf' | sort | while IFS= read -r file; do copy kubelet-drop-in "$file"; done`;

/** Prints the configuration of the running containerd beside its defaults, and the registries that have files. Needs `lookAtKubelet`. */
const lookAtContainerd = `if [ -n "$words" ]; then
  process=/proc/$(systemctl show --property=MainPID --value containerd 2>/dev/null)
  words=$(tr '\\0' '\\n' 2>/dev/null <"$process/cmdline" | sed -E 's/^-(c|config)(=|$)/--config\\2/')
  config=$(flag config)
  used=$(timeout 20 "$process/exe" --config "\${config:-${ownConfigPath}}" config dump 2>/dev/null)
  say containerd "$(printf %s "$used" | base64 -w 0)"
  say containerd-defaults "$(timeout 20 "$process/exe" config default 2>/dev/null | base64 -w 0)"
  { printf '%s\\n' "$words" | grep -oE '^--(root|state)'; tr '\\0' '\\n' 2>/dev/null <"$process/environ" | grep -iE '^https?_proxy=.' | cut -d = -f 1; } | sed 's/^/containerd-unit=/'
  for folder in ${hostsFolder} $(printf '%s\\n' "$used" | sed -n 's/^ *config_path = .\\(.*\\).$/\\1/p' | tr : ' '); do
    find -L "$folder" -mindepth 2 -maxdepth 2 -type f -printf 'containerd-registry=%h\\n' 2>/dev/null
  done | sort -u
  ! systemd-detect-virt --quiet --container || say container yes
fi`;

/**
 * Prints the static Pods that the host's own kubeadm writes from the cluster's configuration. Its dry run writes only to a temporary
 * folder. It gets an empty environment, because it copies proxy variables into the Pods.
 */
const renderStaticPods = `render() {
  own=$(sed -n 's/.*advertise-address.endpoint: *//p' /etc/kubernetes/manifests/kube-apiserver.yaml | tr -d "\\"'")
  timeout 20 kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir "$1/cache" --namespace kube-system get configmap kubeadm-config --output 'jsonpath={.data.ClusterConfiguration}' >"$1/config" || return
  minor=$(kubeadm version --output short | cut -d . -f 1,2)
  grep -q "^kubernetesVersion: *\${minor}[.]" "$1/config" || { echo "It has kubeadm \${minor:-in no version}."; return 1; }
  printf '\\n---\\napiVersion: kubeadm.k8s.io/v1beta4\\nkind: InitConfiguration\\nnodeRegistration: {name: node, criSocket: "${criSocket}"}\\nlocalAPIEndpoint: {advertiseAddress: "%s", bindPort: %s}\\n' "\${own%:*}" "\${own##*:}" >>"$1/config"
  for phase in 'control-plane all' 'etcd local'; do
    env -i PATH="$PATH" KUBEADM_INIT_DRYRUN_DIR="$1" timeout 20 kubeadm init phase $phase --config "$1/config" --dry-run >/dev/null 2>&1 || { echo "kubeadm init phase $phase --dry-run fails with the cluster's configuration."; return 1; }
  done
}
if [ -e /etc/kubernetes/admin.conf ] && scratch=$(mktemp -d); then
  why=$(render "$scratch" 2>/dev/null) || say unrendered "$why"
  for file in "$scratch"/*.yaml; do copy rendered "$file"; done
  rm -rf "$scratch"
  server=$(sed -n 's|^ *server: *https://\\([^:/]*\\).*|\\1|p' /etc/kubernetes/admin.conf | head -n 1)
  for address in $(getent ahostsv4 "$server" | cut -d ' ' -f 1 | sort -u); do [ -z "$(ip -4 -o address show to "$address")" ] || say endpoint "$address"; done
fi`;

/**
 * Prints facts about a kubeadm cluster on a host, one per line as "name=value". Certificates are printed as base64 of
 * their PEM. For private keys only the missing ones are listed. The output has secrets: those in static Pods and containerd's configuration, and the keys for Secrets of a
 * cluster that Slipway has released. Changes nothing.
 */
export const lookForKubeadmScript = `${printing}
# A kubelet's file has the key beside its certificate.
certificate() { [ ! -s "$2" ] || say certificate "$1 $(sed -n '/-BEGIN CERTIFICATE-/,/-END CERTIFICATE-/p' "$2" | base64 -w 0)"; }
embedded() { [ ! -s "$2" ] || say certificate "$1 $(sed -n 's/^ *client-certificate-data: *//p' "$2" | head -n 1)"; }
${Object.entries(otherTools)
  .map(([name, paths]) => `for path in ${paths}; do [ ! -e "$path" ] || { say tool '${name}'; break; }; done`)
  .join('\n')}
embedded kubelet /etc/kubernetes/kubelet.conf
certificate kubelet /var/lib/kubelet/pki/kubelet-client-current.pem
certificate authority ${pki}/ca.crt
${lookAtKubelet}
${lookAtContainerd}
for file in /etc/kubernetes/manifests/*; do [ ! -f "$file" ] || copy manifest "$file"; done
say interface "$(ip -4 route show default 2>/dev/null | sed -n 's/.* dev \\([^ ]*\\).*/\\1/p' | head -n 1)"
if [ -e /etc/kubernetes/manifests/kube-apiserver.yaml ]; then
  say control-plane yes
  [ ! -e /etc/kubernetes/manifests/etcd.yaml ] || say etcd yes
  for name in ${certificates.join(' ')}; do certificate "$name" "${pki}/$name.crt"; done
  for name in ${issuedKubeconfigs.join(' ')}; do embedded "$name.conf" "/etc/kubernetes/$name.conf"; done
${renderStaticPods}
  for name in ${authorityKeys.join(' ')}; do [ -s "${pki}/$name" ] || say missing-key "$name"; done
  say service-accounts "$(sha256sum <${pki}/sa.pub | cut -d' ' -f1)"
  grep -sH virtual_router_id ${addressFolder}/*.conf | sed -E 's|.*/(.*)[.]conf: *virtual_router_id|virtual-address=\\1|'
  if [ -e ${releasedPath} ]; then
    say released "$(cat ${releasedPath})"
    say firewall "$(base64 -w 0 ${firewallFolder}/rules.nft 2>/dev/null)"
    for file in ${encryptionConfigPath} /etc/kubernetes/slipway/*; do [ ! -f "$file" ] || say file "$file $(base64 -w 0 "$file")"; done
  fi
fi
say end yes
`;

/** Prints the files at and below these paths. A folder with more than 50 files is printed as one file without content. */
export const readFilesScript = (paths: readonly string[]): string => `${printing}
for path in ${paths.map((path) => quote(path)).join(' ')}; do
  found=$(timeout 20 find -L "$path" ! -type d 2>/dev/null | head -n 51 | sort)
  if [ "$path" != ${pki} ] && [ "$(echo "$found" | wc -l)" -gt 50 ]; then found=$path; fi
  [ "$path" != ${pki} ] || found=$(find -L ${pki} ! -type d | grep -vxF "$(printf '${pki}/%s\\n' ${authorityKeys.join(' ')})" | sort)
  echo "$found" | while IFS= read -r file; do copy used "$file"; done
done
say end yes
`;

/** Prefix of the heading lines that separate the answers of API server and etcd in the script's output. No line of JSON has it. */
export const partMark = '== ';

const images = '.spec.template.spec.containers[*].image';

/**
 * Prints what the API server and etcd report about a cluster, each part after a line with its name. Runs on a
 * control-plane Machine and changes nothing.
 */
export const readClusterScript = `LC_ALL=C PATH=$PATH:/usr/local/bin:/usr/sbin:/sbin
export LC_ALL PATH
part() { printf '\\n${partMark}%s\\n' "$1"; }
kube() { timeout 60 kubectl --kubeconfig /etc/kubernetes/admin.conf --request-timeout=30s "$@"; }
command -v kubectl >/dev/null || { echo "it has no kubectl" >&2; exit 1; }
part nodes; kube get nodes -o json || exit 1
part kubeadm; kube -n kube-system get configmap kubeadm-config -o json --ignore-not-found || exit 1
part kubelet; kube -n kube-system get configmap kubelet-config -o json --ignore-not-found || exit 1
part proxy; kube -n kube-system get configmap kube-proxy -o json --ignore-not-found || exit 1
part proxy-pod; kube -n kube-system get daemonset kube-proxy -o 'jsonpath={.spec.template}' --ignore-not-found || exit 1
part workloads; kube get daemonsets,deployments --all-namespaces --no-headers -o 'custom-columns=:.kind,:.metadata.namespace,:.metadata.name,:${images}' || exit 1
part administrators; kube get clusterrolebinding kubeadm:cluster-admins --ignore-not-found -o name || exit 1
# A host has etcdctl where somebody has put it there; etcd's own container always has.
etcdctl=$(command -v etcdctl || echo "/proc/$(pgrep -xo etcd)/root/usr/local/bin/etcdctl")
etcd() { "$etcdctl" --endpoints=https://127.0.0.1:2379 --cacert=${pki}/etcd/ca.crt --cert=${pki}/etcd/server.crt --key=${pki}/etcd/server.key --command-timeout=5s "$@" -w json; }
if [ -e ${pki}/etcd/server.crt ]; then
  part members; etcd member list || exit 1
  # Their exit codes tell of single members that do not answer.
  part health; etcd endpoint health --cluster
  part status; etcd endpoint status --cluster
fi
part end
`;

/** Prints the files that all control-plane Machines of a cluster share, including private keys: name and base64 content. */
export const readAuthoritiesScript = `cd ${pki} || exit 1
for name in ca.crt front-proxy-ca.crt etcd/ca.crt sa.pub ${authorityKeys.join(' ')}; do echo "$name $(base64 -w 0 "$name" 2>/dev/null)"; done
`;

/** Tools that Slipway installs on the Machines of an adopted kubeadm cluster, from its software archive for hosts. */
export const ownTools = [
  'usr/bin/etcdctl',
  'usr/bin/etcdutl',
  'usr/bin/node-problem-detector',
  'etc/systemd/system/node-problem-detector.service',
] as const;

export const hasToolsScript = `for file in ${ownTools.join(' ')}; do [ -e "/$file" ] || exit 1; done`;
/** Unpacks the tools that an adopted host lacks from the tar archive on standard input. Never overwrites existing files. */
export const bringToolsScript = 'tar --extract --file=- --directory=/ --no-same-owner --skip-old-files && systemctl daemon-reload';
