import type { DeliveredObject } from '../../api/delivered-objects.ts';
import { valueIn } from '../../api/read/manifest-document.ts';
import { describeClaims } from '../state/machine-data.ts';

export type ObjectName = { readonly apiVersion: string; readonly kind: string; readonly namespace?: string; readonly name: string };

/** An object of a release whose deletion would lose data. `claims` are the other bound claims that would go with it. */
export type DataHolder = ObjectName & { readonly claims: readonly string[] };

/** Kinds without a namespace whose objects may hold data. */
export const clusterWideKinds: readonly string[] = ['CustomResourceDefinition', 'Namespace', 'PersistentVolume'];

/** helm does not delete an object with the first annotation. The second says that Slipway has set it, and so may remove it. */
export const [policyAnnotation, keptAnnotation] = ['helm.sh/resource-policy', 'slipway.dev/kept'] as const;

export function annotationOf(object: unknown, key: string): unknown {
  return valueIn(object, ['metadata', 'annotations', key]);
}

/** True if the chart or a person has told helm to keep the object. It then stays even with --allow-data-loss. */
export function isAlwaysKept(object: unknown): boolean {
  return annotationOf(object, policyAnnotation) === 'keep' && annotationOf(object, keptAnnotation) === undefined;
}

/** Names an object of a chart, which is in the release's namespace unless it names another. */
export function nameObject({ apiVersion, kind, metadata: { name, namespace } }: DeliveredObject, ofRelease: string): ObjectName {
  if (clusterWideKinds.includes(kind)) return { apiVersion, kind, name };
  return { apiVersion, kind, name, namespace: typeof namespace === 'string' && namespace !== '' ? namespace : ofRelease };
}

/** Returns "Kind/namespace/name", or "Kind/name". */
export function objectKey({ kind, namespace, name }: Omit<ObjectName, 'apiVersion'>): string {
  return [kind, namespace ?? [], name].flat().join('/');
}

export function keysOf(objects: readonly DeliveredObject[], ofRelease: string): ReadonlySet<string> {
  return new Set(objects.map((object) => objectKey(nameObject(object, ofRelease))));
}

/** Returns the objects of `before` that `after` lacks. */
export function listDropped(before: readonly DeliveredObject[], after: readonly DeliveredObject[], ofRelease: string) {
  const staying = keysOf(after, ofRelease);
  return before.filter((object) => !staying.has(objectKey(nameObject(object, ofRelease))));
}

/** Returns the entries of `mayLose` that the deletion of an object needs. */
export function lossesOf(holder: DataHolder): readonly string[] {
  return [holder.kind === 'PersistentVolumeClaim' ? `${holder.namespace}/${holder.name}` : objectKey(holder), ...holder.claims];
}

export function isGivenUp(holder: DataHolder, mayLose: readonly string[] = []): boolean {
  return lossesOf(holder).every((loss) => mayLose.includes(loss));
}

export function describeHolder({ kind, namespace, name, claims }: DataHolder): string {
  if (kind === 'PersistentVolumeClaim') return `claim ${namespace}/${name} with its data`;
  const contents = [
    ...(kind === 'CustomResourceDefinition' || kind === 'Namespace' ? ['its objects'] : []),
    ...(claims.length === 0 ? [] : [describeClaims(claims, claims.length)]),
  ];
  return `${kind} ${[namespace ?? [], name].flat().join('/')} with ${contents.join(' and ') || 'its data'}`;
}

/** Says that an object has outlived its release, and how to delete it. */
export function describeLeft(holder: DataHolder): string {
  const { apiVersion, kind, namespace, name } = holder;
  const type = [kind.toLowerCase(), ...apiVersion.split('/').slice(0, -1)].join('.');
  return `kept ${describeHolder(holder)}. To delete it: kubectl delete ${type} ${name}${namespace === undefined ? '' : ` -n ${namespace}`}`;
}
