import type { ClusterScope } from '../seams/cluster-scope.ts';
import type { Endpoint } from '../seams/endpoint.ts';
import { OwnersEndpointError } from './errors.ts';

/** An Endpoint that changes nothing, for clusters whose API address is their only control plane or a load balancer of the user's. */
const ownersEndpoint: Endpoint = {
  ensure: async () => undefined,
  setBackends: async () => undefined,
  listBackends: async () => {
    // Throws instead of listing no backends, which callers would take for an empty load balancer that Slipway manages.
    throw new OwnersEndpointError();
  },
};

/**
 * Chooses the endpoint of each cluster: the load balancer on hosts if the cluster's allocation contains one, else an
 * endpoint that Slipway does not manage.
 */
export function createHostEndpoint(loadBalancer: Endpoint): Endpoint {
  const of = ({ allocation }: ClusterScope): Endpoint => (allocation.loadBalancer === undefined ? ownersEndpoint : loadBalancer);
  return {
    ensure: async (request, signal) => of(request).ensure(request, signal),
    setBackends: async (scope, backends, signal) => of(scope).setBackends(scope, backends, signal),
    listBackends: async (scope, signal) => of(scope).listBackends(scope, signal),
  };
}
