/** The load balancer cannot be set up or does not serve: for example, HAProxy is down or another device uses the endpoint's address. */
export class LoadBalancerError extends Error {
  override readonly name = 'LoadBalancerError';
}
