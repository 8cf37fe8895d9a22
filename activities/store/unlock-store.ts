import type { z } from 'zod';
import { keyMarkSchema } from '../../stored/schemas/keys.ts';
import type { StoreValues } from '../seams/store.ts';
import { removeFile } from './atomic-files.ts';
import { SecretBoxError, StoreKeyFileError } from './errors.ts';
import { describeSource, readKey, type KeySource } from './key-source.ts';
import { createSecretBox, keyIdOf, type SecretBox, createChangedBox } from './secret-box.ts';
import { encodeJson, readJson } from './store-json.ts';
import { createKeyFile, decodeKey, encodeKey, type StoreKey } from './store-key.ts';

const MARK_KEY = 'key-id.json';

type KeyMark = z.infer<typeof keyMarkSchema>;

/**
 * Loads the store's encryption key and returns a SecretBox. Refuses a key other than the one that the first worker registered, because
 * other workers could not decrypt the data. Generates a key only for a store without a registered key and without secrets.
 * @throws StoreKeyFileError
 */
export async function unlockStore(store: StoreValues, source: KeySource): Promise<SecretBox> {
  const recorded = await readKeyMark(store);
  // A store of an earlier release does not record the ID of its encryption key, but each of its encrypted secrets contains that ID.
  const secrets = recorded === undefined ? await sampleSecrets(store) : new Map<string, Samples>();
  const knownIds = recorded === undefined ? [...secrets.keys()] : [recorded.keyId];

  const given = await readKey(source);
  const mayCreate = given === undefined && knownIds.length === 0 && source.kind === 'file' && source.create;
  const madeFile = mayCreate && (await createKeyFile(source.path));
  const key = mayCreate ? await readKey(source) : given;
  if (key === undefined) throw refusal(knownIds, `${describeSource(source)} does not exist`);
  const box = createSecretBox(key);
  const own = markOf(key);
  const other = (ids: readonly string[]): StoreKeyFileError =>
    refusal(ids, `${describeSource(source)} holds ${ids.includes(key.keyId) ? 'an altered key with that ID' : `key ${key.keyId}`}`);

  if (secrets.size > 0 && !opensAny(box, secrets.get(key.keyId) ?? [])) throw other(knownIds);
  if (recorded === undefined) await store.createIfAbsent(MARK_KEY, encodeJson(own));
  const mark = recorded ?? (await readKeyMark(store)) ?? own;
  if (mark.fingerprint === own.fingerprint) return createChangedBox(key, await readFormerKeys(store, key));
  if (mark.keyId !== key.keyId && (await store.get(formerKeysOf(mark))) !== undefined) {
    throw new StoreKeyFileError(
      `"slipway store key change" has given the store key ${mark.keyId}, and ${describeSource(source)} holds key ${key.keyId}. Nothing was changed. ` +
        'Set SLIPWAY_STORE_KEY_FILE to the file with the new key. If the change was interrupted, first run it again with that file.',
    );
  }
  if (!madeFile) throw other([mark.keyId]);
  // A worker on another host has registered its encryption key first. Deletes the key file that this worker just generated, which has not
  // encrypted anything yet.
  await removeFile(source.path);
  throw refusal([mark.keyId], `${describeSource(source)} does not exist`);
}

export function readKeyMark(store: StoreValues): Promise<KeyMark | undefined> {
  return readJson(store, MARK_KEY, keyMarkSchema);
}

function markOf(key: StoreKey): KeyMark {
  const box = createSecretBox(key);
  return { keyId: key.keyId, fingerprint: box.fingerprint(`key ${key.keyId} ${box.publicKey}`) };
}

export async function isKeyOfStore(store: StoreValues, key: StoreKey): Promise<boolean> {
  return (await readKeyMark(store))?.fingerprint === markOf(key).fingerprint;
}

/** Makes `key` the store's key, and saves the keys before it under it. */
export async function registerKey(store: StoreValues, key: StoreKey, former: readonly StoreKey[]): Promise<void> {
  await saveKeyMark(store, markOf(key), createSecretBox(key).encrypt(former.map(encodeKey).join('\n'), formerKeysOf(key)));
}

/** @param former the keys before that of `mark`, encrypted with it */
export async function saveKeyMark(store: StoreValues, mark: KeyMark, former: Uint8Array): Promise<void> {
  await store.put(formerKeysOf(mark), former);
  await store.put(MARK_KEY, encodeJson(mark));
}

/** Returns the keys that the store had before `key`, oldest first. */
export async function readFormerKeys(store: StoreValues, key: StoreKey): Promise<readonly StoreKey[]> {
  const value = await store.get(formerKeysOf(key));
  return value === undefined ? [] : decodeFormerKeys(createSecretBox(key), key, value);
}

export function decodeFormerKeys(box: SecretBox, key: Pick<StoreKey, 'keyId'>, value: Uint8Array): readonly StoreKey[] {
  const name = formerKeysOf(key);
  const lines = box.decrypt(value, name).toString().split('\n');
  return lines.map((line) => decodeKey(`the secret ${name}`, line));
}

export const formerKeysOf = ({ keyId }: Pick<StoreKey, 'keyId'>): string => `former-keys/${keyId}`;

function refusal(keyIds: readonly string[], found: string): StoreKeyFileError {
  if (keyIds.length === 0) {
    return new StoreKeyFileError(`${found}. Nothing was changed. For a new store, run: slipway store key generate -f FILE`);
  }
  return new StoreKeyFileError(
    `the store's secrets are encrypted with key ${keyIds.join(' or ')}, and ${found}. Nothing was changed. ` +
      "Give this worker the key of the store's first worker: copy its keys/store.json, or set SLIPWAY_STORE_KEY_FILE, " +
      'SLIPWAY_STORE_KEY or SLIPWAY_STORE_KEY_COMMAND. If that key is lost, recover the clusters from their backups into a new store.',
  );
}

type Samples = readonly { readonly key: string; readonly value: Uint8Array }[];

/** Number of stored secrets on which an encryption key is tried, so that one damaged secret does not make the right key look wrong. */
const SAMPLES = 5;

/** Returns sample encrypted values, grouped by key ID. A store has several key IDs if a user lost a key and continued with a new one. */
async function sampleSecrets(store: StoreValues): Promise<ReadonlyMap<string, Samples>> {
  const samples = new Map<string, Samples>();
  for (const key of await store.list('')) {
    const value = /\.(json|jsonl|gz)$/.test(key) ? undefined : await store.get(key);
    const keyId = value === undefined ? undefined : keyIdOf(value);
    if (value !== undefined && keyId !== undefined) samples.set(keyId, [...(samples.get(keyId) ?? []), { key, value }].slice(-SAMPLES));
  }
  return samples;
}

function opensAny(box: SecretBox, secrets: Samples): boolean {
  return secrets.some(({ key, value }) => {
    try {
      box.decrypt(value, key);
      return true;
    } catch (error) {
      if (error instanceof SecretBoxError) return false;
      throw error;
    }
  });
}
