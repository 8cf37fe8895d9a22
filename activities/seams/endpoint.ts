import type { EgressSetup } from './bootstrapper.ts';
import type { ClusterScope } from './cluster-scope.ts';

/** An API server to which the cluster's load balancer sends requests. */
export type Backend = { readonly name: string; readonly address: string; readonly port: number };

export type BackendState = Backend & {
  readonly state: 'up' | 'down' | 'maintenance';
  /** Load balancer hosts whose HAProxy is missing this backend, while at least one other host has it. */
  readonly missingOn?: readonly string[];
};

/** What the load balancer's hosts need. `repair`: `ensure` has work to do. `wait`: a replacement for a host is not ready yet. */
export type EndpointNeed = { readonly action: 'wait' | 'repair'; readonly reasons: readonly string[] };

/** The cluster's load balancer: one address for all of its API servers. Every call is idempotent. */
export interface Endpoint {
  /** `egress` is for hosts that install the load balancer's packages. */
  ensure(request: ClusterScope & { readonly apiServerPort: number; readonly egress?: EgressSetup }, signal: AbortSignal): Promise<void>;
  /** Replaces the list of backends. Sessions to backends that remain stay open. */
  setBackends(scope: ClusterScope, backends: readonly Backend[], signal: AbortSignal): Promise<void>;
  /**
   * Lists the API servers behind the load balancer, with their health. @throws OwnersEndpointError if Slipway does not
   * manage the endpoint
   */
  listBackends(scope: ClusterScope, signal: AbortSignal): Promise<readonly BackendState[]>;
  /** Stops an endpoint that the cluster has left, and frees its hosts. Only for providers whose endpoints can change. */
  remove?(scope: ClusterScope, signal: AbortSignal): Promise<void>;
  /** Returns why a host that answers cannot hold the endpoint's address. Only for providers whose hosts can change their network. */
  whyUnfit?(scope: ClusterScope, signal: AbortSignal): Promise<string | undefined>;
  /** Only for providers that can repair or replace a failed host of the endpoint. Returns undefined if none has failed. */
  checkHosts?(scope: ClusterScope, signal: AbortSignal): Promise<EndpointNeed | undefined>;
}
