import { isKept, KEEP_LABEL, readObjects, type DeliveredObject } from '../../api/delivered-objects.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { seeKeptObjects, type SeenPart } from '../../domain/health/find-drift.ts';
import { ClusterCache } from '../runtime/cluster-cache.ts';
import { apiAccess } from '../kubernetes/api-access.ts';
import type { ClusterScope } from '../seams/cluster-scope.ts';
import type { WorkloadCluster } from '../seams/workload-cluster.ts';
import type { ClusterSecrets } from '../store/cluster-secrets.ts';
import type { createObserver } from './observer.ts';

/** Number of ClusterResourceSet objects that one drift check compares. Each costs an API request and a line in the audit log. */
const batchSize = 30;

/**
 * Returns a function that checks one batch of a cluster's ClusterResourceSet objects for drift per call, among those that `isKept`
 * selects. A batch with drift is checked again on the next call, because drift is only reported after two checks.
 */
export function createKeptObjectsLook(deps: {
  readonly workload: Pick<WorkloadCluster, 'findChanged'>;
  readonly secrets: Pick<ClusterSecrets, 'resolveSecret'>;
}) {
  /** By cluster UID: the objects to check for drift, the store references of their sources, and the index of the next batch. */
  const known = new ClusterCache<{ readonly refs: string; readonly objects: readonly DeliveredObject[]; next: number }>();

  const load = async (uid: string, { resourceSets = [] }: DesiredCluster) => {
    const refs = resourceSets
      .filter(({ strategy }) => strategy === 'Reconcile')
      .flatMap(({ resources }) => resources.flatMap(({ content }) => ('ref' in content ? [content.ref] : [])));
    const before = known.get(uid);
    if (before?.refs === refs.join()) return before;
    const texts = await Promise.all(refs.map((ref) => deps.secrets.resolveSecret(ref)));
    const objects = texts.filter((text) => text.includes(KEEP_LABEL)).flatMap((text) => readObjects(text)?.filter(isKept) ?? []);
    const loaded = { refs: refs.join(), objects, next: 0 };
    known.set(uid, loaded);
    return loaded;
  };

  return async (
    request: ClusterScope & { readonly desired: DesiredCluster },
    observe: ReturnType<typeof createObserver>,
  ): Promise<readonly SeenPart[]> =>
    seeKeptObjects(
      await observe(async (signal) => {
        const kept = await load(request.cluster.uid, request.desired);
        const end = kept.next + batchSize;
        const batch = kept.objects.slice(kept.next, end);
        const changed = batch.length === 0 ? [] : await deps.workload.findChanged(apiAccess(request), batch, signal);
        if (changed.length === 0) kept.next = end < kept.objects.length ? end : 0;
        return changed;
      }),
    );
}
