import type { Document } from '../../stored/documents.ts';
import type { Store } from '../seams/store.ts';
import { encodeDocument, readDocument } from './documents.ts';
import { ClusterDeletedError, ifDamaged } from './errors.ts';
import { clusterKey } from './store-keys.ts';

/** Marks a cluster as deleted for good, because UIDs are never reused. A second call keeps the original deletion time. */
export async function markDeleted(store: Store, uid: string, at: number, how?: 'released'): Promise<void> {
  await store.createIfAbsent(
    tombstoneKey(uid),
    encodeDocument('tombstone', { deletedAt: at, ...(how === 'released' && { isReleased: true }) }),
  );
}

/** A damaged tombstone counts as that of a released cluster, so that none of its machines is deleted on a guess. */
export function readTombstone(store: Store, uid: string): Promise<Document<'tombstone'> | undefined> {
  return readDocument(store, 'tombstone', tombstoneKey(uid)).catch(ifDamaged({ deletedAt: 0, isReleased: true } as const));
}

/** Returns when the cluster was deleted, in epoch milliseconds, or undefined if it exists. */
export async function readDeletedAt(store: Store, uid: string): Promise<number | undefined> {
  return (await readTombstone(store, uid))?.deletedAt;
}

/** @throws ClusterDeletedError */
export async function assertNotDeleted(store: Store, uid: string): Promise<void> {
  if ((await readDeletedAt(store, uid)) === undefined) return;
  throw new ClusterDeletedError(
    `cluster ${uid} has been deleted, so nothing was created for it. A new cluster with the same name gets a new UID.`,
  );
}

export function tombstoneKey(uid: string): string {
  return clusterKey(uid, 'deleted.json');
}
