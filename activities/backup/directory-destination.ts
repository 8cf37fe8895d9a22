import { randomUUID, hash } from 'node:crypto';
import { createReadStream, existsSync } from 'node:fs';
import { mkdir, open, readdir, rm, rmdir, stat, statfs, appendFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { BackupDestination, StoredObject } from '../seams/backup-destination.ts';
import { hasCode, ifExists, linkNew } from '../store/atomic-files.ts';
import {
  BackupCredentialsError,
  BackupDestinationFullError,
  BackupDestinationMissingError,
  BackupDestinationUnreachableError,
} from './errors.ts';
import type { Store } from '../seams/store.ts';
import { quote } from '../../domain/kubeadm/quote.ts';
import { pieceOfKey } from '../../domain/backup/changes/piece.ts';

/**
 * Folder for incomplete files. It is on the same file system, so that a finished file can be linked into place, and is
 * never listed.
 */
const INCOMPLETE = '.incomplete';

/** An empty file by which Slipway tells the directory with its backups from the mount point below it. */
const MARK = '.slipway-backups';

/** Linux's numbers for NFS, CIFS, SMB2, Ceph, 9p, and FUSE, which sshfs, rclone and virtiofs use. */
const remoteFileSystems = [0x69_69, 0xff_53_4d_42, 0xfe_53_4d_42, 0xc3_64_00, 0x1_02_19_97, 0x65_73_55_46];

/** Stores backups in a directory, with mode 0700 for folders and 0600 for files. */
export function createDirectoryDestination(options: {
  readonly path: string;
  readonly create: boolean;
  /** Remembers that the directory has had its mark. */
  readonly store?: Pick<Store, 'get' | 'createIfAbsent'>;
}): BackupDestination {
  const root = options.path;
  const pathOf = (key: string): string => join(root, ...key.split('/'));
  const guard = <T>(action: string, work: () => Promise<T>): Promise<T> =>
    work().catch((error: unknown) => Promise.reject(describe(root, action, error)));

  const markKey = `backup-destinations/${hash('sha256', root)}`;
  const requireRoot = async (): Promise<void> => {
    if (options.create) return void (await mkdir(root, { recursive: true, mode: 0o700 }));
    await stat(root);
    if (existsSync(pathOf(MARK)) || (await options.store?.get(markKey)) === undefined) return;
    throw new BackupDestinationMissingError(
      `${root} is not the directory that has had this installation's backups: it lacks the file ${MARK}. Nothing was written there. Mount the disk. If it is a new disk, run: touch ${quote(pathOf(MARK))}`,
    );
  };
  const prepare = async (): Promise<void> => {
    await requireRoot();
    try {
      // mkdir is not recursive here, because Node.js would then report a read-only file system as a missing folder.
      await mkdir(join(root, INCOMPLETE), { mode: 0o700 });
    } catch (error) {
      if (!hasCode(error, 'EEXIST')) throw error;
    }
    if (options.create || options.store === undefined) return;
    await appendFile(pathOf(MARK), '', { flush: true });
    await options.store.createIfAbsent(markKey, Buffer.from(root));
  };

  return {
    location: root,
    isLocal: async () => !remoteFileSystems.includes((await statfs(root)).type),
    put: (key, body, how) =>
      guard(`write ${key}`, async () => {
        await prepare();
        const made = join(root, INCOMPLETE, randomUUID());
        try {
          await writeWhole(made, body, how);
          await mkdir(dirname(pathOf(key)), { recursive: true, mode: 0o700 });
          return await linkNew(made, pathOf(key));
        } finally {
          body.destroy();
          await rm(made, { force: true });
        }
      }),
    readBeginning: (key, bytes) =>
      guard(`read ${key}`, async () => {
        await using file = await openIfThere(pathOf(key), root);
        if (file === undefined) return undefined;
        const { buffer, bytesRead } = await file.read(Buffer.alloc(bytes), 0, bytes, 0);
        return buffer.subarray(0, bytesRead);
      }),
    open: (key, signal) =>
      guard(`read ${key}`, async () => {
        const file = await openIfThere(pathOf(key), root);
        return file === undefined ? undefined : createReadStream('', { fd: file, signal, highWaterMark: 1024 * 1024 });
      }),
    list: (prefix) =>
      guard(`list ${prefix}`, async () => {
        // Listing does not create the backup directory, because a recovery may read from a disk that is mounted read-only.
        await requireRoot();
        return (await listFiles(root, prefix)).toSorted((a, b) => (a.key < b.key ? -1 : 1));
      }),
    delete: (key) =>
      guard(`delete ${key}`, async () => {
        await stat(root);
        await rm(pathOf(key), { force: true });
        // Each hour of changes has a folder, which goes with its last file.
        if (pieceOfKey(key) !== undefined) await rmdir(dirname(pathOf(key))).catch(() => undefined);
      }),
    removeAbandoned: (before) =>
      guard('remove unfinished backups', async () => {
        await prepare();
        let removed = 0;
        for (const name of await readdir(join(root, INCOMPLETE))) {
          const path = join(root, INCOMPLETE, name);
          const made = await stat(path).catch(() => undefined);
          if (made === undefined || made.mtimeMs >= before) continue;
          await rm(path, { force: true });
          removed += 1;
        }
        return removed;
      }),
    locate: async (key) => ({ kind: 'file', path: pathOf(key) }),
  };
}

async function writeWhole(path: string, body: AsyncIterable<Uint8Array>, options: Parameters<BackupDestination['put']>[2]): Promise<void> {
  await using file = await open(path, 'wx', 0o600);
  let bytes = 0;
  for await (const chunk of body) {
    options.signal.throwIfAborted();
    await file.writeFile(chunk);
    bytes += chunk.length;
    options.onProgress(bytes);
  }
  await file.sync();
}

/** Opens a backup file. Returns undefined if the file is missing, and throws if the whole backup directory is. */
async function openIfThere(path: string, root: string) {
  const file = await ifExists(open(path, 'r'));
  if (file === undefined) await stat(root);
  return file;
}

/**
 * Lists files below a prefix. Follows symbolic links, because users may have moved files to another disk. Skips folders
 * without read permission, such as a disk's lost+found.
 */
async function listFiles(root: string, prefix: string, above: readonly string[] = []): Promise<readonly StoredObject[]> {
  const names = await readdir(join(root, prefix)).catch((error: unknown) => {
    if (hasCode(error, 'ENOENT') || (above.length > 0 && hasCode(error, 'EACCES'))) return [];
    throw error;
  });
  const here = await stat(join(root, prefix)).catch(() => undefined);
  const id = `${here?.dev}/${here?.ino}`;
  // Stops at a folder that is already being listed, because a symbolic link has formed a cycle.
  if (above.includes(id)) return [];
  const found = await Promise.all(
    names.map(async (name): Promise<readonly StoredObject[]> => {
      const key = `${prefix}${name}`;
      if (name === INCOMPLETE || name === MARK) return [];
      const file = await stat(join(root, key)).catch(() => undefined);
      if (file?.isDirectory() === true) return listFiles(root, `${key}/`, [...above, id]);
      return file?.isFile() === true ? [{ key, bytes: file.size }] : [];
    }),
  );
  return found.flat();
}

/**
 * Turns file system errors into errors that say what the user can do. Returns errors of the backup stream itself
 * unchanged.
 */
function describe(root: string, action: string, error: unknown): unknown {
  if (!(error instanceof Error) || !('code' in error) || !('syscall' in error)) return error;
  const what = `cannot ${action} in ${root}: ${error.message}. Existing backups are unharmed.`;
  switch (error.code) {
    case 'ENOSPC':
    case 'EDQUOT':
    case 'EFBIG':
      return new BackupDestinationFullError(`${what} Free space there, or keep fewer backups.`, { cause: error });
    case 'EACCES':
    case 'EPERM':
    case 'EROFS':
      return new BackupCredentialsError(`${what} Give the worker's user write access there.`, { cause: error });
    case 'ENOENT':
    case 'ENOTDIR':
      return new BackupDestinationMissingError(
        `${what} Mount the disk or create the directory. Slipway does not create it, because backups could end up on the wrong disk.`,
        { cause: error },
      );
    default:
      return new BackupDestinationUnreachableError(what, { cause: error });
  }
}
