import { inBatches } from '../runtime/until-all-ended.ts';
import type { StoreValues } from '../seams/store.ts';
import { StoreKeyFileError } from './errors.ts';
import { type KeySource, readKey } from './key-source.ts';
import { keyIdOf } from './secret-box.ts';
import { readKeyFile } from './store-key.ts';
import { isKeyOfStore, readFormerKeys, registerKey, unlockStore } from './unlock-store.ts';

/**
 * Encrypts the store's secrets with the key in `file`. The store first learns that key and keeps the old one under it, so an interrupted
 * change leaves every secret readable, and a second run finishes it.
 * @returns the number of secrets that were encrypted again
 * @throws StoreKeyFileError
 */
export async function changeStoreKey(store: StoreValues, source: KeySource, file: string): Promise<number> {
  const key = await readKeyFile(file);
  if (key === undefined) throw new StoreKeyFileError(`${file} does not exist. Run: slipway store key generate -f FILE`);
  if (!(await isKeyOfStore(store, key))) {
    await unlockStore(store, source.kind === 'file' ? { ...source, create: false } : source);
    const old = await readKey(source);
    const former = old === undefined ? [] : [...(await readFormerKeys(store, old)), old];
    if (former.some(({ keyId }) => keyId === key.keyId)) throw new StoreKeyFileError(`the store has had the key in ${file} before`);
    await registerKey(store, key, former);
  }
  const box = await unlockStore(store, { kind: 'file', path: file, create: false });
  const formerIds = new Set<string | undefined>((await readFormerKeys(store, key)).map(({ keyId }) => keyId));
  const changed = await inBatches(await store.list(''), 8, async (name) => {
    const value = await store.get(name);
    if (value === undefined || !formerIds.has(keyIdOf(value))) return false;
    await store.put(name, box.encrypt(box.decrypt(value, name), name));
    return true;
  });
  return changed.filter(Boolean).length;
}
