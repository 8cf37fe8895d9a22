import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { Store } from '../seams/store.ts';
import { RecordConflictError } from './errors.ts';
import { assertReferencesOnly } from './secret-references.ts';
import { encodeJson, parseJson, listJson, readJson } from './store-json.ts';
import { clusterKey } from './store-keys.ts';

/** An accepted specification of a cluster, with its author and reason. `slipway rollout undo` can return to it. */
export type ClusterRevision = {
  readonly revision: number;
  readonly desired: DesiredCluster;
  readonly actor: string;
  readonly reason: string;
  /** When the revision was accepted, in epoch milliseconds of workflow time. */
  readonly at: number;
};

const envelopeSchema = z.looseObject({
  revision: z.int().nonnegative(),
  desired: z.looseObject({ name: z.string() }),
  actor: z.string(),
  reason: z.string(),
  at: z.number(),
});

/** Checks only the outer fields of a revision. Its specification was checked when the manifest was accepted. */
export const revisionSchema = z.custom<ClusterRevision>((value) => envelopeSchema.safeParse(value).success);

export async function saveRevision(store: Store, uid: string, revision: ClusterRevision): Promise<void> {
  assertReferencesOnly(revision.desired);
  const key = revisionKey(uid, revision);
  if (await store.createIfAbsent(key, encodeJson(revision))) return;
  const existing = await readJson(store, key, revisionSchema);
  // Compares the specifications as JSON, where an absent field equals an undefined one.
  if (isDeepStrictEqual(existing?.desired, parseJson(encodeJson(revision.desired)))) return;
  throw new RecordConflictError(
    `revision ${revision.revision} of cluster ${uid} exists with another specification. Nothing was changed. ` +
      'Look for a second workflow or installation that manages this cluster.',
  );
}

/** Saves a revision. If one with its number exists, that stays if it `isFinal`, and is replaced otherwise. */
export async function putRevision(
  store: Store,
  uid: string,
  revision: ClusterRevision,
  { isFinal }: { readonly isFinal: boolean },
): Promise<void> {
  assertReferencesOnly(revision.desired);
  await store[isFinal ? 'createIfAbsent' : 'put'](revisionKey(uid, revision), encodeJson(revision));
}

function revisionKey(uid: string, { revision }: ClusterRevision): string {
  return clusterKey(uid, 'revisions', `${String(revision).padStart(8, '0')}.json`);
}

export function listRevisions(store: Store, uid: string): Promise<readonly ClusterRevision[]> {
  return listJson(store, clusterKey(uid, 'revisions', ''), revisionSchema);
}
