import type { DesiredCluster, HostRequirements } from '../../api/desired-cluster.ts';
import type { ProvisionedPool } from '../../api/host-pool.ts';
import { selects } from '../../api/label-selector.ts';
import type { ClusterAllocation } from '../network/cluster-network.ts';
import { isPublicIpv4 } from '../network/ipv4.ts';
import { fail, type HostFinding } from './host-finding.ts';
import type { Host, HostEntry, HostSummary } from './host.ts';
import { condition, type Condition } from '../state/conditions.ts';

/** The safeguard `podEncryption`: Pod traffic between hosts crosses a public address only through WireGuard. */

/**
 * How a cluster protects Pod traffic between its hosts:
 *   encrypted  with WireGuard, which each host must have
 *   private    by keeping off hosts with public addresses
 *   undecided  the hosts of a new cluster will decide between these
 */
export type PodTraffic = 'encrypted' | 'private' | 'undecided';

type Cluster = {
  readonly desired: Pick<DesiredCluster, 'podEncryption'>;
  readonly allocation?: ClusterAllocation | undefined;
  readonly recovery?: object;
};

/** Returns undefined if the owner has declined the safeguard, or the cluster is older than it or has its own network add-on. */
export function podTrafficOf({ desired: { podEncryption }, allocation, recovery }: Cluster): PodTraffic | undefined {
  if (allocation === undefined ? podEncryption === 'on' : allocation.encryptsPods) return 'encrypted';
  if (podEncryption === undefined || podEncryption === 'off') return undefined;
  // A cluster from a backup has no choice, because the snapshot contains flannel's configuration.
  return allocation === undefined && recovery === undefined ? 'undecided' : 'private';
}

/** Returns a refusal if `podEncryption` would switch an existing cluster, whose Nodes would keep the link of flannel's old backend. */
export function checkPodEncryption(cluster: Cluster, { podEncryption }: DesiredCluster): string | undefined {
  const isEncrypted = podTrafficOf(cluster) === 'encrypted';
  if (cluster.allocation === undefined || podEncryption !== (isEncrypted ? 'off' : 'on')) return undefined;
  return `ClusterSafeguards.spec.podEncryption cannot be switched ${podEncryption} under running Pods. Leave that line out, or create another cluster and move the objects with slipway backup export`;
}

/** "true" on a host: its owner trusts the network of its public address. */
export const TRUSTED_NETWORK_LABEL = 'slipway.dev/trusted-network';

type Place = Pick<Host, 'labels'> & { readonly facts?: Pick<HostSummary, 'nodeAddress' | 'lacksWireGuard'> };

export function isExposed({ facts, labels }: Place): boolean {
  return isPublicIpv4(facts?.nodeAddress ?? '') && labels[TRUSTED_NETWORK_LABEL] !== 'true';
}

/** True if a pool's machines are known to get public Node addresses, before any exists. */
export function isExposedPool({ nodeNetwork, provisioner: { command, parameters } }: ProvisionedPool): boolean {
  const isPublic = nodeNetwork === undefined ? command === 'slipway-hetzner' : isPublicIpv4(nodeNetwork.split('/')[0] ?? '');
  return isPublic && parameters.labels?.[TRUSTED_NETWORK_LABEL] !== 'true';
}

/** Returns what the control plane and each MachineDeployment require of a host. */
export function listRequirements({ controlPlane, machineDeployments }: DesiredCluster): readonly HostRequirements[] {
  return [controlPlane, ...machineDeployments].flatMap(({ infrastructure }) => infrastructure.ssh ?? []);
}

/** What a new cluster may get later, besides the hosts of its first Machines. */
export type LaterHosts = {
  readonly requirements: readonly HostRequirements[];
  readonly entries: readonly HostEntry[];
  /** Names of the pools for which `isExposedPool` holds. */
  readonly exposedPools: readonly string[];
};

