import type { ClusterMark } from '../domain/adopt/moved-on.ts';
import type { ClusterState } from '../domain/state/cluster-state.ts';
import { convertHash } from './migrations/first-hash.ts';

/** Converts the template hashes of a mark that an earlier release has left in a cluster's Lease. No migration of the store reaches those. */
export function migrateMark(mark: ClusterMark, { desired, machines }: Pick<ClusterState, 'desired' | 'machines'>): ClusterMark {
  const versions = [...new Set(machines.map(({ version }) => version))];
  const templates = Object.entries(mark.templates).map(([key, hash]) => [key, convertHash(hash, versions, [desired])] as const);
  return { ...mark, templates: Object.fromEntries(templates) };
}
