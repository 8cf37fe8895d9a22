import { createHash } from 'node:crypto';
import { Readable } from 'node:stream';
import { finished } from 'node:stream/promises';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { readUpTo } from '../../api/read/read-up-to.ts';
import type { BackupManifest, BackupSecrets } from '../../domain/backup/backup-manifest.ts';
import { specificationThatRan } from '../../domain/recovery/restorable.ts';
import type { ClusterRevision } from '../../stored/cluster-record.ts';
import { fromStored } from '../../stored/convert.ts';
import { objectsOf } from '../../stored/migrate.ts';
import { parseJson } from '../store/store-json.ts';
import { BackupDamagedError } from './errors.ts';
import { openBackup, requireKnown, type OpenRequest } from './open-backup.ts';

/** Length of the SHA-256 that etcd appends to a snapshot. */
const HASH_BYTES = 32;

/** Content of a backup that was read to its end and passed all checks. */
export type ReadBackup = {
  readonly manifest: BackupManifest;
  readonly revisions: readonly ClusterRevision[];
  readonly secrets: BackupSecrets;
};

export type ReadRequest = OpenRequest & {
  readonly onSnapshot?: (chunk: Buffer) => Promise<void>;
  /** Gets the archive of the control plane's files, and must read it to its end. */
  readonly onFiles?: (archive: AsyncIterable<Buffer>) => Promise<void>;
};

/**
 * Reads and verifies a whole backup, including etcd's own hash. Streams the etcd snapshot to `onSnapshot`; that data is unverified until
 * the promise resolves.
 */
export async function readBackup(request: ReadRequest): Promise<ReadBackup> {
  const { where } = request;
  const { header, written, parts } = await openBackup(request);
  let [revisions, secrets]: unknown[] = [];
  for await (const { part, content } of parts) {
    switch (part.path) {
      case 'revisions.json':
        revisions = parseJson(await readWhole(content, where));
        break;
      case 'secrets.json':
        secrets = parseJson(await readWhole(content, where));
        break;
      case 'control-plane-files.tar':
        // Reading the files to their end checks their checksum.
        await (request.onFiles?.(content) ?? finished(Readable.from(content).resume()));
        break;
      case 'etcd-snapshot.db':
        await checkSnapshot(content, part.bytes, { where, onChunk: request.onSnapshot });
        break;
    }
  }
  return convertContents({ manifest: written, revisions, secrets }, { uid: header.cluster.uid, where });
}

/** Checks a backup's documents, and migrates those of an earlier release. */
export function convertContents(
  { manifest: written, revisions, secrets }: Readonly<Record<keyof ReadBackup, unknown>>,
  { uid, where }: { readonly uid: string; readonly where: string },
): ReadBackup {
  if (!Array.isArray(revisions)) throw new BackupDamagedError(where, "the backup's list of revisions has an unknown format");
  const ownRevisions = new Map([[uid, objectsOf(revisions)]]);
  return {
    manifest: requireKnown(fromStored('backupManifest', written, ownRevisions), { where, part: 'manifest' }),
    revisions: revisions.map((revision) => requireKnown(fromStored('revision', revision), { where, part: 'list of revisions' })),
    secrets: requireKnown(fromStored('backupSecrets', secrets), { where, part: 'list of secrets' }),
  };
}

/** Reads a backup only as far as its secrets, which precede the snapshot. */
export async function readBackupSecrets(request: OpenRequest): Promise<Omit<ReadBackup, 'revisions'>> {
  const { where, object } = request;
  try {
    const { manifest, parts } = await openBackup(request);
    for await (const { part, content } of parts) {
      const bytes = await readWhole(content, where);
      if (part.path !== 'secrets.json') continue;
      return { manifest, secrets: requireKnown(fromStored('backupSecrets', parseJson(bytes)), { where, part: 'list of secrets' }) };
    }
    throw new BackupDamagedError(where, 'secrets.json is missing');
  } finally {
    object.destroy();
  }
}

/**
 * Maximum bytes of a file in a backup that is read into memory. Anyone with the public key can create a backup, so its sizes are not
 * trusted.
 */
const largestPart = 64 * 1024 * 1024;

async function readWhole(content: AsyncIterable<Buffer>, where: string): Promise<Uint8Array> {
  const bytes = await readUpTo(content, largestPart);
  if (bytes === undefined) {
    throw new BackupDamagedError(where, `the backup's revisions or secrets are larger than ${largestPart / 1024 / 1024} MiB`);
  }
  return bytes;
}

/** Checks the snapshot's hash as `etcdutl snapshot restore` does, but without a file. */
async function checkSnapshot(
  content: AsyncIterable<Buffer>,
  bytes: number,
  options: { readonly where: string; readonly onChunk: ((chunk: Buffer) => Promise<void>) | undefined },
): Promise<void> {
  const hash = createHash('sha256');
  const appended: Buffer[] = [];
  let at = 0;
  for await (const chunk of content) {
    const data = Math.max(0, Math.min(chunk.length, bytes - HASH_BYTES - at));
    hash.update(chunk.subarray(0, data));
    // Copies the bytes, because even an empty subarray would keep the whole chunk in memory.
    if (data < chunk.length) appended.push(Buffer.from(chunk.subarray(data)));
    at += chunk.length;
    await options.onChunk?.(chunk);
  }
  // etcd's database consists of pages, whose size is a multiple of 512 bytes. The remaining 32 bytes are the hash.
  const hasHash = bytes % 512 === HASH_BYTES;
  if (!hasHash || !hash.digest().equals(Buffer.concat(appended))) {
    throw new BackupDamagedError(options.where, "the snapshot does not match etcd's own hash");
  }
}

export function specificationToRestore({ manifest, revisions }: ReadBackup): DesiredCluster {
  return specificationThatRan(
    manifest,
    revisions.toSorted((a, b) => a.revision - b.revision).map(({ desired }) => desired),
  );
}
