import type { ClusterScope } from '../seams/cluster-scope.ts';
import type { Endpoint } from '../seams/endpoint.ts';
import { OwnersEndpointError } from './errors.ts';
import type { HostDeps } from './inventory.ts';
import { namedCarriers } from '../../domain/network/cluster-network.ts';
import { askAll } from './run-on-host.ts';
import { hostTarget } from './host-target.ts';
import { lookForAddressScript } from '../../domain/hosts/address-scripts.ts';
import { chooseLinks, parseBalancerLook } from '../../domain/hosts/balancer-state.ts';

/**
 * A no-op Endpoint for clusters without a load balancer managed by Slipway: clients connect directly to the only control plane, or through
 * the user's own load balancer.
 */
const ownersEndpoint: Endpoint = {
  ensure: async () => undefined,
  setBackends: async () => undefined,
  listBackends: async () => {
    // Throws because callers would mistake an empty list for a managed load balancer that has lost its backends.
    throw new OwnersEndpointError();
  },
};

/** Returns an Endpoint that uses Slipway's load balancer or virtual address for clusters that have one, and does nothing for all other clusters. */
export function createHostEndpoint(loadBalancer: Endpoint, virtualAddress: Endpoint): Endpoint {
  const of = ({ allocation }: ClusterScope): Endpoint => {
    if (allocation.onControlPlanes !== undefined) return virtualAddress;
    return allocation.loadBalancer === undefined ? ownersEndpoint : loadBalancer;
  };
  return {
    ensure: async (request, signal) => of(request).ensure(request, signal),
    setBackends: async (scope, backends, signal) => of(scope).setBackends(scope, backends, signal),
    listBackends: async (scope, signal) => of(scope).listBackends(scope, signal),
    remove: async (scope, signal) => of(scope).remove?.(scope, signal),
    checkHosts: async (scope, signal) => of(scope).checkHosts?.(scope, signal),
  };
}

/** Returns why one of the hosts that should hold the endpoint's address cannot. Leaves out hosts that do not answer. */
export async function whyUnfit({ inventory, runner }: HostDeps, { cluster, allocation }: ClusterScope, signal: AbortSignal) {
  const { loadBalancerAddress: virtualAddress, loadBalancer, onControlPlanes } = allocation;
  const holders = (await inventory.listOf(cluster)).filter(({ host, claim }) =>
    onControlPlanes === undefined ? namedCarriers(loadBalancer).includes(host.name) : claim?.made?.role === 'control-plane',
  );
  const { answers } = await askAll(
    holders.map(({ host }) => host),
    async (host) => {
      const { stdout } = await runner.run(hostTarget(host), lookForAddressScript(virtualAddress), { signal, timeoutMs: 3000 });
      const address = host.facts?.nodeAddress ?? host.address;
      const links =
        address === virtualAddress ? 'that is its own address' : chooseLinks(parseBalancerLook(stdout), { address, virtualAddress });
      return typeof links === 'string' ? [`host ${host.name} cannot hold the endpoint: ${links}`] : [];
    },
  );
  return answers.flat()[0];
}
