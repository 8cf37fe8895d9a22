import { quote } from '../kubeadm/quote.ts';
import { guardAgainstUpdates, removeUpdateGuards, writeLines } from './system/linux.ts';

/** Folder in which Slipway stores data on a host: which cluster uses it, and which software was installed. */
export const hostFolder = '/var/lib/slipway/host';
/** File with a copy of the line that Slipway added to authorized_keys for the cluster. */
export const clusterKeyPath = `${hostFolder}/authorized-key`;
/** File with the ID of the installed software. */
export const softwarePath = `${hostFolder}/software`;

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

/** Removes the cluster's key from authorized_keys, and undoes the other settings of `admitClusterScript`. */
export function removeClusterKeyScript(user: string): string {
  return `${removeUpdateGuards}
! rm ${networkManagerPath} 2>/dev/null || ! systemctl is-active --quiet NetworkManager || systemctl reload NetworkManager
if [ -s ${clusterKeyPath} ]; then
${withKeysFile(user)}
if [ -e "$keys" ]; then
  grep -vxFf ${clusterKeyPath} "$keys" >"$keys.slipway" || [ $? -eq 1 ]
  cat "$keys.slipway" >"$keys"
  rm -f "$keys.slipway"
fi
rm -f ${clusterKeyPath}
fi`;
}

function withKeysFile(user: string): string {
  return `home=$(getent passwd ${quote(user)} | cut -d: -f6)
keys=$home/.ssh/authorized_keys`;
}

/** Folder with the marks of take-overs. Cleaning a host keeps it, because the old installation still has the host's login. */
const marksOf = (clusterUid: string): string => `/var/lib/slipway-take-overs/${clusterUid}`;

export const readMarksScript = (clusterUid: string): string => `ls ${quote(marksOf(clusterUid))} 2>/dev/null`;

export function writeMarkScript(clusterUid: string, mark: string): string {
  return `install -D -m 0600 /dev/null ${quote(`${marksOf(clusterUid)}/${mark}`)}`;
}
