import type { PackageRepository } from '../../api/host-pool.ts';
import { cleanEgress } from './egress-scripts.ts';
import { quote } from '../kubeadm/quote.ts';
import { balancerPaths, balancerUnits, renderBalancerUnits } from './balancer-units.ts';
import { carefulRemoval } from './careful-removal.ts';
import { cleanMark, cleanScript } from './clean-script.ts';
import { installTools, lookForTools } from './system/linux.ts';
import { removeFirewallScript } from './firewall-scripts.ts';

/** On Debian and Ubuntu, installing haproxy or keepalived also starts a service of the same name. */
const services = ['haproxy', 'keepalived'] as const;
/** The units and keepalived's configuration run these paths, which are the same on Debian, Red Hat and SUSE. */
const tools = [...services.map((name) => `/usr/sbin/${name}`), '/usr/bin/socat', 'cmp'];

const allUnits = Object.values(balancerUnits).join(' ');
/** Command that succeeds if keepalived or slipway-address runs, the two units that can hold the virtual address. */
const isHolderActive = `systemctl is-active --quiet ${balancerUnits.keepalived} ${balancerUnits.address}`;
const unitFolder = '/etc/systemd/system';
const unitFiles = Object.values(balancerUnits).map((unit) => `${unitFolder}/${unit}`);
const configFiles = Object.values(balancerPaths).filter((path) => path.startsWith('/etc/'));
/** File that exists on a host from the time it becomes part of a load balancer until it has been cleaned. */
const balancerTrace = `${unitFolder}/${balancerUnits.keepalived}`;

export const listLinks = `ip -4 -o address show | awk '{ print "address=" $2 " " $4 }'`;

/** Prints the state of a host of a load balancer, for parseBalancerLook. */
export const lookForBalancerScript = `${lookForTools(tools)}
${listLinks}
! ${isHolderActive} || echo keepalived=active
echo config:
cat ${balancerPaths.config} 2>/dev/null
true`;

/** Installs missing packages and disables the services that they start, because Slipway runs units of its own. */
export function installBalancerScript(missing: readonly string[], repository?: PackageRepository): string {
  const unwanted = services.filter((name) => missing.includes(name));
  return `${installTools(missing, repository)}${unwanted.length === 0 ? '' : `systemctl disable --quiet --now ${unwanted.join(' ')}\n`}`;
}

/**
 * Prints the MAC address of any machine that already uses the load balancer's virtual IP address. Must run before a host of this load
 * balancer takes the address.
 */
export function findHolderScript(address: string): string {
  return `ip neighbour flush to ${quote(address)}
echo | socat -u - UDP4-SENDTO:${quote(address)}:9
sleep 1
ip neighbour show to ${quote(address)} | sed -n 's/.* lladdr \\([^ ]*\\).*/\\1/p'`;
}

export const serviceFunctions = `put() { # PATH CONTENT; fails where it was like that before
  printf '%s' "$2" >"$1.new" || exit 1
  if cmp -s "$1.new" "$1"; then rm -f "$1.new"; return 1; fi
  mv -f "$1.new" "$1" || exit 1
}
serve() { # UNIT CHANGED
  if ! systemctl is-active --quiet "$1"; then
    systemctl reset-failed "$1" 2>/dev/null || true
    systemctl restart "$1" && return
  else
    [ "$2" = no ] || systemctl reload "$1" && return
  fi
  journalctl --unit "$1" --lines 8 --no-pager --output cat >&2
  exit 1
}`;

/**
 * Writes the load balancer's changed files and starts its stopped services. Running services only reload, so that connections stay open.
 */
export function configureBalancerScript(request: {
  readonly haproxy: string;
  readonly serverState: string;
  /** keepalived's configuration. undefined if the load balancer has one host: without peers, keepalived would obey any VRRP multicast. */
  readonly keepalived: string | undefined;
  readonly virtualAddress: string;
  readonly interface: string;
}): string {
  const { keepalived, address } = balancerUnits;
  const [holder, unused] = request.keepalived === undefined ? [address, keepalived] : [keepalived, address];
  const units = Object.entries(renderBalancerUnits(request)).map(([name, text]) => `put ${unitFolder}/${name} ${quote(text)} || true`);
  return `set -eu
umask 022
${serviceFunctions}
install -d -m 0755 /etc/slipway
haproxy=no keepalived=no
${units.join('\n')}
put ${balancerPaths.serverState} ${quote(request.serverState)} || true
! put ${balancerPaths.config} ${quote(request.haproxy)} || haproxy=yes
${request.keepalived === undefined ? '' : `! put ${balancerPaths.keepalived} ${quote(request.keepalived)} || keepalived=yes`}
systemctl daemon-reload
systemctl disable --quiet --now --no-reload ${unused}
systemctl enable --quiet ${balancerUnits.haproxy} ${holder}
serve ${balancerUnits.haproxy} "$haproxy"
serve ${holder} "$keepalived"
`;
}

export const askServingScript = `! systemctl is-active --quiet ${balancerUnits.haproxy} || ! ${isHolderActive} || echo running`;

/** Prints whether the load balancer's services run on this host, and whether the host holds the virtual IP address. */
export function balancerStatusScript(address: string): string {
  return `${askServingScript}
[ -z "$(ip -4 -o address show to ${quote(address)})" ] || echo holds`;
}

/** Prints whether the load balancer's services run on this host, and whether the host holds the virtual IP address and can reach it. */
export function tryAddressScript({ address, port }: { readonly address: string; readonly port: number }): string {
  return `${balancerStatusScript(address)}
! socat -u OPEN:/dev/null TCP4:${quote(address)}:${port},connect-timeout=2 2>/dev/null || echo reaches`;
}

/** Prints "reaches" if this host can connect to HAProxy on another host, "silent" if it cannot, and nothing if it cannot try. */
export function reachPeerScript({ address, port }: { readonly address: string; readonly port: number }): string {
  return `timeout 2 bash -c 'exec 3<>"/dev/tcp/$0/$1"' ${quote(address)} ${port} 2>/dev/null
case $? in 0) echo reaches ;; 1 | 124) echo silent ;; esac`;
}

/**
 * Removes the load balancer from a host and checks that nothing is left. Idempotent. Keeps the installed packages, and never touches
 * services that the host's administrator has set up.
 */
export const removeBalancerScript = `set -u
${carefulRemoval}
address=$(sed -n 's|.* address delete \\([0-9.]*\\)/32 dev .*|\\1|p' ${balancerTrace} 2>/dev/null)
for unit in ${allUnits}; do systemctl disable --quiet --now "$unit" 2>/dev/null; done
left=0
say_left() { echo "left: $1"; left=1; }
for unit in ${allUnits}; do ! systemctl is-active --quiet "$unit" || say_left "$unit"; done
[ -z "$address" ] || [ -z "$(ip -4 -o address show to "$address")" ] || say_left "the address $address"
[ "$left" = 0 ] || exit 3
rm -f ${configFiles.join(' ')}
rm -f ${unitFiles.join(' ')}
${cleanEgress}
${removeFirewallScript}
rmdir /etc/slipway 2>/dev/null
systemctl daemon-reload
systemctl reset-failed ${allUnits} 2>/dev/null
echo '${cleanMark}'
`;

/** Cleans a host whose last use is unknown. Removes the load balancer if its marker file exists, else the remains of a Machine. */
export function cleanAfterUseScript(host: { readonly user: string }): string {
  return `if [ -e ${balancerTrace} ]; then
${removeBalancerScript}
exit
fi
${cleanScript(host)}`;
}
