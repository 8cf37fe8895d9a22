import { quote } from '../kubeadm/quote.ts';

/** Folder in which Slipway stores data on a host: which cluster uses it, and which software was installed. */
export const hostFolder = '/var/lib/slipway/host';
/** File with a copy of the line that Slipway added to authorized_keys for the cluster. */
const keyPath = `${hostFolder}/authorized-key`;
/** File with the ID of the installed software. */
export const softwarePath = `${hostFolder}/software`;

/** Files that keep unattended-upgrades and needrestart from restarting the container runtime on many Nodes at once. */
const updateGuards: Readonly<Record<string, string>> = {
  '/etc/apt/apt.conf.d/90slipway': 'Unattended-Upgrade::Package-Blacklist { "containerd"; "runc$"; };',
  '/etc/needrestart/conf.d/slipway.conf': '$nrconf{override_rc}{qr(^(containerd|kubelet|slipway-))} = 0;',
};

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
printf '%s\\n' ${quote(authorizedKey)} >${keyPath}
# A last line may have no end.
grep -qxF ${quote(authorizedKey)} "$keys" || { [ -z "$(tail -c 1 "$keys")" ] || echo >>"$keys"; cat ${keyPath} >>"$keys"; }
mkdir -p /etc/needrestart/conf.d
${Object.entries(updateGuards)
  .map(([path, line]) => `printf '%s\\n' ${quote(line)} >${path}; chmod 0644 ${path}`)
  .join('\n')}
`;
}

/** Removes the cluster's key from authorized_keys, and allows automatic updates again. */
export function removeClusterKeyScript(user: string): string {
  return `rm -f ${Object.keys(updateGuards).join(' ')}
if [ -s ${keyPath} ]; then
${withKeysFile(user)}
if [ -e "$keys" ]; then
  grep -vxFf ${keyPath} "$keys" >"$keys.slipway" || [ $? -eq 1 ]
  cat "$keys.slipway" >"$keys"
  rm -f "$keys.slipway"
fi
rm -f ${keyPath}
fi`;
}

function withKeysFile(user: string): string {
  return `home=$(getent passwd ${quote(user)} | cut -d: -f6)
keys=$home/.ssh/authorized_keys`;
}
