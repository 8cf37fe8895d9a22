// @ts-check
/** Finds the digests of what other projects publish, and downloads by digest. Slipway's table comes first, then the project's own site. */
import { createHash, hash } from 'node:crypto';
import { createWriteStream } from 'node:fs';
import { rename, rm } from 'node:fs/promises';
import { basename } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { readVariable } from '../api/environment.mjs';
import { upstreamDigests } from '../api/upstream-digests.mjs';
import { describeUrl, download, DownloadError } from './download.mjs';

/** @typedef {import('./download.mjs').Patience} Patience */
/** @typedef {Patience & {pins?: Readonly<Record<string, string>>}} Resolving `pins` has digests that were resolved before */
/** @typedef {import('../api/upstream.mjs').PinnedFile} PinnedFile */
/** @typedef {import('../api/upstream.mjs').PinnedImage} PinnedImage */

/** Limits of each wait for data. The first is short, because a firewall may drop packets; the second long, because a mirror may fetch first. */
const silenceMs = { text: 10_000, file: 120_000 };
const longestText = 1024 * 1024;

/** A site has sent other bytes than those of the digest. */
export class DigestError extends Error {
  /** @override */ name = 'DigestError';
  /** @param {{url: URL, expected: string, actual: string}} facts */
  constructor({ url, expected, actual }) {
    super(`${describeUrl(url)} does not match its published checksum: expected ${expected}, got ${actual}`);
  }
}

/**
 * Returns where to download an official URL: with SLIPWAY_MIRROR, https://SITE/PATH becomes MIRROR/SITE/PATH.
 * One prefix serves all sites, so tests with a mirror run the code that users run.
 * @param {string} official
 * @throws {RangeError} if the variable is no URL
 */
