import { SAFEGUARD_NAMES, type Safeguards } from '../../api/safeguards.ts';
import { quote } from '../kubeadm/quote.ts';
import { guardAgainstUpdates, removeUpdateGuards, writeLines } from './system/linux.ts';
import { clusterKeyPath } from '../kubeadm/paths.ts';
import { publicClusterInfo } from '../kubeadm/cluster-info.ts';

/** Folder in which Slipway stores data on a host: which cluster uses it, and which software was installed. */
export const hostFolder = '/var/lib/slipway/host';
/** File with the ID of the installed software. */
export const softwarePath = `${hostFolder}/software`;
/** File with the names of the safeguards that the host's cluster had when it was released, separated by spaces. */
export const releasedPath = `${hostFolder}/released-safeguards`;

const networkManagerPath = '/etc/NetworkManager/conf.d/slipway.conf';
/** Keeps NetworkManager from changing the addresses and routes of flannel's and Calico's interfaces. It ignores Pods' veth by itself. */
const unmanagedLinks = [
  '[device-slipway]',
  `match-device=${['flannel*', 'cni0', 'cali*', 'tunl0', 'vxlan.calico'].map((name) => `interface-name:${name}`).join(',')}`,
  'managed=0',
];

/**
 * Authorizes the cluster's SSH key on a host that becomes a Machine, and keeps automatic updates from restarting the container runtime. The
 * SSH key of the host's administrator is used only to manage the inventory.
 */
export function admitClusterScript({ user, authorizedKey }: { readonly user: string; readonly authorizedKey: string }): string {
  return `set -eu
install -d -m 0700 ${hostFolder}
${withKeysFile(user)}
install -d -m 0700 -o ${quote(user)} "$home/.ssh"
[ -e "$keys" ] || install -m 0600 -o ${quote(user)} /dev/null "$keys"
printf '%s\\n' ${quote(authorizedKey)} >${clusterKeyPath}
# A last line may have no end.
grep -qxF ${quote(authorizedKey)} "$keys" || { [ -z "$(tail -c 1 "$keys")" ] || echo >>"$keys"; cat ${clusterKeyPath} >>"$keys"; }
${guardAgainstUpdates}
if systemctl is-active --quiet NetworkManager; then
  ${writeLines(networkManagerPath, unmanagedLinks)}
  systemctl reload NetworkManager
fi
`;
}

/** Authorizes the cluster's key again, which a tool such as Ansible removes when it rewrites authorized_keys. */
export function restoreClusterKeyScript(user: string): string {
  return `${withLockedKeys(user)}
[ -s ${clusterKeyPath} ] || exit 0
missing=$(grep -vxFf "$keys" ${clusterKeyPath}) || exit 0
[ -z "$(tail -c 1 "$keys")" ] || echo >>"$keys"
echo "$missing" >>"$keys"`;
}

/** Removes the cluster's key from authorized_keys, and undoes the other settings of `admitClusterScript`. */
export function removeClusterKeyScript(user: string): string {
  return `${removeUpdateGuards}
! rm ${networkManagerPath} 2>/dev/null || ! systemctl is-active --quiet NetworkManager || systemctl reload NetworkManager
${revokeClusterKey(user)}`;
}

/** Removes the key of a released cluster, and notes its safeguards for a later adoption. Keeps the settings that a Node needs. */
export function leaveHostScript(user: string, safeguards: Safeguards): string {
  return `set -eu
install -d -m 0700 ${hostFolder}
echo ${quote(SAFEGUARD_NAMES.filter((name) => safeguards[name] === true).join(' '))} >${releasedPath}
${revokeClusterKey(user)}`;
}

