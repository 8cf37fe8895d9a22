import type { ClusterAllocation } from './cluster-network.ts';

/** Default address of published ports. Only the provider host itself can reach it. */
const loopback = '127.0.0.1';

export type HostAndPort = { readonly host: string; readonly port: number };

/** A Machine's SSH endpoint. `ssh` is undefined for root on the provider host's 127.0.0.1. */
export type SshReach = { readonly sshPort: number; readonly ssh?: OwnSsh };

/** SSH address and user of a host. `hostKey` is its existing public key ("ssh-ed25519 AAAA…"); undefined if Slipway created the key. */
type OwnSsh = { readonly host: string; readonly user: string; readonly hostKey?: string };

export function sshReach({ sshPort, ssh }: SshReach): SshReach {
  return ssh === undefined ? { sshPort } : { sshPort, ssh };
}

/** Where a new Machine runs. `address` is set for an SSH host; other Machines get the next free address of the cluster's subnet. */
export type MachinePlace = SshReach & {
  readonly address?: string;
  readonly ordered?: OrderedPlace;
  readonly hostImage?: string;
  readonly runsSlipway?: true;
  readonly reinstalledAt?: number;
};
/** The host pool, Node labels and provider ID of a Machine whose host was created on demand by a provisioner. */
export type OrderedPlace = { readonly pool: string; readonly labels: Readonly<Record<string, string>>; readonly providerID?: string };
/** SSH endpoint and, on a host, IP address of each new Machine, by Machine name. */
export type MachinePlaces = Readonly<Record<string, MachinePlace>>;

export function sshAddress({ sshPort, ssh }: SshReach): HostAndPort & OwnSsh {
  return { host: loopback, user: 'root', ...ssh, port: sshPort };
}

/** Returns the address at which the provider host, and users on it, reach the API servers. */
export function apiAddress({
  apiServerHost = loopback,
  apiServerHostPort,
}: Pick<ClusterAllocation, 'apiServerHost' | 'apiServerHostPort'>): HostAndPort {
  return { host: apiServerHost, port: apiServerHostPort };
}

/** Returns the address at which the cluster's own Machines reach the API servers, for example "172.30.4.2:6443". */
export function clusterEndpoint({ loadBalancerAddress: host, loadBalancerPort }: ClusterAllocation, apiServerPort: number): string {
  return describeAddress({ host, port: loadBalancerPort ?? apiServerPort });
}

/** Returns the host and port of an API server's URL. */
export function urlAddress(server: string): HostAndPort {
  const { hostname, port } = new URL(server);
  return { host: hostname.replace(/^\[(.*)\]$/, '$1'), port: Number(port || 443) };
}

/** Formats a host and a port, for example "127.0.0.1:22001" or "[2001:db8::1]:22". */
export function describeAddress({ host, port }: HostAndPort): string {
  return `${host.includes(':') ? `[${host}]` : host}:${port}`;
}
