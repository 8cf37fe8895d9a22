import type { ApiResource, StoredObject } from './api-resource.ts';
import { defined } from '../../../api/defined.ts';
import { isMap } from '../../../api/read/manifest-document.ts';
import { toApplicable } from './to-applicable.ts';

/** What has happened to an object since a backup. It names fields, but has no values, because any of them may be secret. */
export type ObjectChange = {
  readonly change: 'deleted' | 'changed' | 'added';
  readonly resource: string;
  readonly namespace?: string;
  readonly name: string;
  readonly fields?: readonly string[];
};

/** Returns undefined if the two differ only in what Kubernetes fills in. */
export function compareObjects(
  resource: ApiResource,
  then: StoredObject | undefined,
  now: StoredObject | undefined,
): ObjectChange | undefined {
  const { namespace, name = '' } = (then ?? now)?.metadata ?? {};
  const which = { resource: resource.name, ...defined({ namespace }), name };
  if (then === undefined || now === undefined) return { change: now === undefined ? 'deleted' : 'added', ...which };
  const fields = changedFields(toApplicable(then), toApplicable(now), '');
  return fields.length === 0 ? undefined : { change: 'changed', ...which, fields };
}

function changedFields(then: unknown, now: unknown, path: string): readonly string[] {
  if (Array.isArray(then) && Array.isArray(now) && then.length === now.length) {
    return then.flatMap((item: unknown, index) => changedFields(item, now[index], `${path}[${index}]`));
  }
  if (!isMap(then) || !isMap(now)) return then === now ? [] : [path];
  return Object.keys({ ...then, ...now }).flatMap((key) => changedFields(then[key], now[key], path === '' ? key : `${path}.${key}`));
}