/** Lets a key log in for two minutes, and removes the lines of such keys that have expired. Sessions that have begun go on. */
export function lendKeyScript({ user, publicKey }: { readonly user: string; readonly publicKey: string }): string {
  return `set -eu
${withLockedKeys(user)}
now=$(date +%s)
sed -n 's/.* slipway-until-\\([0-9]*\\)$/\\1/p' "$keys" | while read -r end; do
  [ "$end" -ge "$now" ] || sed -i --follow-symlinks "/ slipway-until-$end$/d" "$keys"
done
end=$((now + 120))
[ -z "$(tail -c 1 "$keys")" ] || echo >>"$keys"
printf 'expiry-time="%s" %s slipway-until-%s\\n' "$(date -d "@$end" +%Y%m%d%H%M%S)" ${quote(publicKey.split(' ', 2).join(' '))} "$end" >>"$keys"`;
}

const withKubectl = `set -eu
PATH=$PATH:/usr/local/bin
kube() { kubectl --kubeconfig /etc/kubernetes/admin.conf --namespace kube-system --request-timeout=20s "$@"; }`;

const nodeMarks = [
  'cluster-name',
  'cluster-namespace',
  'machine',
  'owner-kind',
  'owner-name',
  'labels-from-machine',
  'annotations-from-machine',
  'taints-from-machine',
];

/**
 * Removes the annotations that tie Nodes to Machines. An adoption would take them for Cluster API's, and remove the labels and taints that
 * they list. Runs on a control plane.
 */
export const unmarkNodesScript = `${withKubectl}
kube annotate nodes --all ${nodeMarks.map((name) => `cluster.x-k8s.io/${name}-`).join(' ')}`;

/**
 * Makes kubelets that join with plain kubeadm request a serving certificate, without which the API server refuses them. Slipway's own
 * Machines have this setting in a drop-in file. Runs on a control plane.
 */
export const requestServingCertificatesScript = `${withKubectl}
config=$(kube get configmap kubelet-config -o 'jsonpath={.data.kubelet}')
{
  printf 'data:\\n  kubelet: |\\n'
  printf '%s\\n' "$config" | sed '/^serverTLSBootstrap:/d; s/^/    /'
  echo '    serverTLSBootstrap: true'
} | kube patch configmap kubelet-config --patch-file /dev/stdin`;

/** Lets `kubeadm join` find the cluster with a token again. Runs on a control plane. */
export const showClusterInfoScript = `${withKubectl}
name=${publicClusterInfo.metadata.name}
kube --namespace kube-public get rolebinding "$name" >/dev/null 2>&1 ||
  kube --namespace kube-public create rolebinding "$name" --role "$name" --user system:anonymous`;

/** Removes the cluster's key, and the keys that `lendKeyScript` has left. */
function revokeClusterKey(user: string): string {
  return `if [ -s ${clusterKeyPath} ]; then
${withKeysFile(user)}
if [ -e "$keys" ]; then
  exec 8<"$home/.ssh"; flock 8
  grep -vxFf ${clusterKeyPath} "$keys" >"$keys.slipway" || [ $? -eq 1 ]
  sed '/ slipway-until-[0-9]*$/d' "$keys.slipway" >"$keys"
  rm -f "$keys.slipway"
fi
rm -f ${clusterKeyPath}
exec 8<&-
fi`;
}

function withLockedKeys(user: string): string {
  return `${withKeysFile(user)}
exec 8<"$home/.ssh"; flock 8`;
}

export function withKeysFile(user: string): string {
  return `home=$(getent passwd ${quote(user)} | cut -d: -f6)
keys=$home/.ssh/authorized_keys`;
}

/** Folder with the marks of take-overs. Cleaning a host keeps it, because the old installation still has the host's login. */
const marksOf = (clusterUid: string): string => `/var/lib/slipway-take-overs/${clusterUid}`;

export const readMarksScript = (clusterUid: string): string => `ls ${quote(marksOf(clusterUid))} 2>/dev/null`;

export function writeMarkScript(clusterUid: string, mark: string): string {
  return `mkdir -p ${quote(marksOf(clusterUid))} && install -m 0600 /dev/null ${quote(`${marksOf(clusterUid)}/${mark}`)}`;
}
