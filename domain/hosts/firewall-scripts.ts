import { quote } from '../kubeadm/quote.ts';
import { firewallTable as table } from './firewall.ts';
import { writeLines } from './system/linux.ts';

/** Holds `rules.nft`, which changes with the manifest, `machines`, which changes with the hosts, and `logins`, where Slipway comes from. */
export const firewallFolder = '/etc/slipway/firewall';
export const firewallUnit = 'slipway-firewall.service';
const unitPath = `/etc/systemd/system/${firewallUnit}`;

/** Replaces the table in one transaction. */
const load = [
  'set -eu',
  'PATH=$PATH:/usr/sbin:/sbin',
  `cd ${firewallFolder}`,
  'elements=$(for set in machines logins; do',
  `  sed -e "/:/s/.*/add element ${table} \${set}6 { & }/" -e t -e "s/..*/add element ${table} \${set}4 { & }/" $set`,
  'done)',
  `printf '%s\\n' "$(cat rules.nft)" "$elements" | nft -f -`,
];

/** Follows nftables.service, whose default file flushes all tables. */
const unit = [
  '[Unit]',
  "Description=Closes the ports of Slipway's cluster to others",
  'DefaultDependencies=no',
  'After=local-fs.target nftables.service',
  'Wants=network-pre.target',
  'Before=network-pre.target kubelet.service',
  'PartOf=nftables.service',
  'ReloadPropagatedFrom=nftables.service',
  '[Service]',
  'Type=oneshot',
  'RemainAfterExit=yes',
  `ExecStart=/bin/sh ${firewallFolder}/load`,
  `ExecReload=/bin/sh ${firewallFolder}/load`,
  '[Install]',
  'WantedBy=multi-user.target nftables.service',
];

/** Sets $connection to sshd's SSH_CONNECTION. sudo removes that variable, so this searches the parent processes. */
export const findSshConnection = `pid=$$ connection=
while [ -z "$connection" ] && [ "\${pid:-0}" -gt 1 ]; do
  connection=$(tr '\\0' '\\n' 2>/dev/null <"/proc/$pid/environ" | sed -n 's/^SSH_CONNECTION=\\([0-9a-fA-F.: ]*\\).*/\\1/p')
  pid=$(sed -n 's/^PPid:[[:space:]]*//p' "/proc/$pid/status")
done`;

/** Records the hosts' addresses, and this login's among the last eight. Sets $changed if a file has changed. */
function noteAddresses(addresses: readonly string[]): string {
  return `cd ${firewallFolder}
exec 9<.
flock -w 20 9
changed=
put() { cat >"$1.new"; sync "$1.new"; mv "$1.new" "$1"; }
machines=${quote(addresses.join('\n'))}
[ "$machines" = "$(cat machines 2>/dev/null)" ] || { echo "$machines" | put machines; changed=yes; }
${findSshConnection}
from=\${connection%% *}
grep -qsxF "$from" logins || { { tail -n 7 logins 2>/dev/null || true; echo "$from"; } | put logins; changed=yes; }`;
}

/** Gives a host these rules, now and at each boot. Keeps the former rules if the kernel refuses them. */
export function setFirewallScript(rules: string, addresses: readonly string[]): string {
  return `# shellcheck disable=SC2034
set -eu
PATH=$PATH:/usr/sbin:/sbin
rules=${quote(rules)}
echo "$rules" | nft --check -f -
mkdir -p ${firewallFolder}
${noteAddresses(addresses)}
echo "$rules" | put rules.nft
printf '%s\\n' ${load.map(quote).join(' ')} | put load
${writeLines(unitPath, unit)}
systemctl enable --quiet ${firewallUnit}
sh load
systemctl start ${firewallUnit}`;
}

/** Admits exactly these hosts, and loads the table again if somebody has flushed it. Does nothing on a host without the firewall. */
export function admitHostsScript(addresses: readonly string[]): string {
  return `set -eu
PATH=$PATH:/usr/sbin:/sbin
[ -d ${firewallFolder} ] || exit 0
${noteAddresses(addresses)}
# An owner who has stopped the unit and deleted the table keeps it that way.
systemctl is-active --quiet ${firewallUnit} || exit 0
[ -z "$changed" ] && nft list chain ${table} input 2>/dev/null | grep -q drop || sh load`;
}

export const removeFirewallScript = `if [ -d ${firewallFolder} ]; then
systemctl disable --quiet --now ${firewallUnit} 2>/dev/null
rm -rf ${unitPath} ${firewallFolder}
PATH=$PATH:/usr/sbin:/sbin nft delete table ${table} 2>/dev/null
systemctl daemon-reload
fi`;
