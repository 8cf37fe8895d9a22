import { fixedAddresses, listSubnetCandidates, withoutOverlaps } from '../../domain/network/allocation.ts';
import { subnetOf } from '../../domain/network/cluster-network.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import { haproxyImage } from '../../node-image/versions.mjs';
import type { Addresses, AllocationRequest } from '../seams/addresses.ts';
import type { DockerContext } from './alive-clusters.ts';
import { releaseClaims, claimValue, listClaims, type ClaimScope } from './claims.ts';
import { AllocationError } from './errors.ts';
import { listNetworksInUse } from './host-networks.ts';
import { claimHostPorts } from './host-ports.ts';
import { clusterLabels } from './labels.ts';
import { ensureClusterNetwork } from './network.ts';

/** Claim name of the API server's host port. Its capital letter keeps it distinct from names of Machines. */
const apiServerPortClaim = 'apiServer';

/**
 * Claims Docker subnets for clusters' networks, and ports on the host's 127.0.0.1 for SSH and the API server. Claims are made in the
 * store, so that two workers cannot claim the same.
 */
export function createDockerAddresses(deps: DockerContext): Addresses {
  const { docker, store, host, alive, limitsOf } = deps;

  /** @throws AllocationError if no subnet is free */
  const claimSubnet = async ({ cluster, avoid }: AllocationRequest, signal: AbortSignal): Promise<string> => {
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
  };

  /**
   * Restores an existing cluster's claim of a subnet or port after the store lost that claim.
   * @throws AllocationError if another cluster has claimed the subnet or port
   */
  const claimAgain = async (cluster: ClusterIdentity, kind: ClaimScope['kind'], name: string, value: string): Promise<void> => {
    const scope: ClaimScope = { store, kind, host };
    if (await claimValue(scope, { cluster, name, value })) return;
    const holder = (await listClaims(scope)).find((other) => other.value === value);
    throw new AllocationError(
      `cluster ${cluster.name}: its former ${kind.slice(0, -1)} ${value} now belongs to cluster ${holder?.cluster} (${holder?.name}). Nothing was created. Delete that cluster, or recover on another host.`,
    );
  };

  return {
    async allocate(request, signal) {
      return alive.whileAlive(request.cluster, async () => {
        const subnet = await claimSubnet(request, signal);
        const ports = await claimHostPorts(deps, request.cluster, [apiServerPortClaim], signal);
        return { host, subnet, ...fixedAddresses(subnet), apiServerHostPort: ports[apiServerPortClaim] ?? 0 };
      });
    },
    async claimPlaces({ cluster, names, others }) {
      return alive.whileAlive(cluster, async () => {
        const kept = others === undefined ? undefined : new Set([apiServerPortClaim, ...names, ...others]);
        if (kept !== undefined) await releaseClaims({ store, kind: 'ports', host }, cluster.uid, ({ name }) => !kept.has(name));
        const ports = await claimHostPorts(deps, cluster, names);
        return Object.fromEntries(Object.entries(ports).map(([name, sshPort]) => [name, { sshPort }]));
      });
    },
    async restoreClaims({ cluster, allocation, places }) {
      await alive.whileAlive(cluster, async () => {
        await claimAgain(cluster, 'subnets', 'network', subnetOf(allocation));
        for (const [name, { sshPort }] of Object.entries(places)) await claimAgain(cluster, 'ports', name, String(sshPort));
        await claimAgain(cluster, 'ports', apiServerPortClaim, String(allocation.apiServerHostPort));
      });
    },
    async ensureNetwork(scope, signal) {
      // Also probes which container privileges the Docker engine grants, so that the first Machine need not wait for the probe.
      await alive.whileAlive(scope.cluster, async () => {
        await Promise.all([ensureClusterNetwork(docker, scope, signal), limitsOf(scope.cluster, signal)]);
      });
    },
  };
}
