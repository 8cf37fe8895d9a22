import { mkdir, open, readdir, readFile, stat } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import type { Store, StoreValues } from '../seams/store.ts';
import {
  createFile,
  ensureFolder,
  hasCode,
  intoFolder,
  removeFile,
  removeStaleTemporaries,
  replaceFile,
  ifExists,
  readEnd,
} from './atomic-files.ts';
import { StoreKeyError, StoreUnavailableError } from './errors.ts';
import { ensureStoreIdentity } from './store-identity.ts';
import { assertOneLine, assertStoreKey, assertStorePrefix } from './store-keys.ts';

/** File system error codes for a store key that names an existing folder, or whose path leads through a file. */
const FOLDER_CODES = ['EISDIR', 'ENOTDIR', 'EEXIST', 'ERR_FS_EISDIR'];

/**
 * Opens a store in a directory. Each key is a file below `data/` (mode 0600, folders 0700). Several processes of one
 * machine can use it at once. The directory must be on a local file system, because link(2) and O_APPEND are only
 * atomic there.
 * @throws StoreVersionError, StoreUnavailableError
 */
export async function openFileStore(directory: string): Promise<Store> {
  const root = resolve(directory);
  const values = await openFileValues(root, { create: true });
  return { id: await ensureStoreIdentity(values, root), ...values };
}

/**
 * Opens a directory as key-value storage. Without `create`, opening creates nothing, and a missing directory counts as empty.
 * @throws StoreUnavailableError
 */
export async function openFileValues(root: string, { create }: { readonly create: boolean }): Promise<StoreValues> {
  const data = join(root, 'data');
  const temporary = join(root, 'tmp');
  if (!create) return createFileOperations(data, temporary);
  try {
    await mkdir(root, { recursive: true, mode: 0o700 });
    await assertNotWritableByOthers(root);
    await ensureFolder(data);
    await ensureFolder(temporary);
    await removeStaleTemporaries(temporary);
  } catch (error) {
    if (error instanceof StoreUnavailableError) throw error;
    throw new StoreUnavailableError(`the store in ${root} cannot be opened: ${messageOf(error)}`, { cause: error });
  }
  return createFileOperations(data, temporary);
}

function createFileOperations(data: string, temporary: string): StoreValues {
  const pathOf = (key: string): string => {
    assertStoreKey(key);
    return join(data, ...key.split('/'));
  };
  return {
    get: (key) => guard(`read ${key}`, () => ifExists(readFile(pathOf(key)))),
    getEnd: (key, bytes) => guard(`read ${key}`, () => ifExists(readEnd(pathOf(key), bytes))),
    put: (key, value) => guard(`write ${key}`, () => replaceFile({ path: pathOf(key), temporary, value })),
    createIfAbsent: (key, value) => guard(`create ${key}`, () => createFile({ path: pathOf(key), temporary, value })),
    async appendLine(key, line) {
      assertOneLine(key, line);
      await guard(`append to ${key}`, () => appendWholeLine(pathOf(key), line));
    },
    delete: (key) => guard(`delete ${key}`, () => removeFile(pathOf(key))),
    async list(prefix, without) {
      assertStorePrefix(prefix);
      const keys = await guard(`list ${prefix}`, () => listKeys(data, prefix, without));
      return keys.toSorted();
    },
  };
}

/**
 * Appends a line with a single write call on a file opened with O_APPEND. Local file systems lock the file during the call, so lines never
 * mix, and a killed process leaves no lock behind. A full disk or kill -9 can still truncate a line, so an append first adds a newline if
 * the file does not end in one. If another process is just writing, that adds a harmless empty line.
 */
async function appendWholeLine(path: string, line: string): Promise<void> {
  await using file = await intoFolder(dirname(path), () => open(path, 'a+', 0o600));
  const { size } = await file.stat();
  const last = Buffer.alloc(1);
  if (size > 0) await file.read(last, 0, 1, size - 1);
  const torn = size > 0 && last[0] !== 0x0a;
  const bytes = Buffer.from(`${torn ? '\n' : ''}${line}\n`);
  const { bytesWritten } = await file.write(bytes);
  if (bytesWritten !== bytes.length) throw new Error(`only ${bytesWritten} of ${bytes.length} bytes were written`);
  await file.datasync();
}

async function listKeys(data: string, prefix: string, without?: ReadonlySetLike<string>): Promise<string[]> {
  const folder = prefix.slice(0, prefix.lastIndexOf('/') + 1);
  const keys: string[] = [];
  const visit = async (parent: string): Promise<void> => {
    const below: string[] = [];
    for (const entry of await readFolder(join(data, parent))) {
      if (without?.has(entry.name) === true && parent.slice(prefix.length).split('/').length <= 2) continue;
      const key = `${parent}${entry.name}`;
      if (entry.isDirectory()) {
        if (key.startsWith(prefix) || prefix.startsWith(`${key}/`)) below.push(`${key}/`);
      } else if (key.startsWith(prefix)) keys.push(key);
    }
    await Promise.all(below.map(visit));
  };
  await visit(folder);
  return keys;
}

async function readFolder(path: string) {
  try {
    return await readdir(path, { withFileTypes: true });
  } catch (error) {
    if (hasCode(error, 'ENOENT') || hasCode(error, 'ENOTDIR')) return [];
    throw error;
  }
}

async function assertNotWritableByOthers(root: string): Promise<void> {
  const { mode } = await stat(root);
  if ((mode & 0o022) === 0) return;
  throw new StoreUnavailableError(
    `the store's directory ${root} can be written by other users (mode ${(mode & 0o7777).toString(8)}). ` +
      `Nothing was changed. Run: chmod go-w ${root}`,
  );
}

async function guard<T>(action: string, run: () => Promise<T>): Promise<T> {
  try {
    return await run();
  } catch (error) {
    if (error instanceof StoreKeyError) throw error;
    if (FOLDER_CODES.some((code) => hasCode(error, code))) {
      throw new StoreKeyError(`cannot ${action}: the store key conflicts with an existing file or folder`);
    }
    throw new StoreUnavailableError(`cannot ${action} in the store: ${messageOf(error)}`, { cause: error });
  }
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
