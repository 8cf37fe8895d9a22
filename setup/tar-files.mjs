// @ts-check
import { createReadStream, createWriteStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { buffer } from 'node:stream/consumers';
import { PassThrough } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import { createHash } from 'node:crypto';

/**
 * An entry of a tar: a file on this host, a file's content, a symbolic link, or a folder with its mode.
 * @typedef {{name: string} & ({from: string, pax?: Record<string, string>} | {content: string | Buffer, mode?: number} | {link: string} | {folder: number})} Entry
 */

/** Imports tar-stream on first use, because set-up starts before the npm packages are installed. */
const tarStream = () => import('tar-stream');

/**
 * Reads the entries of a small tar into memory.
 * @param {string} path
 */
export async function readTar(path) {
  const tar = (await tarStream()).extract();
  /** @type {Entry[]} */
  const entries = [];
  const collect = async () => {
    for await (const entry of tar) {
      const { type, linkname, mode } = entry.header;
      const [name, content] = [entry.header.name.replaceAll(/^\.\/|\/$/g, ''), await buffer(entry)];
      if (type === 'directory') entries.push({ name, folder: mode });
      else if (type === 'file') entries.push({ name, content, mode });
      else entries.push({ name, link: type === 'link' ? linkname.replace(/^\./, '') : linkname });
    }
  };
  await Promise.all([pipeline(createReadStream(path), tar), collect()]);
  return entries.filter(({ name }) => name !== '');
}

/**
 * Writes a tar whose entries belong to root and have no date, so that the same entries give the same file on every host.
 * @param {string} path the tar is compressed if this ends with .tgz
 * @param {readonly Entry[]} entries
 * @returns {Promise<string>} the SHA-256 of the tar before compression
 */
export async function writeTar(path, entries) {
  const tar = (await tarStream()).pack();
  const hash = createHash('sha256');
  const hashing = new PassThrough().on('data', (/** @type {Buffer} */ chunk) => hash.update(chunk));
  const compress = path.endsWith('.tgz') ? createGzip({ chunkSize: 1024 * 1024 }) : new PassThrough();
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
  if ('content' in entry) return tar.entry({ ...header, mode: entry.mode ?? 0o644 }, entry.content);
  if ('link' in entry) return tar.entry({ ...header, type: 'symlink', linkname: entry.link });
  if ('folder' in entry) return tar.entry({ ...header, type: 'directory', mode: entry.folder });
  const file = await stat(entry.from);
  const content = createReadStream(entry.from, { highWaterMark: 1024 * 1024 });
  return pipeline(
    content,
    tar.entry({ ...header, ...(entry.pax && { pax: entry.pax }), size: file.size, mode: file.mode & 0o100 ? 0o755 : 0o644 }),
  );
}
