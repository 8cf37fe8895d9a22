import { readFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import type Dockerode from 'dockerode';
import { formatIpv4 } from '../../domain/network/ipv4.ts';
import { callEngine } from './engine.ts';
import { type Labels, clusterLabels } from './labels.ts';
import { runThrowaway } from './throwaway-container.ts';
import { listSubnetCandidates, withoutOverlaps } from '../../domain/network/allocation.ts';
import { haproxyImage } from '../../api/versions.mjs';
import type { AllocationRequest } from '../seams/addresses.ts';
import type { DockerContext } from './alive-clusters.ts';
import { claimValue, listClaims, type ClaimScope } from './claims.ts';
import { AllocationError } from './errors.ts';

const routeTable = '/proc/net/route';

/** Claims a subnet that no network in use overlaps, or returns the cluster's earlier claim. @throws AllocationError if no subnet is free */
export async function claimSubnet(
  { docker, store, host }: DockerContext,
  { cluster, avoid }: AllocationRequest,
  signal: AbortSignal,
): Promise<string> {
  const scope: ClaimScope = { store, kind: 'subnets', host };
  const claims = await listClaims(scope);
  const own = claims.find((claim) => claim.clusterUid === cluster.uid);
  if (own !== undefined) return own.value;
  const inUse = await listNetworksInUse({ docker, image: haproxyImage, labels: clusterLabels(cluster), signal });
  const taken = [...inUse, ...avoid, ...claims.map((claim) => claim.value)];
  for (const value of withoutOverlaps(listSubnetCandidates(cluster.uid), taken)) {
    if (await claimValue(scope, { cluster, name: 'network', value })) return value;
  }
  throw new AllocationError(
    `cluster ${cluster.name}: no subnet is free for its network. In use or reserved: ${taken.join(', ')}. Nothing was created. Remove unused networks (\`docker network ls\`), then retry.`,
  );
}

/**
 * Lists the IPv4 networks that a new Docker network must not overlap: Docker's own, and all that the host has a route to, such as a VPN.
 * Docker itself checks only its own networks.
 * @param image any image with /bin/cat, used if the engine runs on another host
 */
export async function listNetworksInUse(request: {
  readonly docker: Dockerode;
  readonly image: string;
  readonly labels: Labels;
  readonly signal: AbortSignal;
}): Promise<readonly string[]> {
  const { docker, signal } = request;
  const [networks, routes] = await Promise.all([
    callEngine('list networks', signal, (options) => docker.listNetworks({ ...options })),
    readRoutes(request),
  ]);
  const subnets = networks.flatMap((network) => (network.IPAM?.Config ?? []).map((config) => config.Subnet ?? ''));
  return [...new Set([...subnets.filter((subnet) => subnet.includes('.')), ...routes])];
}

async function readRoutes(request: Parameters<typeof listNetworksInUse>[0]): Promise<readonly string[]> {
  const info = await callEngine('ask the Docker engine for its settings', request.signal, () => request.docker.info());
  // If Docker reports the worker's own host name, it runs on the same host and not in a container or virtual machine. The worker can then
  // read the route table directly.
  if (info.Name === hostname()) return parseRouteTable(await readFile(routeTable, 'utf8'));
  return parseRouteTable(await runThrowaway({ ...request, command: ['/bin/cat', routeTable], hostConfig: { NetworkMode: 'host' } }));
}

/** Parses /proc/net/route, whose addresses are hexadecimal with the last octet first. Leaves out the default route. */
export function parseRouteTable(text: string): readonly string[] {
  return text
    .split('\n')
    .slice(1)
    .map((line) => line.split(/\s+/))
    .flatMap((fields) => {
      const [, destination = '', , , , , , mask = ''] = fields;
      if (!/^[0-9A-F]{8}$/i.test(destination) || !/^[0-9A-F]{8}$/i.test(mask)) return [];
      const prefix = readHexAddress(mask).toString(2).replaceAll('0', '').length;
      return prefix === 0 ? [] : [`${formatIpv4(readHexAddress(destination))}/${prefix}`];
    });
}

function readHexAddress(text: string): number {
  return Buffer.from(text, 'hex').readUInt32LE();
}
