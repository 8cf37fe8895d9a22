import ipaddr from 'ipaddr.js';
import type { Check, Wrong } from './wrong.ts';

/** An IPv4 network: its first address as a number, and its prefix length. */
export type Network = { readonly address: number; readonly prefix: number };

const CIDR = /^([0-9.]{7,15})\/(0|[1-9]\d?)$/;
/** Names in ipaddr.js of address ranges that routers or the kernel treat specially. */
const UNUSABLE_RANGES = new Set(['unspecified', 'loopback', 'linkLocal', 'multicast', 'broadcast']);

const toNumber = (octets: readonly number[]): number => octets.reduce((sum, octet) => sum * 256 + octet, 0);

const size = (prefix: number): number => 2 ** (32 - prefix);

/** Parses an IPv4 network in CIDR notation and clears the bits after the prefix; undefined if it is not valid. */
export const parseNetwork = (text: string): Network | undefined => {
  const [, address, prefixText] = CIDR.exec(text) ?? [];
  if (address === undefined || !ipaddr.IPv4.isValidFourPartDecimal(address)) return undefined;
  const prefix = Number(prefixText);
  if (prefix > 32) return undefined;
  const host = toNumber(ipaddr.IPv4.parse(address).octets);
  return { address: Math.floor(host / size(prefix)) * size(prefix), prefix };
};

export const formatNetwork = ({ address, prefix }: Network): string => {
  const octets = [24, 16, 8, 0].map((shift) => Math.floor(address / 2 ** shift) % 256);
  return `${octets.join('.')}/${prefix}`;
};

export const overlaps = (a: Network, b: Network): boolean =>
  a.address < b.address + size(b.prefix) && b.address < a.address + size(a.prefix);

/** Returns a check that a text is an IPv4 network in CIDR notation and begins with the network's own address. */
export const checkCidr =
  (example: string): Check<string> =>
  (text) => {
    if (ipaddr.IPv6.isValidCIDR(text)) {
      return {
        reason: 'Unsupported value',
        message: 'IPv6 and dual-stack clusters are not supported',
        expected: `use one IPv4 network such as "${example}"`,
      };
    }
    const network = parseNetwork(text);
    if (network === undefined) {
      return { message: 'must be an IPv4 network in CIDR notation', expected: `write a network such as "${example}"` };
    }
    return formatNetwork(network) === text
      ? undefined
      : { message: 'has host bits set', expected: `write "${formatNetwork(network)}", or the prefix length that you mean` };
  };

/** Checks that a text is an IPv4 or IPv6 network in CIDR notation. */
export const checkAnyCidr: Check<string> = (text) => {
  if (!text.includes(':')) return checkCidr(ipaddr.IPv4.isValidFourPartDecimal(text) ? `${text}/32` : '10.1.0.0/16')(text);
  const isValid = /^[\da-f:]+\/\d+$/i.test(text) && ipaddr.IPv6.isValidCIDR(text);
  return isValid ? undefined : { message: 'must be a network in CIDR notation', expected: 'write a network such as "2001:db8::/48"' };
};

/** Returns a check for a network from which machines, Pods or Services get their addresses. */
export const checkNetwork =
  (example: string): Check<string> =>
  (text) => {
    const wrong = checkCidr(example)(text);
    if (wrong !== undefined) return wrong;
    const range = ipaddr.IPv4.parseCIDR(text)[0].range();
    return UNUSABLE_RANGES.has(range)
      ? { message: `is in a reserved range (${range})`, expected: `use a private network such as "${example}"` }
      : undefined;
  };

/**
 * Checks the size of the Service network. kubeadm needs at least ten addresses, because DNS gets the tenth, and
 * refuses more than 2^20.
 */
export const checkServiceNetworkSize: Check<Network> = ({ prefix }) => {
  const expected = 'use a prefix length from /12 to /28';
  if (prefix < 12) return { message: `/${prefix} is too large: kubeadm takes at most 2^20 service addresses`, expected };
  return prefix > 28 ? { message: `/${prefix} is too small: kubeadm needs at least ten service addresses`, expected } : undefined;
};

/**
 * Checks the size of the Pod network, from which each Node gets a network of its own. kubeadm refuses more than 2^16
 * Node networks, because the allocator of kube-controller-manager cannot handle them.
 */
export const checkPodNetworkSize = (network: Network, nodeMask: number, machines: number): Wrong | undefined => {
  if (nodeMask - network.prefix > 16) {
    return {
      message: `/${network.prefix} is too large for Node networks of /${nodeMask}: the prefix lengths may differ by at most 16`,
      expected: `use a prefix length of /${nodeMask - 16} or longer`,
    };
  }
  const capacity = network.prefix > nodeMask ? 0 : 2 ** (nodeMask - network.prefix);
  // The Pod network needs one spare Node subnet, because a Machine and its replacement exist at the same time.
  const needed = machines + 1;
  if (capacity >= needed) return undefined;
  const fitting = nodeMask - Math.ceil(Math.log2(needed));
  return {
    message: `/${network.prefix} holds ${capacity} Node networks of /${nodeMask}, but ${machines} machines and one replacement need ${needed}`,
    expected: `use a prefix length of /${fitting} or shorter`,
  };
};

/** Returns the address that kubeadm gives to CoreDNS's Service; undefined if the Service network is not valid. */
export const dnsAddressOf = (serviceCIDR: string): string | undefined => {
  const range = parseNetwork(serviceCIDR);
  return range && formatNetwork({ address: range.address + 10, prefix: 32 }).replace('/32', '');
};
