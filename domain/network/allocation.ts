import { formatIpv4, networksOverlap, parseIpv4, parseIpv4Network } from './ipv4.ts';

/**
 * First two octets of the /16 ranges for cluster subnets, chosen to avoid Docker's first choices, home routers, VPNs and the usual Pod and
 * Service networks (10.244/16, 10.96/12).
 */
const pools = ['172.30', '172.29', ...Array.from({ length: 40 }, (_, index) => `10.${201 + index}`)];

/**
 * Prefix length of a cluster's network. It has room for the largest cluster with a replacement for each Machine,
 * because a network cannot grow later. Networks made by older releases are /24 and stay so.
 */
const subnetPrefix = 21;
const networksPerPool = 2 ** (subnetPrefix - 16);
const thirdOctets = 2 ** (24 - subnetPrefix);

/**
 * Ports of 127.0.0.1 for SSH and API servers. They are below the ephemeral ports of Linux (from 32768), macOS and
 * Windows (from 49152), so that no outgoing connection can take the port of a stopped Machine.
 */
export const hostPortRange = { first: 22_000, last: 26_999 } as const;

const firstMachine = 10;

/**
 * Returns all possible subnets for a cluster, in the order in which to try them. `seed` (the cluster's UID) changes the
 * order within each range, so that independent installations rarely choose the same.
 */
export function listSubnetCandidates(seed: string): readonly string[] {
  const start = hash(seed) % networksPerPool;
  return pools.flatMap((pool) =>
    Array.from({ length: networksPerPool }, (_, index) => `${pool}.${((start + index) % networksPerPool) * thirdOctets}.0/${subnetPrefix}`),
  );
}

/** Removes candidates that overlap networks in use: those of Docker, of the host's routes, of Pods and of Services. */
export function withoutOverlaps(candidates: readonly string[], taken: readonly string[]): readonly string[] {
  const networks = taken.map((network) => parseIpv4Network(network));
  return candidates.filter((candidate) => {
    const subnet = parseIpv4Network(candidate);
    return !networks.some((network) => networksOverlap(subnet, network));
  });
}

/** Returns the fixed addresses in a cluster's subnet: gateway .1, load balancer .2. */
export function fixedAddresses(subnet: string): { readonly gateway: string; readonly loadBalancerAddress: string } {
  const { base } = parseIpv4Network(subnet);
  return { gateway: formatIpv4(base + 1), loadBalancerAddress: formatIpv4(base + 2) };
}

/** Returns how many Machines a subnet has addresses for: all from .10 up, except the broadcast address. */
export function countMachineAddresses(subnet: string): number {
  return parseIpv4Network(subnet).size - firstMachine - 1;
}

/**
 * Returns the lowest free addresses for Machines, from .10 up; fewer than `count` if the subnet is full. `taken` must
 * contain every address whose etcd member, Node or container may still exist.
 */
export function nextAddresses(request: {
  readonly subnet: string;
  readonly taken: readonly string[];
  readonly count: number;
}): readonly string[] {
  const { base } = parseIpv4Network(request.subnet);
  const taken = new Set(request.taken.map((address) => parseIpv4(address)));
  return Array.from({ length: countMachineAddresses(request.subnet) }, (_, index) => base + firstMachine + index)
    .filter((address) => !taken.has(address))
    .slice(0, request.count)
    .map((address) => formatIpv4(address));
}

/** Returns the ports of 127.0.0.1 on which SSH and API servers may be published, in the order to try. `seed` picks the first port. */
export function listPortCandidates(seed: string): readonly number[] {
  const size = hostPortRange.last - hostPortRange.first + 1;
  const start = hash(seed) % size;
  return Array.from({ length: size }, (_, index) => hostPortRange.first + ((start + index) % size));
}

/** Returns the 32-bit FNV-1a hash, which is the same on every host and in every release. */
export function hash(text: string): number {
  let value = 0x811c9dc5;
  for (const byte of new TextEncoder().encode(text)) {
    value = Math.imul(value ^ byte, 0x01000193) >>> 0;
  }
  return value;
}
