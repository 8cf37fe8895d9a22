import { rename } from 'node:fs/promises';
import { identitySchema } from '../../stored/schemas/store.ts';
import { inBatches } from '../runtime/until-all-ended.ts';
import type { StoreValues } from '../seams/store.ts';
import { ifExists } from './atomic-files.ts';
import { StoreKeyFileError } from './errors.ts';
import { type KeySource, readKey } from './key-source.ts';
import { keyIdOf, type SecretBox } from './secret-box.ts';
import { IDENTITY_KEY } from './store-identity.ts';
import { createKeyFile, readKeyFile } from './store-key.ts';
import { readEach, readJson } from './store-json.ts';
import {
  decodeFormerKeys,
  formerKeysOf,
  isKeyOfStore,
  readFormerKeys,
  readKeyMark,
  registerKey,
  saveKeyMark,
  unlockStore,
} from './unlock-store.ts';

/** `count`: secrets that were encrypted again. `damaged`: store keys of those that no key opens, which stay as they are. */
type KeyChange = { readonly count: number; readonly damaged: readonly string[] };

/**
 * Encrypts the store's secrets with the key in `file`. The store first learns that key and keeps the old one under it, so an interrupted
 * change leaves every secret readable, and a second run finishes it.
 * @throws StoreKeyFileError
 */
export async function changeStoreKey(store: StoreValues, source: KeySource, file: string): Promise<KeyChange> {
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
  const formerIds = new Set((await readFormerKeys(store, key)).map(({ keyId }) => keyId));
  return encryptAgain(store, box, (keyId) => formerIds.has(keyId));
}

/**
 * Gives a copy of the store the key that the store has now, so that no former key opens it. Leaves the copy of another store alone.
 * The key's mark is written last, so a second run finishes an interrupted one.
 * @param box the box of `store`
 */
export async function passKeyOn(store: StoreValues, box: SecretBox, copy: StoreValues): Promise<void> {
  const [mark, ofCopy] = await Promise.all([readKeyMark(store), readKeyMark(copy)]);
  if (mark === undefined || mark.keyId === ofCopy?.keyId || (await idOf(store)) !== (await idOf(copy))) return;
  // A store that was put back from before a change does not know the key of its copy.
  const former = await store.get(formerKeysOf(mark));
  if (former === undefined || !decodeFormerKeys(box, mark, former).some(({ keyId }) => keyId === ofCopy?.keyId)) return;
  await encryptAgain(copy, box, (keyId) => keyId !== mark.keyId);
  await saveKeyMark(copy, mark, former);
}

const idOf = async (store: StoreValues) => (await readJson(store, IDENTITY_KEY, identitySchema))?.id;

async function encryptAgain(store: StoreValues, box: SecretBox, isFormer: (keyId: string) => boolean): Promise<KeyChange> {
  const change = async (name: string): Promise<true | undefined> => {
    const value = await store.get(name);
    const keyId = value && keyIdOf(value);
    if (value === undefined || keyId === undefined || !isFormer(keyId)) return undefined;
    await store.put(name, box.encrypt(box.decrypt(value, name), name));
    return true;
  };
  const results = await inBatches(await store.list(''), 8, (name) => readEach([name], change));
  return {
    count: results.flatMap(({ intact }) => intact).length,
    damaged: results.flatMap(({ damaged }) => damaged.map(({ name }) => name)),
  };
}

/** The file of the new key while Slipway changes the key in its own file. */
const pendingFile = (path: string): string => `${path}.new`;

/** Replaces the key in Slipway's own key file by a new one. Continues an interrupted change with the key of that one. */
export async function changeOwnKey(store: StoreValues, path: string): Promise<KeyChange> {
  await createKeyFile(pendingFile(path));
  return moveToPending(store, path);
}

/** Finishes a change of Slipway's own key file that was interrupted after the store had learned the new key. */
export async function finishKeyChange(store: StoreValues, source: KeySource): Promise<void> {
  if (source.kind !== 'file' || !source.create) return;
  const pending = await readKeyFile(pendingFile(source.path));
  if (pending !== undefined && (await isKeyOfStore(store, pending))) await moveToPending(store, source.path);
}

async function moveToPending(store: StoreValues, path: string): Promise<KeyChange> {
  const change = await changeStoreKey(store, { kind: 'file', path, create: false }, pendingFile(path));
  // Another worker of this host may have finished the change meanwhile.
  await ifExists(rename(pendingFile(path), path));
  return change;
}
