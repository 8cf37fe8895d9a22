import { defined } from '../../api/defined.ts';
import { networksOverlap, parseIpv4Network } from '../network/ipv4.ts';

type Link = { readonly interface: string; readonly address: string; readonly prefix: number };

/** What Slipway reads from a host before it sets up the load balancer there. */
export type BalancerLook = {
  /** Names of tools that the load balancer needs and the host lacks. */
  readonly missing: readonly string[];
  readonly links: readonly Link[];
  /** True if keepalived or slipway-address runs, so a host of this load balancer already has the virtual address. */
  readonly active: boolean;
  /** HAProxy's configuration as Slipway wrote it; "" if there is none. */
  readonly config: string;
};

/** Parses the output of lookForBalancerScript. */
export function parseBalancerLook(stdout: string): BalancerLook {
  const [, said = '', config = ''] = /^(.*?)^config:\n(.*)$/ms.exec(stdout) ?? [];
  return {
    missing: Array.from(said.matchAll(/^missing=(.+)$/gm), ([, name = '']) => name),
    links: Array.from(said.matchAll(/^address=([\w.-]+)(?:@\S+)? ([\d.]+)\/(\d+)$/gm), ([, name = '', address = '', prefix = '']) => ({
      interface: name,
      address,
      prefix: Number(prefix),
    })),
    active: said.includes('keepalived=active\n'),
    config,
  };
}

/**
 * Chooses two network interfaces of a load balancer host: the one that its peers reach, and the one whose subnet contains the virtual
 * address. Returns an error message if either is missing.
 */
export function chooseLinks(
  { links }: Pick<BalancerLook, 'links'>,
  { address, virtualAddress }: { readonly address: string; readonly virtualAddress: string },
): { readonly own: string; readonly virtual: string } | string {
  const own = links.find((link) => link.address === address);
  if (own === undefined) return `it no longer has the address ${address}, at which the other hosts reach it`;
  const wanted = parseIpv4Network(`${virtualAddress}/32`);
  const fitting = links.filter(
    (link) => link.address !== virtualAddress && networksOverlap(parseIpv4Network(`${link.address}/${link.prefix}`), wanted),
  );
  const [virtual] = fitting.includes(own) ? [own] : fitting;
  if (virtual !== undefined) return { own: own.interface, virtual: virtual.interface };
  const networks = links.filter((link) => link.interface !== 'lo').map((link) => `${link.address}/${link.prefix} on ${link.interface}`);
  return `${virtualAddress} is in none of its networks (${networks.join(', ')})`;
}

/** Whether the load balancer works on one of its hosts. */
export type BalancerState = {
  readonly host: string;
  /** Whether HAProxy and keepalived run. */
  readonly running: boolean;
  /** Whether the host has the virtual address. */
  readonly holds: boolean;
  /** Whether the host can connect to the virtual address. */
  readonly reaches: boolean;
};

/** Parses the output of balancerStatusScript and tryAddressScript. */
export function parseBalancerState(host: string, stdout: string): BalancerState {
  const said = stdout.split('\n');
  return { host, running: said.includes('running'), holds: said.includes('holds'), reaches: said.includes('reaches') };
}

/** Returns a sentence if the virtual address is on no host or on several; undefined if exactly one host has it. */
export function explainHolders(balancers: readonly Pick<BalancerState, 'host' | 'holds'>[], virtualAddress: string): string | undefined {
  const holders = balancers.filter(({ holds }) => holds).map(({ host }) => host);
  if (holders.length === 1) return undefined;
  if (holders.length === 0) {
    return `the address ${virtualAddress} is on none of ${balancers.map(({ host }) => host).join(', ')}. See why: journalctl --unit slipway-keepalived --unit slipway-address`;
  }
  return `${holders.join(' and ')} have the address ${virtualAddress} at the same time, because they do not receive each other's packets. Allow VRRP (IP protocol 112) between them, in both directions`;
}

/** Returns why the load balancer does not work yet; undefined if it does. */
export function explainBalancerStatus(
  balancers: readonly BalancerState[],
  { address, port }: { readonly address: string; readonly port: number },
): string | undefined {
  const cutOff = balancers.filter(({ reaches }) => !reaches).map(({ host }) => host);
  return (
    explainHolders(balancers, address) ??
    (cutOff.length === 0 ? undefined : `${cutOff.join(' and ')} cannot connect to ${address}:${port}. Open TCP port ${port} there`)
  );
}

type SeenBackend = {
  readonly name: string;
  readonly address: string;
  readonly port: number;
  readonly state: 'up' | 'down' | 'maintenance';
};

/**
 * Returns the backends of the load balancer host that holds the virtual IP address. Backends that only other hosts list are added in the
 * state "maintenance"; such leftovers occur if a host was unreachable during a change.
 */
export function mergeBackends(
  hosts: readonly { readonly host: string; readonly holds: boolean; readonly backends: readonly SeenBackend[] }[],
): readonly (SeenBackend & { readonly missingOn?: readonly string[] })[] {
  const isSame = (a: SeenBackend) => (b: SeenBackend) => a.name === b.name && a.address === b.address && a.port === b.port;
  const holder = hosts.find(({ holds }) => holds)?.backends ?? [];
  const others = hosts
    .flatMap(({ backends }) => backends)
    .filter((backend, index, all) => !holder.some(isSame(backend)) && all.findIndex(isSame(backend)) === index);
  return [...holder, ...others.map((backend) => ({ ...backend, state: 'maintenance' as const }))].map((backend) => {
    const without = hosts.filter(({ backends }) => !backends.some(isSame(backend))).map(({ host }) => host);
    return { ...backend, ...defined({ missingOn: without.length === 0 ? undefined : without }) };
  });
}