/** Returns why a new cluster on these hosts needs encryption, or undefined. Spare hosts count, because a rollout takes them. */
export function whyEncrypt(hosts: readonly Host[], { requirements, entries, exposedPools }: LaterHosts): string | undefined {
  const suits = (host: Host): boolean =>
    requirements.some(({ pool = host.pool, hostSelector }) => pool === host.pool && (!hostSelector || selects(hostSelector, host.labels)));
  const spare = entries.flatMap(({ host, claim }) => (claim === undefined && host.ordered === undefined && suits(host) ? [host] : []));
  const exposed = [...hosts, ...spare].find(isExposed);
  if (exposed !== undefined) return `host ${exposed.name} has the public address ${exposed.facts?.nodeAddress}`;
  const pool = exposedPools.find((name) => requirements.some((each) => each.pool === name));
  return pool && `the machines of pool ${pool} get public addresses`;
}

/** Returns why a host does not suit a cluster, to follow "is". */
export function whyUnfit(host: Place, traffic: PodTraffic | undefined): string | undefined {
  if (traffic === 'encrypted' && host.facts?.lacksWireGuard === true) return "without WireGuard, which encrypts the cluster's Pod traffic";
  if (traffic !== 'private' || !isExposed(host)) return undefined;
  return `at a public address, where the cluster's Pod traffic would be in clear text (to allow that, label the host ${TRUSTED_NETWORK_LABEL}=true)`;
}

const decline = 'set podEncryption: false in the ClusterSafeguards';
const stayPrivate = `Put the Node on a private network with nodeNetwork or --node-address. To allow all public addresses, ${decline}`;

/** Returns a failure if the Node on a host in use must not move to this address. */
export function judgeNewAddress({ labels }: Host, nodeAddress: string, traffic: PodTraffic | undefined): HostFinding | undefined {
  const why = whyUnfit({ labels, facts: { nodeAddress } }, traffic);
  return why === undefined ? undefined : fail('address', `its Node would be ${why}`, `${stayPrivate}.`);
}

/** Returns why a cluster cannot have these hosts, and the ways out. Empty if it can. */
export function refuseUnfit(hosts: readonly Host[], traffic: PodTraffic | undefined, isNew: boolean): readonly string[] {
  const unfit = hosts.filter((host) => whyUnfit(host, traffic) !== undefined);
  const [first] = unfit;
  if (first === undefined) return [];
  const names = unfit.map(({ name }) => name);
  return [
    `${names.length === 1 ? 'host' : 'hosts'} ${names.join(', ')} ${names.length === 1 ? 'is' : 'are'} ${whyUnfit(first, traffic)}`,
    traffic === 'private'
      ? stayPrivate
      : `Install a kernel that has WireGuard, as Linux has since 5.6, and run: slipway host check ${names.join(' ')}${isNew ? `. To send Pod traffic in clear text instead, ${decline}` : ''}`,
  ];
}

/** Returns a condition that says how a cluster on these hosts protects its Pod traffic. Empty if it has its own network add-on. */
export function describePodTraffic(cluster: Cluster & { readonly desired: DesiredCluster }, hosts: readonly Host[]): readonly Condition[] {
  const type = 'PodTrafficEncrypted';
  const { networkAddon, podEncryption } = cluster.desired;
  if (podTrafficOf(cluster) === 'encrypted') return [condition(type, 'True', { reason: 'WireGuard', message: '' })];
  const [exposed, ...others] = networkAddon === undefined ? hosts.filter(isExposed) : [];
  if (exposed === undefined) return [];
  const where = `${exposed.facts?.nodeAddress}${others.length === 0 ? '' : ` and ${others.length} more`}`;
  const message = `Pod traffic crosses public addresses in clear text: ${where}`;
  return [
    podEncryption === 'off'
      ? condition(type, 'False', { reason: 'Declined', message })
      : condition(type, 'False', { reason: 'PublicAddresses', message: `${message}. Only a new cluster can encrypt it` }),
  ];
}
