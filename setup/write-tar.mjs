// @ts-check
import { createReadStream, createWriteStream } from 'node:fs';
import { lstat, readlink } from 'node:fs/promises';
import { PassThrough } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import { createHash } from 'node:crypto';

/**
 * An entry of a tar: a file or link on this host, a text, a link, or a folder with its mode.
 * @typedef {{name: string} & ({from: string} | {text: string} | {link: string} | {folder: number})} Entry
 */

/**
 * Writes a tar whose entries belong to root and have no date, so that the same entries give the same file on every host.
 * @param {string} path the tar is compressed if this ends with .tgz
 * @param {readonly Entry[]} entries
 * @returns {Promise<string>} the SHA-256 of the tar before compression
 */
export async function writeTar(path, entries) {
  // Imported late, because set-up starts before the npm packages are installed.
  const tar = (await import('tar-stream')).pack();
  const hash = createHash('sha256');
  const hashing = new PassThrough().on('data', (/** @type {Buffer} */ chunk) => hash.update(chunk));
  const compress = path.endsWith('.tgz') ? createGzip({ level: 1, chunkSize: 1024 * 1024 }) : new PassThrough();
  const addAll = async () => {
    for (const entry of entries) await add(tar, entry);
    tar.finalize();
  };
  await Promise.all([pipeline(tar, hashing, compress, createWriteStream(path)), addAll()]);
  return hash.digest('hex');
}

/**
 * @param {import('tar-stream').Pack} tar
 * @param {Entry} entry
 * @returns {Promise<unknown>}
 */
async function add(tar, entry) {
  const header = { name: entry.name, mtime: new Date(0) };
  if ('text' in entry) return tar.entry(header, entry.text);
  if ('link' in entry) return tar.entry({ ...header, type: 'symlink', linkname: entry.link });
  if ('folder' in entry) return tar.entry({ ...header, type: 'directory', mode: entry.folder });
  const file = await lstat(entry.from);
  if (file.isSymbolicLink()) return add(tar, { name: entry.name, link: await readlink(entry.from) });
  if (file.isDirectory()) return add(tar, { name: entry.name, folder: 0o755 });
  const content = createReadStream(entry.from, { highWaterMark: 1024 * 1024 });
  return pipeline(content, tar.entry({ ...header, size: file.size, mode: file.mode & 0o100 ? 0o755 : 0o644 }));
}
