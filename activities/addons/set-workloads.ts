import { readObjects } from '../../api/delivered-objects.ts';
import type { DeliveredResource } from '../../api/desired-cluster.ts';
import type { SecretValue } from '../../api/secrets/secret-value.ts';
import { workloadsOf, type WorkloadReference } from '../../domain/addons/workloads.ts';
import { ClusterCache } from '../runtime/cluster-cache.ts';
import type { ClusterSecrets } from '../store/cluster-secrets.ts';

/** Returns a function that lists the workloads among the resources of ClusterResourceSets. It caches them, because parsing is slow. */
export function createSetWorkloads(secrets: Pick<ClusterSecrets, 'resolveSecret'>) {
  const known = new ClusterCache<readonly WorkloadReference[]>();
  const read = async (content: SecretValue): Promise<readonly WorkloadReference[]> => {
    if (!('ref' in content)) throw new Error('the objects of a ClusterResourceSet were not stored when its manifest was accepted');
    const workloads = known.get(content.ref) ?? workloadsOf(readObjects(await secrets.resolveSecret(content.ref)) ?? [], 'default');
    known.set(content.ref, workloads);
    return workloads;
  };
  return async (resources: readonly DeliveredResource[]): Promise<readonly WorkloadReference[]> =>
    (await Promise.all(resources.map(({ content }) => read(content)))).flat();
}
