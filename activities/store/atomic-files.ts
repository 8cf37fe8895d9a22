import { randomUUID } from 'node:crypto';
import { link, mkdir, open, readdir, rename, stat, unlink, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';

/** A value to write to `path`. `temporary` is a folder on the same file system. */
export type FileWrite = { readonly path: string; readonly temporary: string; readonly value: Uint8Array };

/** Age after which a temporary file is deleted. No write takes this long, so the process that wrote it has died. */
const STALE_AFTER_MS = 60 * 60 * 1000;

/** Replaces a file atomically: readers see the old or the new content, also after a power failure. */
export async function replaceFile(write: FileWrite): Promise<void> {
  await withTemporary(write, async (made) => {
    await rename(made, write.path);
    await syncFolder(dirname(write.path));
  });
}

/** Creates a file. Returns false and changes nothing if it exists. */
export async function createFile(write: FileWrite): Promise<boolean> {
  return withTemporary(write, (made) => linkNew(made, write.path));
}

/**
 * Gives a fully written file its final name, or returns false if that name exists. Uses link(2), because with O_EXCL readers could see an
 * incomplete file.
 */
export async function linkNew(made: string, path: string): Promise<boolean> {
  try {
    await link(made, path);
  } catch (error) {
    if (hasCode(error, 'EEXIST')) return false;
    throw error;
  }
  await syncFolder(dirname(path));
  return true;
}

/** Creates the folder and its parents with mode 0700, and syncs them so that they survive a power failure. */
export async function ensureFolder(path: string): Promise<void> {
  const first = await mkdir(path, { recursive: true, mode: 0o700 });
  if (first === undefined) return;
  for (let made = path; made.length >= first.length; made = dirname(made)) await syncFolder(dirname(made));
}

/** Deletes temporary files that killed processes left behind. */
export async function removeStaleTemporaries(temporary: string): Promise<void> {
  for (const name of await readdir(temporary)) {
    const path = join(temporary, name);
    const found = await ifExists(stat(path));
    if (found !== undefined && Date.now() - found.mtimeMs > STALE_AFTER_MS) await removeFile(path);
  }
}

/** Deletes a file. Succeeds if it is gone already. */
export async function removeFile(path: string): Promise<void> {
  await ifExists(unlink(path));
}

/** Returns the last `bytes` bytes of a file, or all of a shorter one. */
export async function readEnd(path: string, bytes: number): Promise<Buffer> {
  await using file = await open(path, 'r');
  const { size } = await file.stat();
  const end = Buffer.alloc(Math.min(size, bytes));
  const { bytesRead } = await file.read(end, 0, end.length, size - end.length);
  return end.subarray(0, bytesRead);
}

/** Returns the result of a file operation, or undefined if the file does not exist. */
export async function ifExists<T>(operation: Promise<T>): Promise<T | undefined> {
  try {
    return await operation;
  } catch (error) {
    if (hasCode(error, 'ENOENT')) return undefined;
    throw error;
  }
}

export function hasCode(error: unknown, code: string): boolean {
  return error instanceof Error && 'code' in error && error.code === code;
}

async function withTemporary<T>(write: FileWrite, finish: (made: string) => Promise<T>): Promise<T> {
  const made = join(write.temporary, `${process.pid}-${randomUUID()}`);
  try {
    await writeFile(made, write.value, { flag: 'wx', mode: 0o600, flush: true });
    return await intoFolder(dirname(write.path), () => finish(made));
  } finally {
    await removeFile(made);
  }
}

/** Runs `write`. If that fails because the folder is missing, creates the folder and retries. This saves a mkdir for most writes. */
export async function intoFolder<T>(folder: string, write: () => Promise<T>): Promise<T> {
  try {
    return await write();
  } catch (error) {
    if (!hasCode(error, 'ENOENT')) throw error;
    await ensureFolder(folder);
    return write();
  }
}

async function syncFolder(path: string): Promise<void> {
  await using folder = await open(path, 'r');
  await folder.sync();
}
