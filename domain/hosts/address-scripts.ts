import type { BalancerLook } from './balancer-state.ts';
import { type KeepalivedRequest, renderControlPlaneConfig } from './keepalived-config.ts';
import { addressFolder, addressUnit, addressUnitPath } from '../kubeadm/virtual-address.ts';
import { listLinks, serviceFunctions } from './balancer-scripts.ts';
import { lookForTools } from './system/linux.ts';
import { quote } from '../kubeadm/quote.ts';

/** Scripts and checks for control planes that hold their cluster's endpoint. */

export const lookForKeepalivedScript = lookForTools(['/usr/sbin/keepalived', '/usr/bin/socat', 'cmp']);

/** Prints the state of a control plane's keepalived, for parseBalancerLook. */
export function lookForAddressScript(address: string): string {
  return `${listLinks}
! systemctl is-active --quiet ${quote(addressUnit(address))} || echo keepalived=active
echo config:
cat ${addressFolder}/${quote(address)}.conf 2>/dev/null
true`;
}

/** At a shutdown it ends before the kubelet. After a kill it takes the address off, which would conflict with the next holder. */
const unit = `[Unit]
Description=Virtual address %i of the API servers of a Kubernetes cluster (Slipway)
Wants=network-online.target
After=network-online.target containerd.service kubelet.service
StartLimitIntervalSec=0

[Service]
RuntimeDirectory=slipway-endpoint-%i
ExecStart=/usr/sbin/keepalived --dont-fork --vrrp --use-file=${addressFolder}/%i.conf --pid=/run/slipway-endpoint-%i/pid --vrrp_pid=/run/slipway-endpoint-%i/vrrp.pid
ExecReload=/bin/kill -HUP $MAINPID
ExecStopPost=-/bin/sh -c 'ip -4 address flush to %i/32'
Restart=always
RestartSec=500ms

[Install]
WantedBy=multi-user.target
`;

/** Starts keepalived on a control plane. One that runs only reloads, so that it keeps the address. */
export function holdAddressScript(request: KeepalivedRequest): string {
  const { virtualAddress, own, port } = request;
  const [check, service] = [`${addressFolder}/api-ready`, quote(addressUnit(virtualAddress))];
  // An API server that refuses anonymous requests can only show that it answers.
  const ask = `case $(curl -q --silent --insecure --max-time 3 --output /dev/null --write-out '%{http_code}' https://${own.address}:${port}/readyz) in 200 | 401) ;; *) exit 1 ;; esac\n`;
  return `set -eu
umask 022
${serviceFunctions}
install -d -m 0755 /etc/slipway ${addressFolder}
changed=no
put ${check} ${quote(ask)} || true
put ${addressUnitPath} ${quote(unit)} || true
! put ${addressFolder}/${quote(virtualAddress)}.conf ${quote(renderControlPlaneConfig(request, `/bin/sh ${check}`))} || changed=yes
systemctl is-enabled --quiet ${service} || systemctl enable --quiet ${service}
serve ${service} "$changed"
`;
}

/** Returns what a repair must put right on the control planes that answer. A host that was down has missed changes of its peers. */
export function findAddressDrift(
  hosts: readonly { readonly name: string; readonly address: string; readonly look: BalancerLook }[],
): readonly string[] {
  const lists = new Set(hosts.flatMap(({ look }) => /^# control planes: (.+)/.exec(look.config)?.[1] ?? []));
  const listed = new Set([...lists].flatMap((list) => list.split(' ')));
  return [
    ...hosts
      .filter(({ address, look }) => !look.active && (listed.size === 0 || listed.has(address)))
      .map(({ name }) => `keepalived does not run on host ${name}`),
    ...(lists.size > 1 ? ["the control planes' keepalived have different peers"] : []),
  ];
}
