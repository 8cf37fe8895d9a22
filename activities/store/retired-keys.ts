import type { Store } from '../seams/store.ts';

/** Folder of the list, in the store and beside the backups. Its dot keeps it apart from the names of clusters. */
export const RETIRED_PREFIX = 'retired.keys/';

/** Each entry of the list is the name of a value, so that writers never conflict. */
export const RETIRED_VALUE = Buffer.from('This key was rotated out. While this entry exists, Slipway never trusts the key again.\n');

/**
 * Adds keys to the list of those that were rotated out (ADR 55). The list outlasts their cluster.
 * @param owner UID of the cluster, or 'backup' for backup keys
 */
export async function retire(store: Store, owner: string, fingerprints: readonly string[]): Promise<void> {
  for (const fingerprint of fingerprints) await store.createIfAbsent(`${RETIRED_PREFIX}${owner}.${fingerprint}`, RETIRED_VALUE);
}

/** Returns the fingerprints of the keys that `owner` has rotated out, or that anyone has. */
export async function listRetired(store: Store, owner?: string): Promise<ReadonlySet<string>> {
  const keys = await store.list(owner === undefined ? RETIRED_PREFIX : `${RETIRED_PREFIX}${owner}.`);
  return new Set(keys.map((key) => key.slice(key.lastIndexOf('.') + 1)));
}
