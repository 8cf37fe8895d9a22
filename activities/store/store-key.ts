import { createPrivateKey, createSecretKey, randomBytes, type KeyObject } from 'node:crypto';
import { open } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { z } from 'zod';
import { decodeText } from '../../api/decode-text.mjs';
import { createSealingKeyPair } from '../../api/secrets/sealed-box.ts';
import { createFile, ensureFolder, ifExists } from './atomic-files.ts';
import { StoreKeyFileError } from './errors.ts';

/** The store's keys as KeyObjects, which show no key material when they are logged or serialized. */
export type StoreKey = {
  /** ID of the encryption key, 16 hex digits. Each encrypted value contains it, so that keys can be rotated. */
  readonly keyId: string;
  /** AES-256 key that encrypts the store's secrets. */
  readonly encryptionKey: KeyObject;
  /** X25519 key that opens secrets sealed by the CLI. */
  readonly sealingPrivateKey: KeyObject;
};

const SCHEMA_VERSION = 1;

const fileSchema = z.object({
  schemaVersion: z.literal(SCHEMA_VERSION),
  keyId: z.string().regex(/^[0-9a-f]{16}$/),
  encryptionKey: z.base64().length(44),
  sealingPrivateKey: z.base64(),
});

/**
 * Reads the store's keys from their file, or creates them if the file is missing (mode 0600, a new folder 0700). Anyone
 * with this file and the store can read every secret. Without the file all secrets are lost, so users should back it up
 * separately.
 * @throws StoreKeyFileError if other users can read the file, or if it contains no valid key
 */
export async function loadStoreKey(path: string): Promise<StoreKey> {
  const existing = await readKeyFile(path);
  if (existing !== undefined) return existing;
  await createKeyFile(path);
  const made = await readKeyFile(path);
  if (made !== undefined) return made;
  throw new StoreKeyFileError(`the store's key file ${resolve(path)} was deleted just after it was created`);
}

/**
 * Reads the store's keys from a file. Returns undefined if the file does not exist.
 * @throws StoreKeyFileError
 */
export async function readKeyFile(path: string): Promise<StoreKey | undefined> {
  const file = resolve(path);
  const content = await guard(file, () => readPrivateFile(file));
  return content === undefined ? undefined : decodeKey(`the store's key file ${file}`, content);
}

/** Writes a new key to the file. Returns false and changes nothing if the file exists. @throws StoreKeyFileError */
export async function createKeyFile(path: string): Promise<boolean> {
  const file = resolve(path);
  const content = `${JSON.stringify({
    schemaVersion: SCHEMA_VERSION,
    keyId: randomBytes(8).toString('hex'),
    encryptionKey: randomBytes(32).toString('base64'),
    sealingPrivateKey: createSealingKeyPair().privateKey,
  })}\n`;
  return guard(file, async () => {
    await ensureFolder(dirname(file));
    return createFile({ path: file, temporary: dirname(file), value: Buffer.from(content) });
  });
}

async function guard<T>(file: string, run: () => Promise<T>): Promise<T> {
  try {
    return await run();
  } catch (error) {
    if (error instanceof StoreKeyFileError) throw error;
    const reason = error instanceof Error ? error.message : String(error);
    throw new StoreKeyFileError(`the store's key file ${file} cannot be read or created: ${reason}`, { cause: error });
  }
}

/** Reads the key file's mode and content through one handle, so that the file cannot be replaced between the check and the read. */
async function readPrivateFile(path: string): Promise<string | undefined> {
  await using file = await ifExists(open(path, 'r'));
  if (file === undefined) return undefined;
  const { mode } = await file.stat();
  if ((mode & 0o077) !== 0) {
    throw new StoreKeyFileError(
      `the store's key file ${path} is readable by other users (mode ${(mode & 0o777).toString(8).padStart(4, '0')}). Nothing was read. Run: chmod 600 ${path} – and consider who could have copied it.`,
    );
  }
  return decodeText(await file.readFile());
}

/** Parses the content of a key file. `origin` says where it came from. @throws StoreKeyFileError */
export function decodeKey(origin: string, content: string): StoreKey {
  try {
    const key = fileSchema.parse(JSON.parse(content));
    const sealingPrivateKey = createPrivateKey({ key: Buffer.from(key.sealingPrivateKey, 'base64'), format: 'der', type: 'pkcs8' });
    if (sealingPrivateKey.asymmetricKeyType !== 'x25519') throw new TypeError('not an X25519 key');
    return { keyId: key.keyId, encryptionKey: createSecretKey(key.encryptionKey, 'base64'), sealingPrivateKey };
  } catch {
    // Does not attach the parser's error as `cause`, because its message quotes the content of the key file.
    throw new StoreKeyFileError(
      `${origin} contains no valid store key. Nothing was changed. Restore it from a backup: a new key cannot read the secrets that are already stored.`,
    );
  }
}

/** Returns the content of a key file. */
export function encodeKey({ keyId, encryptionKey, sealingPrivateKey }: StoreKey): string {
  return JSON.stringify({
    schemaVersion: SCHEMA_VERSION,
    keyId,
    encryptionKey: encryptionKey.export().toString('base64'),
    sealingPrivateKey: sealingPrivateKey.export({ format: 'der', type: 'pkcs8' }).toString('base64'),
  });
}
