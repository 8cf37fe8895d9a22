import { type ApiResource, fieldOf, type StoredObject } from '../objects/api-resource.ts';
import { compareObjects, type ObjectChange } from '../objects/compare-objects.ts';
import type { ObjectSelection } from '../objects/select-objects.ts';
import type { ObjectName } from './etcd-keys.ts';

/** What has happened to an object at one time. Like `ObjectChange`, it has no values. */
export type ObjectEvent = Omit<ObjectChange, 'change'> & {
  /** `deleting`: its deletion was requested, and waits for finalizers or Pods. */
  readonly change: 'created' | 'changed' | 'deleting' | 'deleted';
  /** In epoch milliseconds. */
  readonly at: number;
  /** Set if Slipway was not listening: it happened between this time and `at`. */
  readonly earliest?: number;
  readonly revision: number;
};

/** Judges by an object's key alone, which has neither its kind's other names nor its labels. Nodes are the bulk of most streams. */
export function mayBeSelected(object: ObjectName, { namespace, name, kinds, all }: ObjectSelection): boolean {
  if ((name ?? object.name) !== object.name) return false;
  const own = object.plural === 'namespaces' ? object.name : object.namespace;
  if (namespace !== undefined && own !== namespace && (own !== undefined || kinds === undefined)) return false;
  const isNode = object.plural === 'nodes' && object.group === undefined;
  return !isNode || (kinds?.some((kind) => /^no(des?)?(\.|$)/i.test(kind)) ?? all === true);
}

const isDeleting = (object: StoredObject | undefined): boolean => fieldOf(object, 'metadata.deletionTimestamp') !== undefined;

/** Returns undefined if two versions differ only in what Kubernetes fills in. */
export function compareVersions(
  resource: ApiResource,
  before: StoredObject | undefined,
  after: StoredObject | undefined,
): Pick<ObjectEvent, 'change' | 'fields'> | undefined {
  if (before === undefined || after === undefined) return (before ?? after) && { change: after === undefined ? 'deleted' : 'created' };
  if (isDeleting(after)) return isDeleting(before) ? undefined : { change: 'deleting' };
  const { fields } = compareObjects(resource, before, after) ?? {};
  return fields && { change: 'changed', fields };
}

/** Returns the moment before the latest deletions, which follow each other within a minute. It is a whole second if that loses no change. */
export function findMomentBefore(oldestFirst: readonly ObjectEvent[]): number | undefined {
  const deletions = oldestFirst.filter(({ change }) => change === 'deleting' || change === 'deleted');
  const ofNamespace = deletions.findLast(({ change, resource }) => change === 'deleting' && resource === 'namespaces');
  const burst = deletions.findLast(({ at }, index) => at - (deletions[index - 1]?.at ?? -Infinity) > 60_000);
  // What was deleted just before a Namespace was not deleted with it.
  const first = ofNamespace !== undefined && ofNamespace.at >= (burst?.at ?? 0) ? ofNamespace : burst;
  if (first === undefined) return undefined;
  const before = first.earliest ?? first.at - 1;
  const second = Math.floor(before / 1000) * 1000;
  return oldestFirst.some(({ at }) => at > second && at <= before) ? before : second;
}
