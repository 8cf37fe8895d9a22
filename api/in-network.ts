import ipaddr from 'ipaddr.js';

/** True if an IPv4 or IPv6 address lies in a network. False if either is not valid. */
export function isInNetwork(network: string, address: string): boolean {
  if (!ipaddr.isValidCIDR(network) || !ipaddr.isValid(address)) return false;
  const [range, one] = [ipaddr.parseCIDR(network), ipaddr.process(address)];
  return range[0].kind() === one.kind() && one.match(range);
}
