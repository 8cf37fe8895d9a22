import { findDifferences } from '../../api/compare/find-differences.ts';
import { idOf, machineFinalizer, type MirrorObject } from './mirror-object.ts';
import type { MirrorFacts } from './decide-requests.ts';
import { isoTime } from '../status/cluster-view.ts';

/** An update or a removal has the resource version that was read, so it overwrites no request that came since. */
export type MirrorWrite = { readonly action: 'create' | 'update' | 'remove'; readonly object: MirrorObject };

/**
 * Returns the writes that make the found objects show the truth. All requests to scale must have been answered. Kubernetes takes no deletion
 * back, so an object that `putBack` names is removed, and made again in the next pass.
 */
export function decideWrites(
  { epoch, found, wanted }: Omit<MirrorFacts, 'state'>,
  putBack: ReadonlySet<string>,
  now: number,
): readonly MirrorWrite[] {
  const [before, ids] = [new Map(found.map((object) => [idOf(object), object])), new Set(wanted.map(idOf))];
  const writes = wanted.flatMap((object): readonly MirrorWrite[] => {
    const there = before.get(idOf(object));
    const { generation = 0, deletionTimestamp } = there?.metadata ?? {};
    const conditions = (object.status.conditions ?? []).map(({ type, status, reason, message }) => {
      const same = there?.status.conditions?.find((each) => each.type === type && each.status === status);
      return { type, status, reason, message, lastTransitionTime: same?.lastTransitionTime ?? isoTime(now).replace(/\.\d+/, '') };
    });
    const at = (observedGeneration: number) => ({ ...object, status: { ...object.status, conditions, epoch, observedGeneration } });
    if (there === undefined) return [{ action: 'create', object: at(1) }];
    const isRequest = there.status.epoch === epoch && hasFinalizer(there) && !putBack.has(idOf(there));
    if (deletionTimestamp !== undefined && !isRequest) return [{ action: 'remove', object: there }];
    if (findDifferences(shown(there), shown(at(generation))).length === 0) return [];
    return [{ action: 'update', object: { ...at(generation + 1), metadata: { ...there.metadata, finalizers: [], ...object.metadata } } }];
  });
  return [...writes, ...found.filter((object) => !ids.has(idOf(object))).map((object) => ({ action: 'remove' as const, object }))];
}

const hasFinalizer = ({ metadata }: MirrorObject): boolean => metadata.finalizers?.includes(machineFinalizer) === true;

/** Labels are not compared, because a mutating webhook may add its own to each write. */
const shown = (object: MirrorObject) => [object.spec, object.status, hasFinalizer(object)];
