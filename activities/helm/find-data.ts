import type { DeliveredObject } from '../../api/delivered-objects.ts';
import { valueIn } from '../../api/read/manifest-document.ts';
import type { Definition } from '../../domain/helm/decide-definition.ts';
import { clusterWideKinds, nameObject, objectKey, type DataHolder, type ObjectName } from '../../domain/helm/release-data.ts';
import { UnknownKindError } from '../kubernetes/object-api.ts';
import { list, type Reading } from '../kubernetes/read-data.ts';

/** An object of a release that can hold data, as the chart has it and as it is in the cluster. */
export type Examined = {
  readonly written: DeliveredObject;
  readonly live: DeliveredObject;
  readonly holder: DataHolder;
  readonly hasData: boolean;
};

type Owned = { readonly metadata: { readonly namespace: string; readonly name: string; readonly ownerReferences?: readonly ObjectName[] } };

/** Looks in the cluster at those objects of a release whose deletion could lose data. */
export async function examineObjects(
  reading: Reading,
  objects: readonly DeliveredObject[],
  namespace: string,
): Promise<readonly Examined[]> {
  const bound = objects.length === 0 ? [] : await listBoundClaims(reading);
  const examined: Examined[] = [];
  for (const written of objects) {
    const named = nameObject(written, namespace);
    const { apiVersion, kind, name } = named;
    const claims = bound.filter(({ goesWith }) => goesWith.includes(objectKey(named))).map(({ claim }) => claim);
    if (claims.length === 0 && ![...clusterWideKinds, 'PersistentVolumeClaim', 'StatefulSet'].includes(kind)) continue;
    // The query has no namespace, because a claim's owner may be of a kind without one.
    const found = await list(reading, { apiVersion, kind, name }, (each: DeliveredObject) => [each]).catch((error: unknown) => {
      // Rendered without its cluster, a chart may choose an API version that the cluster lacks.
      if (error instanceof UnknownKindError) return [];
      throw error;
    });
    const live = found.find((each) => objectKey(nameObject(each, named.namespace ?? '')) === objectKey(named));
    if (live === undefined) continue;
    examined.push({ written, live, holder: { ...named, claims }, hasData: claims.length > 0 || (await holdsData(reading, live)) });
  }
  return examined;
}

function ownersOf({ metadata: { namespace, ownerReferences = [] } }: Owned): readonly string[] {
  return ownerReferences.map((owner) => objectKey({ ...owner, namespace }));
}

/** Lists the bound claims, each with the keys of the objects whose deletion makes Kubernetes delete it. */
async function listBoundClaims(reading: Reading) {
  const ofSets = new Map(
    await list(reading, { apiVersion: 'apps/v1', kind: 'StatefulSet' }, (set: Owned) => [
      [objectKey({ kind: 'StatefulSet', ...set.metadata }), ownersOf(set)] as const,
    ]),
  );
  return list(reading, { apiVersion: 'v1', kind: 'PersistentVolumeClaim' }, (claim: Owned) => {
    const { namespace, name } = claim.metadata;
    const owners = ownersOf(claim).flatMap((owner) => [owner, ...(ofSets.get(owner) ?? [])]);
    return isUnused(claim)
      ? []
      : [{ claim: `${namespace}/${name}`, goesWith: [objectKey({ kind: 'Namespace', name: namespace }), ...owners] }];
  });
}

/** True if a claim or a volume has never been bound. */
function isUnused(object: unknown): boolean {
  const phase = valueIn(object, ['status', 'phase']);
  return phase === 'Pending' || phase === 'Available';
}

async function holdsData(reading: Reading, live: DeliveredObject): Promise<boolean> {
  if (live.kind === 'CustomResourceDefinition') return mayHaveObjects(reading, live);
  // A Namespace always counts, because it may hold objects of any kind, and other releases.
  return live.kind === 'Namespace' || (live.kind.startsWith('PersistentVolume') && !isUnused(live));
}

/** Also true if the objects cannot be listed, as when their conversion webhook is away. */
async function mayHaveObjects({ workload, access, signal }: Reading, { spec }: Definition): Promise<boolean> {
  const version = spec?.versions?.find(({ served }) => served);
  if (version === undefined) return true;
  const found = new AbortController();
  const query = { apiVersion: `${spec?.group}/${version.name}`, kind: spec?.names?.kind ?? '' };
  const onPage = ({ length }: readonly unknown[]): void => void (length > 0 && found.abort());
  await workload.readObjects(access, query, { signal: AbortSignal.any([signal, found.signal]), onPage }).catch(() => found.abort());
  signal.throwIfAborted();
  return found.signal.aborted;
}
