import type { DesiredCluster } from './desired-cluster.ts';

/** Text for error messages that explains why a cluster of SSH hosts with several control-plane Machines needs an endpoint. */
export const FAILS_WITH_MACHINE = "the endpoint would be one machine's address, and fail with that machine";

export const ADD_ENDPOINT =
  'Give the SSHCluster an endpoint, and apply that: an unused address as controlPlaneEndpoint.host, with loadBalancer.onControlPlanes: true';

/** Returns whether a cluster of hosts has no endpoint. It is then reached at the address of its only control-plane Machine. */
export const isReachedAtMachine = ({ controlPlane, endpoint }: Pick<DesiredCluster, 'controlPlane' | 'endpoint'>): boolean =>
  controlPlane.infrastructure.ssh !== undefined && endpoint === undefined;

/**
 * Returns the default VRRP router ID: the last byte of the endpoint's address, which usually differs between clusters in one network. 0
 * becomes 255, because VRRP does not allow 0.
 */
export const defaultRouterID = (address: string): number => Number(address.split('.').at(-1)) || 255;

/** Number of machines that Slipway orders for a load balancer. */
export const ORDERED_LOAD_BALANCERS = 2;
