import type Dockerode from 'dockerode';
import { subnetOf, type ClusterAllocation } from '../../domain/network/cluster-network.ts';
import type { MachinePlaces } from '../../domain/network/reach.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import { haproxyImage } from '../../node-image/versions.mjs';
import type { Addresses } from '../seams/addresses.ts';
import type { Store } from '../seams/store.ts';
import type { AliveClusters } from './alive-clusters.ts';
import { allocateCluster, apiServerPortClaim } from './allocate.ts';
import { releaseClaims, claimValue, listClaims, type ClaimScope } from './claims.ts';
import { AllocationError } from './errors.ts';
import { claimHostPorts } from './host-ports.ts';
import { ensureClusterNetwork } from './network.ts';

/** Claims Docker subnets for clusters' networks, and ports on the host's 127.0.0.1 for SSH and the API server. */
export function createDockerAddresses(deps: {
  readonly docker: Dockerode;
  readonly store: Store;
  readonly host: string;
  readonly alive: AliveClusters;
  readonly limitsOf: (cluster: ClusterIdentity, signal: AbortSignal) => Promise<unknown>;
}): Addresses {
  const { docker, store, host, alive, limitsOf } = deps;
  return {
    async allocate(request, signal) {
      return alive.whileAlive(request.cluster, () => allocateCluster({ docker, store, host, image: haproxyImage, request, signal }));
    },
    async claimPlaces({ cluster, names, others }) {
      return alive.whileAlive(cluster, async () => {
        const kept = others === undefined ? undefined : new Set([apiServerPortClaim, ...names, ...others]);
        if (kept !== undefined) await releaseClaims({ store, kind: 'ports', host }, cluster.uid, ({ name }) => !kept.has(name));
        const ports = await claimHostPorts({ docker, store, host, cluster, names });
        return Object.fromEntries(Object.entries(ports).map(([name, sshPort]) => [name, { sshPort }]));
      });
    },
    async restoreClaims({ cluster, allocation, places }) {
      await alive.whileAlive(cluster, () => restoreClaims({ store, host, cluster, allocation, places }));
    },
    async ensureNetwork(scope, signal) {
      // Also probes which container privileges the Docker engine grants, so that the first Machine need not wait for the probe.
      await alive.whileAlive(scope.cluster, async () => {
        await Promise.all([ensureClusterNetwork(docker, scope, signal), limitsOf(scope.cluster, signal)]);
      });
    },
  };
}

/**
 * Claims the subnet and ports of an existing cluster in a store that has lost them.
 * @throws AllocationError if another cluster has claimed one of them
 */
async function restoreClaims(request: {
  readonly store: Store;
  readonly host: string;
  readonly cluster: ClusterIdentity;
  readonly allocation: ClusterAllocation;
  readonly places: MachinePlaces;
}): Promise<void> {
  const { store, host, cluster, allocation, places } = request;
  const claim = async (kind: ClaimScope['kind'], name: string, value: string): Promise<void> => {
    const scope: ClaimScope = { store, kind, host };
    if (await claimValue(scope, { cluster, name, value })) return;
    const holder = (await listClaims(scope)).find((other) => other.value === value);
    throw new AllocationError(
      `cluster ${cluster.name}: its former ${kind.slice(0, -1)} ${value} now belongs to ${holder?.name} of cluster ${holder?.cluster}. Nothing was created. Delete that cluster, or recover on another host.`,
    );
  };
  await claim('subnets', 'network', subnetOf(allocation));
  for (const [name, { sshPort }] of Object.entries(places)) await claim('ports', name, String(sshPort));
  await claim('ports', apiServerPortClaim, String(allocation.apiServerHostPort));
}
