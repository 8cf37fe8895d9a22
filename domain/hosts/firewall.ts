import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { withoutEmpty } from '../../api/generate/without-empty.ts';
import { type Firewall, hasFirewall } from '../../api/safeguards.ts';
import type { ClusterAllocation } from '../network/cluster-network.ts';
import type { HostEntry } from './host.ts';
import { witnessPort } from './guard-files.ts';

/** The safeguard `firewall`: an nftables table that only drops, so that it stands beside any other firewall. */

export const firewallTable = 'inet slipway';

/** What the rules of a cluster's hosts depend on. */
export type FirewallSettings = Firewall & {
  readonly podCIDR: string;
  /** Ports of the API servers and of the endpoint. */
  readonly apiPorts: readonly number[];
  readonly hasOwnAddon: boolean;
};

/** A cloud's load balancer connects from addresses in these networks that the cloud chooses. */
const privateNetworks = ['10.0.0.0/8', '100.64.0.0/10', '172.16.0.0/12', '192.168.0.0/16'];

/** Returns undefined if the cluster has no firewall. */
export function firewallOf(
  { firewall, network, endpoint, networkAddon }: DesiredCluster,
  allocation: Pick<ClusterAllocation, 'loadBalancer'> | undefined,
): FirewallSettings | undefined {
  if (!hasFirewall(firewall)) return undefined;
  const apiPorts = [...new Set([network.apiServerPort, endpoint?.port ?? network.apiServerPort])];
  const isBalancedByCloud = endpoint?.ordered !== undefined && allocation?.loadBalancer === undefined;
  const wider = isBalancedByCloud && firewall.apiNetworks && { apiNetworks: [...firewall.apiNetworks, ...privateNetworks] };
  return { ...firewall, ...wider, podCIDR: network.podCIDR, apiPorts, hasOwnAddon: networkAddon === 'provided' };
}

/** Interfaces behind which only Pods are. An add-on such as Cilium may give them addresses outside the manifest's Pod network. */
const podLinks = ['cni0', 'flannel*', 'cali*', 'vxlan.calico', 'lxc*', 'cilium_*', 'weave', 'kube-bridge', 'antrea-gw0'];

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
    'ip saddr @pods4 return',
    'ip6 saddr @pods6 return',
    ...podLinks.map((link) => `iifname "${link}" return`),
    ...drop(isMachine ? [2379, 2380, 10250, witnessPort] : []),
    ...(apiNetworks === undefined
      ? []
      : ['ip saddr @logins4 return', 'ip6 saddr @logins6 return', ...apiNetworks.map(admit), ...drop(apiPorts)]),
  ];
  const sets = ['machines', 'logins', 'pods'].flatMap((name) =>
    [4, 6].map((version) => `  set ${name}${version} { type ipv${version}_addr;${name === 'pods' ? ' flags interval;' : ''} }`),
  );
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

/** Returns the networks of the manifest that `renderRules` has written for a Machine. */
export function parseNetworks(rules: string): Firewall {
  const [trusted = ''] = rules.split('udp dport');
  const [, api] = rules.split('@logins6 return');
  return { ...withoutEmpty({ trustedNetworks: listAdmitted(trusted) }), ...(api !== undefined && { apiNetworks: listAdmitted(api) }) };
}

const listAdmitted = (part: string) => [...part.matchAll(/ saddr ([^@\s]+) return/g)].map(([, network = '']) => network);

const admit = (network: string): string => `${network.includes(':') ? 'ip6' : 'ip'} saddr ${network} return`;

/** Returns the addresses from which a cluster's hosts reach each other. Behind a cloud's NAT, that can be their address for SSH. */
export function listMachineAddresses(entries: readonly HostEntry[]): readonly string[] {
  const addresses = entries.flatMap(({ host }) => [host.facts?.nodeAddress ?? '', host.address]);
  return [...new Set(addresses.filter(isAddress))].toSorted();
}

const isAddress = (text: string): boolean => /^(\d+(\.\d+){3}|[\da-f]*:[\da-f:]+)$/i.test(text);

/** Interfaces whose addresses a host does not talk to others from: those of Services, and local bridges that many computers number alike. */
const localLinks = /^(kube-ipvs0|nodelocaldns|docker\d+|br-[\da-f]{12}|virbr\d+|podman\d+|lx[cd]br\d+)$/;

const isOfPods = (link: string): boolean => link === 'tunl0' || podLinks.some((name) => link.startsWith(name.replace('*', '')));

/** Parses the output of `listAddressesScript`. Leaves out the Pod network, whose addresses anybody can guess and must not open VXLAN. */
export function parseHostAddresses(stdout: string): readonly string[] {
  const links = [...stdout.matchAll(/^\d+: (\S+) +inet6? ([^\s/]+)/gm)];
  return links.flatMap(([, link = '', address = '']) => (localLinks.test(link) || isOfPods(link) || !isAddress(address) ? [] : address));
}

/** Leaves out the Node of a Machine that was removed while its host was off. Its kubelet registers it again until the host is cleaned. */
export function withoutFormerMachines<Node extends { readonly name: string }>(
  nodes: readonly Node[],
  cluster: { readonly uid: string },
  inventory: readonly HostEntry[],
): readonly Node[] {
  const former = inventory.flatMap(({ host }) => host.quarantined?.was ?? []).filter((was) => was.cluster.uid === cluster.uid);
  return nodes.filter(({ name }) => !former.some(({ machine }) => machine === name));
}
