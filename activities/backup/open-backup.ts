import { createHash, createSecretKey, type KeyObject } from 'node:crypto';
import { pipeline, type Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { createZstdDecompress } from 'node:zlib';
import { extract } from 'tar-stream';
import { SealedBoxError, unseal } from '../../api/secrets/sealed-box.ts';
import type { BackupHeader, BackupManifest, BackupPart } from '../../domain/backup/backup-manifest.ts';
import { fromStored, type Converted } from '../../stored/convert.ts';
import { isJson, storedVersion, versionOf } from '../../stored/migrate.ts';
import { parseJson } from '../store/store-json.ts';
import type { BackupKey } from './backup-key.ts';
import { BackupDamagedError, BackupKeyError, BackupTruncatedError, BackupVersionError, ForeignBackupError } from './errors.ts';
import { decodeHeader, HEADER_LIMIT_BYTES } from './object-header.ts';
import { sealedKeyContext } from './pack-backup.ts';
import { createOpener } from './sealed-stream.ts';

type Entry = ReturnType<typeof extract> extends AsyncIterable<infer E> ? E : never;

export type OpenedBackup = {
  readonly header: BackupHeader;
  /** Migrated without the backup's revisions, which come later in the archive. `readBackup` migrates `written` with them. */
  readonly manifest: BackupManifest;
  readonly written: unknown;
  /**
   * The files in the backup's archive, in the order of the backup's manifest. Iterate only once, and read each file to its end before the
   * next. If a file's length or checksum differs from the manifest, reading it fails before its last chunk. Iteration also fails if data
   * follows the last file.
   */
  readonly parts: AsyncIterable<{ readonly part: BackupPart; readonly content: AsyncIterable<Buffer> }>;
};

export type OpenRequest = {
  /** Stream of the backup file. Callers must open it last, because the stream stays open if an error occurs before it is read. */
  readonly object: Readable;
  /** Names the object in messages: "backup 20261121-144055-x7k2p9". */
  readonly where: string;
  readonly keys: readonly Pick<BackupKey, 'keyId' | 'privateKey'>[];
  /** Cluster to which the backup must belong. Without `uid` any cluster of this name is accepted. */
  readonly expected?: { readonly name: string; readonly uid?: string; readonly id?: string };
};

/**
 * Opens a backup and checks its header and manifest. Its files are then streamed, and each chunk is authenticated before it is yielded.
 * @throws BackupTruncatedError, BackupDamagedError, BackupVersionError, BackupKeyError, ForeignBackupError
 */
export async function openBackup(request: OpenRequest): Promise<OpenedBackup> {
  try {
    return await readManifest(request);
  } catch (error) {
    // Closes the backup's file, because nothing will read it to its end.
    request.object.destroy();
    throw error;
  }
}

async function readManifest({ object, where, keys, expected }: OpenRequest): Promise<OpenedBackup> {
  const { beginning, rest } = await readBeginning(object);
  const { header, length, context } = decodeHeader(beginning, where);
  assertExpected(header, where, expected);
  const key = fileKey(header, keys, where);
  const archive = extract();
  const opener = createOpener({ key, context }, where);
  pipeline(joined(beginning.subarray(length), rest), opener, createZstdDecompress(), archive, () => undefined);
  const entries = readEntries(archive, opener, where);
  const first = await entries.next();
  if (first.done === true || first.value.header.name !== 'manifest.json') throw new BackupDamagedError(where, 'its manifest is missing');
  const written = parseJson(await buffer(first.value));
  if (isJson(written) && versionOf(written) > storedVersion) throw new BackupVersionError(where, versionOf(written), storedVersion);
  const manifest = requireKnown(fromStored('backupManifest', written), { where, part: 'manifest' });
  assertAgree(header, manifest, where);
  return { header, manifest, written, parts: readParts(entries, manifest, where) };
}

/** @throws BackupDamagedError if a document of a backup has failed its schema */
export function requireKnown<T>(converted: Converted<T>, { where, part }: { readonly where: string; readonly part: string }): T {
  if (converted.problem === undefined) return converted.value;
  throw new BackupDamagedError(where, `the backup's ${part} has an unknown format (${converted.problem})`);
}

async function* readParts(entries: AsyncGenerator<Entry>, manifest: BackupManifest, where: string) {
  for (const part of manifest.parts) {
    const next = await entries.next();
    if (next.done === true || next.value.header.name !== part.path) throw new BackupDamagedError(where, `${part.path} is missing`);
    yield { part, content: checked(next.value, part, where) };
  }
  if ((await entries.next()).done !== true) throw new BackupDamagedError(where, 'the backup has more parts than its manifest lists');
}

/**
 * Yields one file of a backup. Holds back the last chunk until length and checksum are verified, so that callers never receive a corrupt
 * file in full.
 */
async function* checked(entry: Entry, part: BackupPart, where: string): AsyncGenerator<Buffer> {
  const hash = createHash('sha256');
  let [bytes, held]: [number, Buffer | undefined] = [0, undefined];
  for await (const chunk of entry) {
    const piece = toBuffer(chunk);
    hash.update(piece);
    bytes += piece.length;
    if (held !== undefined) yield held;
    held = piece;
  }
  if (bytes !== part.bytes || hash.digest('hex') !== part.sha256) {
    throw new BackupDamagedError(where, `${part.path} does not match the backup's manifest`);
  }
  if (held !== undefined) yield held;
}

/**
 * Yields the entries of a backup's tar archive. If decryption fails, throws the decryption error instead of the errors that it causes in
 * zstd and tar.
 */
async function* readEntries(archive: ReturnType<typeof extract>, opener: Readable, where: string): AsyncGenerator<Entry> {
  try {
    for await (const entry of archive) yield entry;
  } catch (error) {
    const cause = opener.errored ?? error;
    if (cause instanceof BackupTruncatedError || cause instanceof BackupDamagedError) throw cause;
    throw cause === opener.errored && cause instanceof Error ? cause : new BackupDamagedError(where, "the backup's archive cannot be read");
  }
}

/** Reads the first bytes of a backup, enough to contain its header. `rest` yields the remaining bytes. */
async function readBeginning(object: Readable): Promise<{ readonly beginning: Buffer; readonly rest: AsyncIterator<unknown> }> {
  const rest: AsyncIterator<unknown> = object[Symbol.asyncIterator]();
  const read: Buffer[] = [];
  for (let bytes = 0; bytes < HEADER_LIMIT_BYTES;) {
    const next = await rest.next();
    if (next.done === true) break;
    const chunk = toBuffer(next.value);
    read.push(chunk);
    bytes += chunk.length;
  }
  return { beginning: Buffer.concat(read), rest };
}

async function* joined(beginning: Buffer, rest: AsyncIterator<unknown>): AsyncGenerator<Buffer> {
  try {
    yield beginning;
    for (let next = await rest.next(); next.done !== true; next = await rest.next()) yield toBuffer(next.value);
  } finally {
    // Closes the backup object if the reader stops early.
    await rest.return?.();
  }
}

function fileKey(header: BackupHeader, keys: OpenRequest['keys'], where: string): KeyObject {
  const { keyId, sealedKey } = header.recipient;
  const own = keys.find((key) => key.keyId === keyId);
  if (own === undefined) throw new BackupKeyError(where, keyId, keys);
  try {
    return createSecretKey(unseal(own.privateKey, sealedKey, sealedKeyContext(header.id)));
  } catch (error) {
    if (error instanceof SealedBoxError) throw new BackupDamagedError(where, 'its header was altered');
    throw error;
  }
}

function assertExpected(header: BackupHeader, where: string, expected: OpenRequest['expected']): void {
  if (expected === undefined) return;
  const { name, uid } = header.cluster;
  if (name !== expected.name || (expected.uid !== undefined && uid !== expected.uid)) {
    throw new ForeignBackupError(
      where,
      `cluster ${name} (UID ${uid})`,
      `cluster ${expected.name}${expected.uid === undefined ? '' : ` (UID ${expected.uid})`}`,
    );
  }
  if (expected.id !== undefined && header.id !== expected.id) {
    throw new ForeignBackupError(where, `backup ${header.id}`, `backup ${expected.id}`);
  }
}

/**
 * Checks that a backup's header and manifest name the same backup, cluster and snapshot. The encryption authenticates both, so only a
 * backup that was written wrong can fail here.
 */
function assertAgree(header: BackupHeader, manifest: BackupManifest, where: string): void {
  const agree = header.id === manifest.id && header.cluster.uid === manifest.cluster.uid && header.etcd.sha256 === manifest.etcd.sha256;
  if (!agree) throw new BackupDamagedError(where, 'the header and the manifest describe different backups');
}

function toBuffer(chunk: unknown): Buffer {
  if (chunk instanceof Uint8Array) return Buffer.from(chunk.buffer, chunk.byteOffset, chunk.byteLength);
  throw new TypeError('a byte stream returned data that is not bytes');
}
