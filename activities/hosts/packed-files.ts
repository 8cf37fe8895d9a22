import { createReadStream } from 'node:fs';
import { mkdir, readdir, rename, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';

/** Timeout for packing an archive of an image. */
const timeoutMs = 8 * 60_000;

type PackedFile = {
  /** Prefix of the cached archive's file name. Older archives with the same prefix are deleted. */
  readonly subject: string;
  /** Version of the cached archive: twelve characters that change with its content. */
  readonly id: string;
  readonly pack: (path: string, signal: AbortSignal) => Promise<void>;
};

/** Returns the content of an archive to send to hosts. Each archive is packed once and cached on disk, however many hosts need it. */
type PackedFiles = (file: PackedFile, signal: AbortSignal) => Promise<AsyncIterable<Uint8Array>>;

export function createPackedFiles(folder: string): PackedFiles {
  const underWay = new Map<string, Promise<string>>();

  const pack = async ({ subject, id, pack: packTo }: PackedFile): Promise<string> => {
    const name = `${subject}-${id}.tar`;
    const path = join(folder, name);
    if ((await stat(path).catch(() => undefined)) !== undefined) return path;
    await mkdir(folder, { recursive: true });
    const partial = `${path}.${process.pid}.part`;
    try {
      await packTo(partial, AbortSignal.timeout(timeoutMs));
      await rename(partial, path);
    } finally {
      await rm(partial, { force: true });
    }
    const older = (await readdir(folder)).filter(
      (other) => other !== name && other.length === name.length && other.startsWith(`${subject}-`) && other.endsWith('.tar'),
    );
    await Promise.all(older.map((other) => rm(join(folder, other), { force: true })));
    return path;
  };

  return async (file, signal) => {
    const key = `${file.subject}-${file.id}`;
    // Callers that need the same archive wait for a single packing run, which continues if one of them is cancelled.
    const packing = underWay.get(key) ?? pack(file).finally(() => underWay.delete(key));
    underWay.set(key, packing);
    const path = await packing;
    signal.throwIfAborted();
    return createReadStream(path, { highWaterMark: 256 * 1024 });
  };
}
