import { quote } from '../kubeadm/quote.ts';
import { firewallTable as table } from './firewall.ts';
import { writeLines } from './system/linux.ts';

/**
 * Holds `rules.nft`, which changes with the manifest, and the admitted addresses: `machines`, `pods`, and `logins`, where Slipway comes
 * from. `heard` has who has named which address.
 */
export const firewallFolder = '/etc/slipway/firewall';
export const firewallUnit = 'slipway-firewall.service';
const unitPath = `/etc/systemd/system/${firewallUnit}`;
/** Rules that count instead of `rules.nft` while they are on trial. A boot ends the trial. */
export const trialPath = '/run/slipway-firewall-trial.nft';
/** Minutes after which a host ends a trial that Slipway has not prolonged. */
const trialMinutes = 3;
/** Has a file for each address from which Slipway has logged in, with the time of the last login. */
const loginsFolder = '/run/slipway-firewall-logins';

/** Replaces the table in one transaction, or deletes it if there are no rules. Rules of an earlier release may lack a set. */
const load = [
  'set -eu',
  'PATH=$PATH:/usr/sbin:/sbin',
  `cd ${firewallFolder}`,
  `rules=$(cat ${trialPath} 2>/dev/null || cat rules.nft 2>/dev/null || printf '%s\\n' 'table ${table}' 'delete table ${table}')`,
  'elements=$(for set in machines logins pods; do',
  '  case $rules in *"set ${set}4"*) ;; *) continue ;; esac',
  `  sed -e "/:/s/.*/add element ${table} \${set}6 { & }/" -e t -e "s/..*/add element ${table} \${set}4 { & }/" $set`,
  'done)',
  `printf '%s\\n' "$rules" "$elements" | nft -f -`,
];

/** Ends the trial if Slipway has lost its worker or its way to the host. */
const watchTrial = [
  `cd ${firewallFolder} && exec 9<. || exit 0`,
  `while sleep 5 && flock 9 && [ -e ${trialPath} ]; do`,
  `  [ -z "$(find ${trialPath} -mmin +${trialMinutes})" ] || { rm ${trialPath}; sh load; }`,
  '  flock -u 9',
  'done',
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

/** The addresses from which a cluster talks. For a host or an API that has not answered (undefined), each host keeps what it has heard. */
export type Admission = {
  /** The addresses that the inventory has of the cluster's hosts. */
  readonly known: readonly string[];
  /** The addresses of each host's interfaces, by the host's name. */
  readonly hosts: ReadonlyMap<string, readonly string[] | undefined>;
  readonly api: { readonly nodes: readonly string[]; readonly pods: readonly string[] } | undefined;
};

export const listAddressesScript = 'PATH=$PATH:/usr/sbin:/sbin ip -o address show scope global';

/** Records whom the host admits. Of Slipway's own addresses, those of the last ten minutes stay. Sets $changed if a file has changed. */
function noteAddresses({ known, hosts, api }: Admission): string {
  const sources = [
    ...[...hosts].map(([name, list]) => [`host/${name}`, list] as const),
    ...(['nodes', 'pods'] as const).map((name) => [name, api?.[name]] as const),
  ];
  const heard = sources.flatMap(([source, list = []]) => list.map((address) => `${source} ${address}`));
  const unheard = sources.flatMap(([source, list]) => (list === undefined ? source : []));
  return `cd ${firewallFolder}
exec 9<.
flock -w 20 9
changed=
put() { cat >"$1.new"; sync "$1.new"; mv "$1.new" "$1"; }
note() { [ -e "$1" ] && [ "$2" = "$(cat "$1")" ] || { echo "$2" | put "$1"; changed=yes; }; }
note heard "$({ echo ${quote(heard.join('\n'))}; awk -v kept=${quote(` ${unheard.join(' ')} `)} 'NF && index(kept, " " $1 " ")' heard 2>/dev/null || true; } | sort -u)"
note machines "$({ echo ${quote(known.join('\n'))}; awk 'NF && $1 != "pods" { print $2 }' heard; } | sort -u)"
note pods "$(awk '$1 == "pods" { print $2 }' heard)"
${findSshConnection}
mkdir -p ${loginsFolder}
[ -z "$connection" ] || touch "${loginsFolder}/\${connection%% *}"
note logins "$(find ${loginsFolder} -type f -mmin -10 | sed 's|.*/||' | sort)"`;
}

/** Fails, and so keeps the former rules, if the kernel refuses these. */
function prepare(rules: string, admission: Admission): string {
  return `# shellcheck disable=SC2016,SC2034
set -eu
PATH=$PATH:/usr/sbin:/sbin
rules=${quote(rules)}
echo "$rules" | nft --check -f -
mkdir -p ${firewallFolder}
${noteAddresses(admission)}
printf '%s\\n' ${load.map(quote).join(' ')} | put load`;
}

/** Gives a host these rules, now and at each boot. */
export function setFirewallScript(rules: string, admission: Admission): string {
  return `${prepare(rules, admission)}
echo "$rules" | put rules.nft
rm -f ${trialPath}
${writeLines(unitPath, unit)}
systemctl enable --quiet ${firewallUnit}
sh load
systemctl start ${firewallUnit}`;
}

/** Gives a host these rules on trial. */
export function tryFirewallScript(rules: string, admission: Admission): string {
  return `${prepare(rules, admission)}
printf '%s\\n' ${watchTrial.map(quote).join(' ')} | put watch-trial
systemd-run --quiet --collect /bin/sh ${firewallFolder}/watch-trial
echo "$rules" | put ${trialPath}
sh load`;
}

/** Gives a host the rules from before its trial. */
export const endTrialScript = `[ -e ${trialPath} ] || exit 0
flock -w 20 ${firewallFolder} sh -c 'rm -f ${trialPath}; sh ${firewallFolder}/load'`;

/** Admits exactly these addresses, and loads the table again if somebody has flushed it. Does nothing on a host without the firewall. */
export function admitHostsScript(admission: Admission): string {
  return `set -eu
PATH=$PATH:/usr/sbin:/sbin
[ -d ${firewallFolder} ] || exit 0
${noteAddresses(admission)}
# An owner who has stopped the unit and deleted the table keeps it that way.
[ -e ${trialPath} ] || systemctl is-active --quiet ${firewallUnit} || exit 0
[ -z "$changed" ] && nft list chain ${table} input 2>/dev/null | grep -q drop || sh load`;
}

export const removeFirewallScript = `if [ -d ${firewallFolder} ]; then
systemctl disable --quiet --now ${firewallUnit} 2>/dev/null
rm -rf ${unitPath} ${firewallFolder} ${trialPath} ${loginsFolder}
PATH=$PATH:/usr/sbin:/sbin nft delete table ${table} 2>/dev/null
systemctl daemon-reload
fi`;
