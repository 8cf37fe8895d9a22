import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { Firewall } from '../../api/safeguards.ts';
import type { HostEntry } from './host.ts';

/** The safeguard `firewall`: an nftables table that only drops, so that it stands beside any other firewall. */

export const firewallTable = 'inet slipway';

/** What the rules of a cluster's hosts depend on. */
export type FirewallSettings = Firewall & {
  readonly podCIDR: string;
  /** Ports of the API servers and of the endpoint. */
  readonly apiPorts: readonly number[];
  readonly hasOwnAddon: boolean;
};

/** Returns undefined if the cluster has no firewall. */
export function firewallOf({ firewall, network, endpoint, networkAddon }: DesiredCluster): FirewallSettings | undefined {
  const apiPorts = [...new Set([network.apiServerPort, endpoint?.port ?? network.apiServerPort])];
  return firewall && { ...firewall, podCIDR: network.podCIDR, apiPorts, hasOwnAddon: networkAddon === 'provided' };
}

/** Interfaces behind which only Pods are. An add-on such as Cilium may give them addresses outside the manifest's Pod network. */
const podLinks = ['cni0', 'flannel*', 'cali*', 'vxlan.calico', 'lxc*', 'cilium_*'];

/** Returns a host's rules; undefined if it needs none. In the table's chain, `return` leaves a packet to the host's other tables. */
export function renderRules(settings: FirewallSettings, { host, claim }: HostEntry): string | undefined {
  const { trustedNetworks = [], apiNetworks, podCIDR, apiPorts, hasOwnAddon } = settings;
  const isMachine = claim?.machine !== undefined;
  if (!isMachine && apiNetworks === undefined) return undefined;
  const drop = (ports: readonly number[]): readonly string[] =>
    ports.filter((port) => port !== host.port).map((port) => `tcp dport ${port} counter drop`);
  const rules = [
    'iif lo return',
    'ct direction reply return',
    'ip saddr @machines4 return',
    'ip6 saddr @machines6 return',
    ...trustedNetworks.map(admit),
    // Comes before the Pods, because anybody can send UDP with a Pod's address. Calico's VXLAN uses 4789, and Cilium's Geneve 6081.
    ...(isMachine ? [`udp dport { ${hasOwnAddon ? '4789, 6081, ' : ''}8472 } counter drop`] : []),
    admit(podCIDR),
    ...podLinks.map((link) => `iifname "${link}" return`),
    ...drop(isMachine ? [2379, 2380, 10250] : []),
    ...(apiNetworks === undefined
      ? []
      : ['ip saddr @logins4 return', 'ip6 saddr @logins6 return', ...apiNetworks.map(admit), ...drop(apiPorts)]),
  ];
  const sets = ['machines', 'logins'].flatMap((name) => [4, 6].map((version) => `  set ${name}${version} { type ipv${version}_addr; }`));
  const chain = ['type filter hook input priority -10; policy accept;', ...rules].map((line) => `    ${line}`);
  return [
    `table ${firewallTable}`,
    `delete table ${firewallTable}`,
    `table ${firewallTable} {`,
    ...sets,
    '  chain input {',
    ...chain,
    '  }',
    '}',
  ].join('\n');
}

const admit = (network: string): string => `${network.includes(':') ? 'ip6' : 'ip'} saddr ${network} return`;

/** Returns the addresses from which a cluster's hosts reach each other. Behind a cloud's NAT, that can be their address for SSH. */
export function listMachineAddresses(entries: readonly HostEntry[]): readonly string[] {
  const addresses = entries.flatMap(({ host }) => [host.facts?.nodeAddress ?? '', host.address]);
  return [...new Set(addresses.filter((address) => /^(\d+(\.\d+){3}|[\da-f]*:[\da-f:]+)$/i.test(address)))].toSorted();
}
