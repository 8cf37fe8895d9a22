import { fixedAddresses } from '../../domain/network/allocation.ts';
import { subnetOf } from '../../domain/network/cluster-network.ts';
import type { Addresses } from '../seams/addresses.ts';
import type { DockerContext } from './alive-clusters.ts';
import { claimAgain, releaseClaims, type ClaimScope } from './claims.ts';
import { claimSubnet } from './host-networks.ts';
import { claimHostPorts } from './host-ports.ts';
import { ensureClusterNetwork } from './network.ts';

/** Claim name of the API server's host port. Its capital letter keeps it distinct from names of Machines. */
const apiServerPortClaim = 'apiServer';

/**
 * Reserves Docker subnets, and loopback ports for SSH and the API server. The reservations are kept in the store, so that two workers never
 * pick the same subnet or port.
 */
export function createDockerAddresses(deps: DockerContext): Addresses {
  const { docker, store, host, alive, limitsOf } = deps;
  const portClaims: ClaimScope = { store, kind: 'ports', host };

  return {
    async allocate(request, signal) {
      return alive.whileAlive(request.cluster, async () => {
        const subnet = await claimSubnet(deps, request, signal);
        const ports = await claimHostPorts(deps, request.cluster, [apiServerPortClaim], signal);
        return { host, subnet, ...fixedAddresses(subnet), apiServerHostPort: ports[apiServerPortClaim] ?? 0 };
      });
    },
    async claimPlaces({ cluster, names, others }) {
      return alive.whileAlive(cluster, async () => {
        const kept = others === undefined ? undefined : new Set([apiServerPortClaim, ...names, ...others]);
        if (kept !== undefined) await releaseClaims(portClaims, cluster.uid, ({ name }) => !kept.has(name));
        const ports = await claimHostPorts(deps, cluster, names);
        return Object.fromEntries(Object.entries(ports).map(([name, sshPort]) => [name, { sshPort }]));
      });
    },
    async restoreClaims({ cluster, allocation, places }) {
      await alive.whileAlive(cluster, async () => {
        await claimAgain({ store, kind: 'subnets', host }, { cluster, name: 'network', value: subnetOf(allocation) });
        for (const [name, { sshPort }] of Object.entries(places)) await claimAgain(portClaims, { cluster, name, value: String(sshPort) });
        await claimAgain(portClaims, { cluster, name: apiServerPortClaim, value: String(allocation.apiServerHostPort) });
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
