import { createHash } from 'node:crypto';
import { BACKUP_FORMAT_VERSION, type BackupHeader } from '../../domain/backup/backup-manifest.ts';
import { headerSchema, headerVersionSchema } from '../../stored/schemas/backup.ts';
import { parseJson } from '../store/store-json.ts';
import { BackupDamagedError, BackupTruncatedError, BackupVersionError } from './errors.ts';

/** A backup file begins with magic (8 bytes) · length of the header (4, big-endian) · header (JSON, UTF-8). Encrypted content follows. */
const MAGIC = Buffer.from('SLWYBKP\n');
const PREFIX_BYTES = MAGIC.length + 4;

/** Maximum size in bytes of a backup's unencrypted beginning. Listing backups reads only this much of each. */
export const HEADER_LIMIT_BYTES = 16 * 1024;

/** Encodes a backup's unencrypted header. Also returns the associated data (AES-GCM) that ties each encrypted chunk to the header. */
export function encodeHeader(header: BackupHeader): { readonly bytes: Buffer; readonly context: Buffer } {
  const json = Buffer.from(JSON.stringify(header));
  const length = Buffer.alloc(4);
  length.writeUInt32BE(json.length);
  const bytes = Buffer.concat([MAGIC, length, json]);
  if (bytes.length > HEADER_LIMIT_BYTES) {
    throw new RangeError(`the header of backup ${header.id} has ${bytes.length} bytes; the limit is ${HEADER_LIMIT_BYTES}`);
  }
  return { bytes, context: contextOf(bytes) };
}

/**
 * Parses the unencrypted header of a backup file. The header is only authenticated once a chunk has been decrypted with the returned
 * `context` as associated data.
 * @param where names the backup in messages
 * @throws BackupTruncatedError, BackupDamagedError, BackupVersionError
 */
export function decodeHeader(
  beginning: Buffer,
  where: string,
): { readonly header: BackupHeader; readonly length: number; readonly context: Buffer } {
  if (!beginning.subarray(0, MAGIC.length).equals(MAGIC.subarray(0, Math.min(MAGIC.length, beginning.length)))) {
    throw new BackupDamagedError(where, 'the file is not a Slipway backup');
  }
  if (beginning.length < PREFIX_BYTES) throw new BackupTruncatedError(where);
  const length = PREFIX_BYTES + beginning.readUInt32BE(MAGIC.length);
  if (length > HEADER_LIMIT_BYTES) throw new BackupDamagedError(where, "the backup's header is too long");
  if (beginning.length < length) throw new BackupTruncatedError(where);
  const bytes = beginning.subarray(0, length);
  const value = parseJson(bytes.subarray(PREFIX_BYTES));
  const { formatVersion = BACKUP_FORMAT_VERSION } = headerVersionSchema.safeParse(value).data ?? {};
  if (formatVersion > BACKUP_FORMAT_VERSION) throw new BackupVersionError(where, formatVersion, BACKUP_FORMAT_VERSION);
  const header = headerSchema.safeParse(value);
  if (!header.success) throw new BackupDamagedError(where, "the backup's header has an unknown format");
  return { header: header.data, length, context: contextOf(bytes) };
}

function contextOf(bytes: Uint8Array): Buffer {
  return createHash('sha256').update(bytes).digest();
}
