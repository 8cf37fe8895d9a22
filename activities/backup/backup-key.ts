import { createHash } from 'node:crypto';
import { z } from 'zod';
import { createSealingKeyPair, sealingPublicKey } from '../../api/secrets/sealed-box.ts';
import { backupKeySchema } from '../../stored/schemas/keys.ts';
import type { SecretBox } from '../store/secret-box.ts';
import { parseJson } from '../store/store-json.ts';

/** A key pair for which backups are encrypted. */
export type BackupKey = z.output<typeof backupKeySchema>;

const exportedSchema = z.object({
  kind: z.literal('SlipwayBackupKeys'),
  schemaVersion: z.literal(1),
  installation: z.string(),
  keys: z.array(backupKeySchema).min(1).readonly(),
});

/** Content of the file that `slipway backup key export` writes: all keys that this installation's backups may need, newest first. */
export type ExportedBackupKeys = z.output<typeof exportedSchema>;

/** The given file was not written by `slipway backup key export`, or was altered. */
export class BackupKeyFileError extends Error {
  override readonly name = 'BackupKeyFileError';
}

export function createBackupKey(now: number): BackupKey {
  const pair = createSealingKeyPair();
  return { keyId: backupKeyId(pair.publicKey), ...pair, createdAt: now };
}

/** Returns a public key's ID, in the form in which a sealed box names its recipient. */
export function backupKeyId(publicKey: string): string {
  return createHash('sha256').update(Buffer.from(publicKey, 'base64url')).digest('hex').slice(0, 16);
}

/** Decrypts and parses an exported backup key file that the CLI has sent. @throws BackupKeyFileError */
export function unsealKeys(box: SecretBox, sealed: string): readonly BackupKey[] {
  return parseExportedKeys(Buffer.from(box.unseal(sealed, 'backup-key')).toString('utf8')).keys;
}

/**
 * Parses an exported key file. Checks that each key matches its ID, because a wrong key would only be noticed when a
 * backup is needed.
 * @throws BackupKeyFileError, whose message quotes nothing of the file
 */
export function parseExportedKeys(text: string): ExportedBackupKeys {
  const parsed = exportedSchema.safeParse(parseJson(text));
  if (!parsed.success) throw new BackupKeyFileError('the file was not written by slipway backup key export');
  const wrong = parsed.data.keys.find((key) => !belongsTogether(key));
  if (wrong !== undefined) {
    throw new BackupKeyFileError(`the private key in the file does not match its ID ${wrong.keyId}: the file was altered`);
  }
  return parsed.data;
}

function belongsTogether({ keyId, publicKey, privateKey }: BackupKey): boolean {
  try {
    return sealingPublicKey(privateKey) === publicKey && backupKeyId(publicKey) === keyId;
  } catch {
    return false;
  }
}
