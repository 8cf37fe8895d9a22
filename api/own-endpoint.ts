import type { DesiredCluster } from './desired-cluster.ts';

/** Part of messages: why a cluster of hosts with several control-plane Machines needs an endpoint. */
export const FAILS_WITH_MACHINE = "the endpoint would be one machine's address, and fail with that machine";

/** Returns whether a cluster of hosts has no endpoint. It is then reached at the address of its only control-plane Machine. */
export const isReachedAtMachine = ({ controlPlane, endpoint }: Pick<DesiredCluster, 'controlPlane' | 'endpoint'>): boolean =>
  controlPlane.infrastructure.ssh !== undefined && endpoint === undefined;
