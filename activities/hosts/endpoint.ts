import type { ClusterScope } from '../seams/cluster-scope.ts';
import type { Endpoint } from '../seams/endpoint.ts';
import { OwnersEndpointError } from './errors.ts';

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
