// Calculates with IPv4 addresses as numbers, to list subnets and their free addresses. ipaddr.js, which validates manifests, cannot add
// to an address, and would make the workflows' bundle larger.

/** An IPv4 network as numbers: `base` is its first address, `size` the number of addresses. */
export type Ipv4Network = { readonly base: number; readonly prefix: number; readonly size: number };

/**
 * Converts an IPv4 address to a number.
 * @throws RangeError if the text is not four decimal octets
 */
export function parseIpv4(text: string): number {
  const octets = text.split('.').map((octet) => (/^(0|[1-9]\d{0,2})$/.test(octet) ? Number(octet) : Number.NaN));
  if (octets.length !== 4 || !octets.every((octet) => octet <= 255)) throw new RangeError(`${text} is not an IPv4 address`);
  return octets.reduce((address, octet) => address * 256 + octet, 0);
}

export function formatIpv4(address: number): string {
  return [24, 16, 8, 0].map((shift) => Math.floor(address / 2 ** shift) % 256).join('.');
}

/**
 * Parses a network such as "172.30.4.0/24". Clears the bits after the prefix, because routes and Docker's networks are
 * only compared, not validated.
 * @throws RangeError
 */
export function parseIpv4Network(cidr: string): Ipv4Network {
  const [address = '', length = ''] = cidr.split('/');
  const prefix = /^\d{1,2}$/.test(length) ? Number(length) : Number.NaN;
  if (!(prefix <= 32)) throw new RangeError(`${cidr} is not an IPv4 network in CIDR notation`);
  const size = 2 ** (32 - prefix);
  return { base: Math.floor(parseIpv4(address) / size) * size, prefix, size };
}

export function networksOverlap(a: Ipv4Network, b: Ipv4Network): boolean {
  return a.base < b.base + b.size && b.base < a.base + a.size;
}

/** The networks that the internet does not route (RFC 6890), with multicast. */
const unrouted = [
  ['10.0.0.0/8', '100.64.0.0/10', '172.16.0.0/12', '192.168.0.0/16'],
  ['192.0.2.0/24', '198.18.0.0/15', '198.51.100.0/24', '203.0.113.0/24'],
  ['0.0.0.0/8', '127.0.0.0/8', '169.254.0.0/16', '192.0.0.0/24', '224.0.0.0/3'],
]
  .flat()
  .map(parseIpv4Network);

/** True for an IPv4 address of the internet; false for any other text. */
export function isPublicIpv4(text: string): boolean {
  if (!/^\d+(\.\d+){3}$/.test(text)) return false;
  const address = text.split('.').reduce((sum, octet) => sum * 256 + Number(octet), 0);
  return !unrouted.some(({ base, size }) => base <= address && address < base + size);
}
