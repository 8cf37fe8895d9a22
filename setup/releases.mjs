// @ts-check
/** Downloads official releases and compares them with their published checksums. */
import { createWriteStream } from 'node:fs';
import { chmod, mkdir, rename, rm } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { readVariable } from '../api/environment.mjs';
import { sha256File } from '../config/software-files.mjs';
import { describeUrl, download, DownloadError } from './download.mjs';
import { exitCodes, again, SetupProblem } from './problems.mjs';
import { runCommand } from './run-command.mjs';

/** @typedef {import('./parts.mjs').ReleasedFile} ReleasedFile */

/** Limits of each wait for data. The first is short, because a firewall may drop packets; the second long, because a mirror may fetch first. */
const silenceMs = { checksum: 10_000, file: 120_000 };
const longestChecksums = 1024 * 1024;

/**
 * Returns where to download an official URL: with SLIPWAY_MIRROR, https://SITE/PATH becomes MIRROR/SITE/PATH.
 * One prefix serves all sites, so tests with a mirror run the code that users run.
 * @param {string} official
 * @throws {SetupProblem} if the variable is no URL
 */
function locate(official) {
  const mirror = readVariable('SLIPWAY_MIRROR')?.trim();
  if (mirror === undefined) return new URL(official);
  if (/^https?:\/\/[^?#]+$/.test(mirror) && URL.canParse(mirror)) {
    return new URL(official.replace('https:/', () => mirror.replace(/\/+$/, '')));
  }
  throw new SetupProblem({
    code: exitCodes.usage,
    what: 'SLIPWAY_MIRROR must have the form https://[USER:PASSWORD@]HOST[/PATH]',
    unchanged: 'nothing was downloaded or built',
    next: ['correct it, or unset it', `then run: ${again}`],
  });
}

/**
 * Returns why a file cannot be downloaded, or undefined if it can. Asks for its checksum, which takes the same redirects.
 * @param {ReleasedFile} file
 */
export function whyUnavailable(file) {
  return whyFailed(fetchChecksum(file));
}

/**
 * Waits for a download, and returns its URL and the cause if it has failed.
 * @param {Promise<unknown>} work
 */
export async function whyFailed(work) {
  try {
    await work;
    return undefined;
  } catch (error) {
    if (error instanceof DownloadError) return error.message;
    throw error;
  }
}

/**
 * Downloads a release and extracts its programs into a folder.
 * @param {{file: ReleasedFile, into: string, detail: (text: string) => void}} wanted
 * @throws {DownloadError} if the caller should use another source
 * @throws {SetupProblem} if the checksum differs
 */
export async function downloadRelease({ file, into, detail }) {
  const [url, name] = [locate(file.url), basename(file.url)];
  const expected = await fetchChecksum(file);
  await mkdir(into, { recursive: true });
  const partial = join(into, `.${name}.partial`);
  const read = (/** @type {import('../config/http.mjs').Answer} */ { headers, body }) => {
    const total = Number(headers['content-length'] ?? 0);
    let received = 0;
    body.on('data', (/** @type {Buffer} */ chunk) => {
      received += chunk.length;
      detail(`${name} ${total > 0 ? `${Math.round((received / total) * 100)} %` : `${Math.round(received / 1e6)} MB`}`);
    });
    return pipeline(body, createWriteStream(partial));
  };
  try {
    await download(url, { silenceMs: silenceMs.file, read });
    const actual = await sha256File(partial);
    if (actual !== expected) throw checksumProblem({ url: describeUrl(url), expected, actual });
    await unpack({ file, partial, into });
  } finally {
    await rm(partial, { force: true });
  }
}

/**
 * @param {{file: ReleasedFile, partial: string, into: string}} downloaded
 */
async function unpack({ file, partial, into }) {
  const members = Object.values(file.programs).filter((member) => member !== '');
  if (file.url.endsWith('.zip')) await runCommand('unzip', ['-q', partial, ...members, '-d', into]);
  else if (members.length > 0) await runCommand('tar', ['--no-same-owner', '-xzf', partial, '-C', into, ...members]);
  for (const [program, member] of Object.entries(file.programs)) {
    await rename(member === '' ? partial : join(into, member), join(into, program));
    await chmod(join(into, program), 0o755);
  }
}

/**
 * @param {ReleasedFile} file
 * @throws {DownloadError}
 */
async function fetchChecksum(file) {
  const [url, name] = [locate(file.checksumUrl), basename(file.url)];
  const found = findChecksum(await download(url, { silenceMs: silenceMs.checksum, read: readChecksums }), name);
  if (found === undefined) throw new DownloadError(`${describeUrl(url)}: it has no checksum of ${name}`);
  return found;
}

/**
 * Reads a checksum file, up to a size limit, because a proxy may send an arbitrarily large page instead. Real files have at most about a
 * hundred lines.
 * @param {import('../config/http.mjs').Answer} answer
 */
async function readChecksums({ body }) {
  let text = '';
  for await (const chunk of body) {
    text += String(chunk);
    if (text.length > longestChecksums) break;
  }
  return text;
}

/**
 * Returns the sha256 of a file from a checksum file, which contains either a single digest or lines of `<digest>
 * <name>`.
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

/**
 * @param {{url: string, expected: string, actual: string}} facts
 */
function checksumProblem({ url, expected, actual }) {
  return new SetupProblem({
    code: exitCodes.checksum,
    what: `${url} does not match its published checksum: expected ${expected}, got ${actual}`,
    unchanged: 'the download was deleted; nothing was installed',
    next: ['try again later: a proxy may have changed or cut the file', `then run: ${again}`],
  });
}
