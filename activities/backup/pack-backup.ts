import { createHash, createSecretKey, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { pipeline, Readable } from 'node:stream';
import { createZstdCompress } from 'node:zlib';
import { pack, type Pack } from 'tar-stream';
import { seal } from '../../api/secrets/sealed-box.ts';
import type { BackupHeader, BackupManifest, BackupPart } from '../../domain/backup/backup-manifest.ts';
import { toStored } from '../store/documents.ts';
import type { BackupKey } from './backup-key.ts';
import { BackupDamagedError } from './errors.ts';
import { encodeHeader } from './object-header.ts';
import { createSealer } from './sealed-stream.ts';

/** Passes the content of one file in a backup to `onChunk` piece by piece, and awaits each call. */
export type PartSource = (onChunk: (chunk: Uint8Array) => Promise<void>) => Promise<void>;

export function whole(bytes: Uint8Array): PartSource {
  return (onChunk) => onChunk(bytes);
}

export type PackedBackup = {
  /** The encrypted backup as a stream. Fails if a file for its archive cannot be read or does not match the manifest. */
  readonly body: Readable;
  /** Resolves when all files for the backup's archive have been read. Rejects with the error of the first file that failed. */
  readonly done: Promise<void>;
};

export const sealedKeyContext = (id: string): string => `backup/${id}`;

/**
 * Packs a backup as one stream: header, then tar → zstd → encrypted chunks. Keeps only the current chunk in memory. Fails if a file does
 * not match its checksum in the backup's manifest.
 */
export function packBackup(request: {
  readonly header: Omit<BackupHeader, 'recipient'>;
  readonly recipient: Pick<BackupKey, 'keyId' | 'publicKey'>;
  readonly manifest: BackupManifest;
  /** Functions that supply the content of each file in the backup's archive, by path. */
  readonly sources: Readonly<Record<BackupPart['path'], PartSource>>;
}): PackedBackup {
  const { recipient, manifest, sources } = request;
  const fileKey = randomBytes(32);
  const sealedKey = seal(recipient.publicKey, fileKey, sealedKeyContext(manifest.id));
  const { bytes, context } = encodeHeader({ ...request.header, recipient: { keyId: recipient.keyId, sealedKey } });

  const archive = pack();
  archive.on('error', () => undefined);
  const sealer = createSealer({ key: createSecretKey(fileKey), context });
  // The pipeline's callback ignores errors, because they also fail the backup stream (`body`), whose reader handles them.
  pipeline(Readable.from(archive), createZstdCompress(), sealer, () => undefined);
  const body = Readable.from(object(bytes, sealer), { objectMode: false });
  const done = fill(archive, manifest, sources).catch((error: unknown) => {
    const cause = error instanceof Error ? error : new Error(String(error));
    archive.destroy(cause);
    throw cause;
  });
  // When the backup's reader stops, destroys the tar archive, which also stops reading the files that go into it.
  body.once('close', () => archive.destroy());
  return { body, done };
}

async function* object(header: Buffer, sealed: Readable): AsyncGenerator<Buffer> {
  yield header;
  for await (const chunk of sealed) if (Buffer.isBuffer(chunk)) yield chunk;
}

async function fill(archive: Pack, manifest: BackupManifest, sources: Readonly<Record<BackupPart['path'], PartSource>>): Promise<void> {
  const text = Buffer.from(JSON.stringify(toStored('backupManifest', manifest)));
  await addEntry(archive, { path: 'manifest.json', bytes: text.length }, async (onChunk) => onChunk(text));
  for (const part of manifest.parts) {
    const hash = createHash('sha256');
    await addEntry(archive, part, (onChunk) =>
      sources[part.path]((chunk) => {
        hash.update(chunk);
        return onChunk(chunk);
      }),
    );
    if (hash.digest('hex') !== part.sha256) {
      throw new BackupDamagedError(`${part.path} of backup ${manifest.id}`, 'it was altered in transit');
    }
  }
  archive.finalize();
}

async function addEntry(
  archive: Pack,
  { path, bytes }: { readonly path: string; readonly bytes: number },
  source: PartSource,
): Promise<void> {
  let written = 0;
  const ended = Promise.withResolvers<undefined>();
  ended.promise.catch(() => undefined);
  const entry = archive.entry({ name: path, size: bytes, mode: 0o600 }, (error) =>
    error instanceof Error ? ended.reject(error) : ended.resolve(undefined),
  );
  // The tar entry's callback handles write errors, but an 'error' event without a listener would end the process.
  entry.on('error', () => undefined);
  const given = once(archive, 'close').then(() => {
    throw new Error(`the backup's upload has stopped; ${path} was not written`);
  });
  given.catch(() => undefined);
  await source(async (chunk) => {
    written += chunk.length;
    if (written > bytes) throw new BackupDamagedError(path, `it is larger than its announced size of ${bytes} bytes`);
    if (!entry.write(chunk)) await Promise.race([once(entry, 'drain'), ended.promise, given]);
  });
  if (written !== bytes) throw new BackupDamagedError(path, `only ${written} of its ${bytes} bytes arrived`);
  entry.end(undefined);
  await Promise.race([ended.promise, given]);
}
