import { isDeepStrictEqual } from 'node:util';
import type { ClusterRevision } from '../../stored/cluster-record.ts';
import type { Store } from '../seams/store.ts';
import { checkDocument, encodeDocument, readDocument } from './documents.ts';
import { RecordConflictError } from './errors.ts';
import { assertReferencesOnly } from './secret-references.ts';
import { clusterKey } from './store-keys.ts';

export async function saveRevision(store: Store, uid: string, revision: ClusterRevision): Promise<void> {
  assertReferencesOnly(revision.desired);
  const key = revisionKey(uid, revision);
  if (await store.createIfAbsent(key, encodeDocument('revision', revision))) return;
  const existing = await readDocument(store, 'revision', key);
  // Compares the specifications as JSON, where an absent field equals an undefined one.
  if (isDeepStrictEqual(existing?.desired, checkDocument('revision', revision).desired)) return;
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
  await store[isFinal ? 'createIfAbsent' : 'put'](revisionKey(uid, revision), encodeDocument('revision', revision));
}

function revisionKey(uid: string, { revision }: Pick<ClusterRevision, 'revision'>): string {
  return clusterKey(uid, 'revisions', `${String(revision).padStart(8, '0')}.json`);
}

export async function listRevisions(store: Store, uid: string, after = 0): Promise<readonly ClusterRevision[]> {
  const keys = (await store.list(clusterKey(uid, 'revisions', ''))).filter((key) => key > revisionKey(uid, { revision: after }));
  const revisions = await Promise.all(keys.map((key) => readDocument(store, 'revision', key)));
  return revisions.filter((revision) => revision !== undefined);
}
