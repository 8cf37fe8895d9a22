import type { CoreV1Api } from '@kubernetes/client-node';
import { ifThere } from './errors.ts';
import { listAll } from './list-all.ts';
import { nameOf } from './object-api.ts';

/** Deletes the Services of type LoadBalancer, and returns those that it found; see WorkloadCluster.deleteLoadBalancers. */
export async function deleteLoadBalancers(
  core: Pick<CoreV1Api, 'listServiceForAllNamespaces' | 'deleteNamespacedService'>,
): Promise<readonly string[]> {
  const services = await listAll((page) => core.listServiceForAllNamespaces({ ...page, fieldSelector: 'spec.type=LoadBalancer' }));
  for (const { metadata } of services) {
    if (metadata?.deletionTimestamp === undefined) await ifThere(core.deleteNamespacedService(nameOf(metadata)));
  }
  return services.map(({ metadata, status }) => {
    const addresses = (status?.loadBalancer?.ingress ?? []).map(({ ip, hostname }) => ip ?? hostname);
    return `Service ${metadata?.namespace}/${metadata?.name}${addresses.length === 0 ? '' : ` (${addresses.join(', ')})`}`;
  });
}
