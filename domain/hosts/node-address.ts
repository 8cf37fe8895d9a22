import { networksOverlap, parseIpv4Network } from '../network/ipv4.ts';
import { fail, type HostFinding } from './host-finding.ts';
import type { Host } from './host.ts';

/** True if a host's `nodeAddress` is a network and not one address. */
export const isNetwork = (named: string): boolean => named.includes('/');

/** True if an IPv4 address is the named one, or lies in the named network. */
export function isCovered(named: string, address: string): boolean {
  return isNetwork(named) ? networksOverlap(parseIpv4Network(named), parseIpv4Network(`${address}/32`)) : named === address;
}

/** True if the user has put the host's Node on another address than SSH. The worker may have no route to that address. */
export function hasSecondNetwork({ nodeAddress, address, facts }: Host): boolean {
  return nodeAddress !== undefined && facts?.nodeAddress !== address;
}

/** Returns the host with the address that its Node already has, so that later checks keep that address. */
export function withNodeAddress(host: Host, address: string, named = address): Host {
  return { ...host, nodeAddress: named, ...(host.facts && { facts: { ...host.facts, nodeAddress: address } }) };
}

/** Returns the failure of a host that lacks the address named for its Node. */
export function explainMissingAddress(named: string, addresses: readonly string[]): HostFinding {
  return fail(
    'address',
    `it has no address ${isNetwork(named) ? 'in ' : ''}${named} for its Node; its IPv4 addresses are: ${addresses.join(', ') || 'none'}`,
    'Configure that network on the host, or name one of its addresses: with --node-address, nodeAddress in its SSHHostPool, or ip in its inventory.',
  );
}
