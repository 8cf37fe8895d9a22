import { readObjects } from '../../api/delivered-objects.ts';
import type { ResourceSet } from '../../api/desired-cluster.ts';
import type { SecretValue } from '../../api/secrets/secret-value.ts';
import { readGrants, type GrantHistory, type Grants } from '../../domain/access/grants.ts';
import { canonicalHash } from '../../domain/rollout/canonical-hash.ts';
import { ClusterCache } from '../runtime/cluster-cache.ts';
import type { ClusterRecords } from './cluster-records.ts';
import { SecretNotFoundError } from './errors.ts';

/** Returns what ClusterResourceSets grant. Parses only the sets that mention a binding, because parsing is slow. */
export async function grantsOf(sets: readonly ResourceSet[] | undefined, reveal: (value: SecretValue) => Promise<string>): Promise<Grants> {
  const texts = await Promise.all((sets ?? []).map(({ resources }) => Promise.all(resources.map(({ content }) => reveal(content)))));
  const withBindings = texts.filter((ofSet) => ofSet.some((text) => text.includes('RoleBinding')));
  return readGrants(withBindings.map((ofSet) => ofSet.flatMap((text) => readObjects(text) ?? [])));
}

/**
 * Returns a function that lists the RBAC grants of a cluster's specifications, oldest first. It derives them from the stored revisions,
 * and caches them by cluster.
 */
export function createGrantHistory(deps: {
  readonly records: Pick<ClusterRecords, 'load' | 'listRevisions'>;
  readonly reveal: (value: SecretValue) => Promise<string>;
}): (uid: string) => Promise<GrantHistory> {
  const none = { revision: 0, sets: canonicalHash([]), history: [] };
  const known = new ClusterCache<{ readonly revision: number; readonly sets: string; readonly history: GrantHistory }>();
  return async (uid) => {
    const record = await deps.records.load(uid);
    if (record === undefined || record.deletedAt !== undefined) return [];
    const cached = known.get(uid) ?? none;
    if (cached.revision === record.revision) return cached.history;
    const before = cached.revision < record.revision ? cached : none;
    const revisions = (await deps.records.listRevisions(uid, before.revision)).filter(({ revision }) => revision <= record.revision);
    const present = { desired: record.desired, at: revisions.at(-1)?.at ?? record.createdAt };
    const history: GrantHistory[number][] = [...before.history];
    let { sets } = before;
    for (const { desired, at } of [...revisions, present]) {
      const hash = canonicalHash(desired.resourceSets ?? []);
      if (hash === sets) continue;
      try {
        history.push({ ...(await grantsOf(desired.resourceSets, deps.reveal)), at });
        sets = hash;
      } catch (error) {
        // A backup may lack the objects of old revisions.
        if (!(error instanceof SecretNotFoundError) || desired === present.desired) throw error;
      }
    }
    known.set(uid, { revision: record.revision, sets, history });
    return history;
  };
}
