import { randomUUID } from 'node:crypto';
import type { Store } from '../seams/store.ts';
import { readDeletedAt } from './tombstones.ts';

/**
 * Returns the UID reserved for a cluster name, or reserves a new one if the name is unused or its cluster was deleted. Reserving the UID
 * first makes two simultaneous `slipway apply` commands create only one cluster.
 */
export async function reserveUid(store: Store, name: string): Promise<string> {
  for (;;) {
    const prefix = `names/${name}/`;
    const keys = await store.list(prefix);
    const newest = keys.at(-1);
    if (newest !== undefined) {
      const uid = Buffer.from((await store.get(newest)) ?? []).toString('utf8');
      if (uid !== '' && (await readDeletedAt(store, uid)) === undefined) return uid;
    }
    const next = newest === undefined ? 1 : Number(newest.slice(prefix.length)) + 1;
    const uid = randomUUID();
    if (await store.createIfAbsent(`${prefix}${String(next).padStart(6, '0')}`, Buffer.from(uid))) return uid;
  }
}

/**
 * Assigns the name to a cluster whose UID was generated elsewhere. Callers must check before that no other live cluster
 * has this name.
 */
export async function takeName(store: Store, name: string, uid: string): Promise<void> {
  for (;;) {
    const uids = await listUids(store, name);
    if (uids[0] === uid) return;
    if (await store.createIfAbsent(`names/${name}/${String(uids.length + 1).padStart(6, '0')}`, Buffer.from(uid))) return;
  }
}

/** Returns the name that a UID is reserved for. Reads all names, so it is only for clusters whose record cannot tell. */
export async function findName(store: Store, uid: string): Promise<string | undefined> {
  for (const key of await store.list('names/')) {
    if (Buffer.from((await store.get(key)) ?? []).toString('utf8') === uid) return key.split('/')[1];
  }
  return undefined;
}

/** Lists all UIDs that the name ever had, newest first, including deleted clusters. */
export async function listUids(store: Store, name: string): Promise<readonly string[]> {
  const keys = await store.list(`names/${name}/`);
  const uids = await Promise.all(keys.toReversed().map((key) => store.get(key)));
  return uids.map((bytes) => Buffer.from(bytes ?? []).toString('utf8')).filter((uid) => uid !== '');
}