export function locate(official) {
  const mirror = readVariable('SLIPWAY_MIRROR')?.trim();
  if (mirror === undefined) return new URL(official);
  if (!/^https?:\/\/[^?#]+$/.test(mirror) || !URL.canParse(mirror)) {
    throw new RangeError('SLIPWAY_MIRROR must have the form https://[USER:PASSWORD@]HOST[/PATH]');
  }
  return new URL(official.replace('https:/', () => mirror.replace(/\/+$/, '')));
}

/**
 * Returns the SHA-256 of a released file.
 * @param {{url: string, checksumUrl: string}} file
 * @param {Resolving} [options]
 * @throws {DownloadError}
 */
export async function resolveFile(file, { pins = {}, ...patience } = {}) {
  return pins[file.url] ?? upstreamDigests[file.url] ?? readChecksum(file, patience);
}

/**
 * Returns the SHA-256 that a file's site publishes.
 * @param {{url: string, checksumUrl: string}} file
 * @param {Patience} [patience]
 * @throws {DownloadError}
 */
export async function readChecksum({ url, checksumUrl }, patience) {
  const found = findChecksum(await readText(checksumUrl, { ...patience }), basename(url));
  if (found === undefined) throw new DownloadError(`${describeUrl(locate(checksumUrl))}: it has no checksum of ${basename(url)}`);
  return found;
}

/**
 * Returns the sha256 of a file from a checksum file, which contains either a single digest or lines of `<digest> <name>`.
 * @param {string} text
 * @param {string} name
 * @returns {string | undefined}
 */
export function findChecksum(text, name) {
  const lines = text.split('\n').map((line) => line.trim().split(/\s+\*?/));
  const lone = lines[0];
  if (lone?.length === 1 && /^[0-9a-f]{64}$/.test(lone[0] ?? '')) return lone[0];
  return lines.find(([digest, file]) => /^[0-9a-f]{64}$/.test(digest ?? '') && basename(file ?? '') === name)?.[0];
}

const accept = [
  'application/vnd.oci.image.index.v1+json',
  'application/vnd.oci.image.manifest.v1+json',
  'application/vnd.docker.distribution.manifest.list.v2+json',
  'application/vnd.docker.distribution.manifest.v2+json',
].join(', ');

/**
 * Reads an image's index, and the manifest that it lists for an architecture.
 * @param {import('../api/upstream.mjs').ReleasedImage} image
 * @param {string} architecture
 * @param {Resolving} [options]
 * @returns {Promise<PinnedImage>}
 * @throws {DownloadError | DigestError}
 */
export async function resolveImage({ name, otherTag, tokenUrl }, architecture, { pins = {}, ...patience } = {}) {
  const [, registry, repository, tag = ''] = /^([^/]+)\/(.+):(.+)$/.exec(name) ?? [];
  const [at, { z }] = [`https://${registry}/v2/${repository}`, await import('zod')];
  const digest = z.string().regex(/^sha256:[0-9a-f]{64}$/);
  const blob = z.object({ digest, size: z.int().positive() });
  const listed = z.object({ digest, platform: z.object({ os: z.string(), architecture: z.string() }).optional() });
  const schema = z.object({ manifests: z.array(listed).default([]), config: blob.optional(), layers: z.array(blob).default([]) });
  const headers = { accept, ...(await logIn(tokenUrl, patience)) };
  const read = async (/** @type {string} */ reference) => {
    const url = `${at}/manifests/${reference}`;
    const text = await readText(url, { ...patience, headers });
    const [expected, actual] = [reference.split(':')[1], hash('sha256', text)];
    if (expected !== undefined && expected !== actual) throw new DigestError({ url: locate(url), expected, actual });
    const { data } = schema.safeParse(parseJson(text));
    if (data === undefined) throw new DownloadError(`${describeUrl(locate(url))}: it is no manifest of an image`);
    return { ...data, text, digest: actual };
  };
  const pinned = pins[name] ?? upstreamDigests[name];
  const index = await (pinned === undefined
    ? read(tag).catch((error) => (otherTag === undefined ? Promise.reject(error) : read(otherTag)))
    : read(`sha256:${pinned}`));
  const own = index.manifests.find(({ platform }) => platform?.os === 'linux' && platform.architecture === architecture);
  const manifest = own && (await read(own.digest));
  if (manifest?.config === undefined) throw new DownloadError(`${name}: it has no image for ${architecture}`);
  const blobs = [manifest.config, ...manifest.layers].map((each) => ({
    url: `${at}/blobs/${each.digest}`,
    digest: each.digest.slice('sha256:'.length),
    bytes: each.size,
    ...(tokenUrl !== undefined && { tokenUrl }),
  }));
  return { name, digest: index.digest, index: index.text, manifest: manifest.text, blobs };
}

/**
 * Downloads a file. `path` exists afterwards only if the digest is right.
 * @param {PinnedFile} file
 * @param {string} path
 * @param {Patience & {onProgress?: (howFar: string) => void}} [options]
 * @throws {DownloadError | DigestError}
 */
export async function downloadFile({ url: official, digest: expected, tokenUrl }, path, { onProgress, ...patience } = {}) {
  const [url, partial] = [locate(official), `${path}.${process.pid}.partial`];
  const read = async (/** @type {import('./http.mjs').Answer} */ { headers, body }) => {
    const [total, sum] = [Number(headers['content-length'] ?? 0), createHash('sha256')];
    let received = 0;
    body.on('data', (/** @type {Buffer} */ chunk) => {
      sum.update(chunk);
      received += chunk.length;
      onProgress?.(total > 0 ? `${Math.round((received / total) * 100)} %` : `${Math.round(received / 1e6)} MB`);
    });
    await pipeline(body, createWriteStream(partial, { flush: true }));
    return sum.digest('hex');
  };
  try {
    const actual = await download(url, { ...patience, silenceMs: silenceMs.file, headers: await logIn(tokenUrl, patience), read });
    if (actual !== expected) throw new DigestError({ url, expected, actual });
    await rename(partial, path);
  } finally {
    await rm(partial, { force: true });
  }
}

/**
 * Returns the header with the token that a registry gives to everybody. A mirror with a login gets that login instead.
 * @param {string | undefined} tokenUrl
 * @param {Patience} patience
 * @returns {Promise<Record<string, string>>}
 */
async function logIn(tokenUrl, patience) {
  if (tokenUrl === undefined || locate(tokenUrl).username !== '') return {};
  const token = /"token" *: *"([\w.~+/=-]+)"/.exec(await readText(tokenUrl, patience))?.[1];
  return token === undefined ? {} : { authorization: `Bearer ${token}` };
}

/**
 * @param {string} official
 * @param {Patience & {headers?: Record<string, string>}} options
 */
function readText(official, options) {
  return download(locate(official), { ...options, silenceMs: silenceMs.text, read: readBeginning });
}

/**
 * Reads a small file, up to a size limit, because a proxy may send an arbitrarily large page instead.
 * @param {import('./http.mjs').Answer} answer
 */
async function readBeginning({ body }) {
  let text = '';
  for await (const chunk of body.setEncoding('utf8')) {
    text += String(chunk);
    if (text.length > longestText) break;
  }
  return text;
}

/**
 * @param {string} text
 * @returns {unknown} undefined if the text is no JSON
 */
function parseJson(text) {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
