// @ts-check
/** Downloads official releases and compares them with their published checksums. */
import { createWriteStream } from 'node:fs';
import { chmod, mkdir, rename, rm } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { sha256File } from '../config/software-files.mjs';
import { exitCodes, again, SetupProblem } from './problems.mjs';
import { runCommand, stopping } from './run-command.mjs';

/** @typedef {import('./parts.mjs').ReleasedFile} ReleasedFile */

const probeMs = 3000;
const downloadMs = 15 * 60_000;
const longestChecksums = 1024 * 1024;

/** @type {Map<string, Promise<boolean>>} */
const reachable = new Map();

/**
 * True if the sites of all files answer. Each site is only asked once per run.
 * @param {readonly ReleasedFile[]} files
 */
export async function releasesReachable(files) {
  if (files.length === 0) return false;
  const sites = new Set(files.flatMap(({ url, checksumUrl }) => [new URL(url).origin, new URL(checksumUrl).origin]));
  const answers = await Promise.all([...sites].map((site) => siteReachable(site)));
  return answers.every(Boolean);
}

/** @param {string} site */
function siteReachable(site) {
  const known = reachable.get(site);
  if (known !== undefined) return known;
  const asked = fetch(site, { method: 'HEAD', signal: AbortSignal.timeout(probeMs) }).then(
    () => true,
    () => false,
  );
  reachable.set(site, asked);
  return asked;
}

/**
 * Downloads a release and extracts its programs into a folder.
 * @param {{file: ReleasedFile, into: string, detail: (text: string) => void}} wanted
 * @returns {Promise<boolean>} false if this file is not published; the caller then uses another source
 * @throws {SetupProblem} if the checksum differs
 */
export async function downloadRelease({ file, into, detail }) {
  const name = basename(new URL(file.url).pathname);
  const checksums = await fetch(file.checksumUrl, { signal: AbortSignal.timeout(downloadMs) });
  if (!checksums.ok) return false;
  const expected = findChecksum(await readChecksums(checksums), name);
  if (expected === undefined) return false;
  const answer = await fetch(file.url, { signal: AbortSignal.any([stopping, AbortSignal.timeout(downloadMs)]) });
  if (!answer.ok || answer.body === null) return false;

  await mkdir(into, { recursive: true });
  const partial = join(into, `.${name}.partial`);
  const total = Number(answer.headers.get('content-length') ?? 0);
  let received = 0;
  const body = Readable.fromWeb(answer.body);
  body.on('data', (/** @type {Buffer} */ chunk) => {
    received += chunk.length;
    detail(`${name} ${total > 0 ? `${Math.round((received / total) * 100)} %` : `${Math.round(received / 1e6)} MB`}`);
  });
  await pipeline(body, createWriteStream(partial));
  const actual = await sha256File(partial);
  if (actual !== expected) {
    await rm(partial, { force: true });
    throw checksumProblem({ url: file.url, expected, actual });
  }
  await unpack({ file, partial, into });
  return true;
}

/**
 * @param {{file: ReleasedFile, partial: string, into: string}} downloaded
 */
async function unpack({ file, partial, into }) {
  const members = Object.values(file.programs).filter((member) => member !== '');
  if (members.length > 0) await runCommand('tar', ['-xzf', partial, '-C', into, ...members]);
  for (const [program, member] of Object.entries(file.programs)) {
    await rename(member === '' ? partial : join(into, member), join(into, program));
    await chmod(join(into, program), 0o755);
  }
  await rm(partial, { force: true });
}

/**
 * Reads a checksum file, up to a size limit, because a proxy may send an arbitrarily large page instead. Real files have at most about a
 * hundred lines.
 * @param {Response} answer
 */
async function readChecksums(answer) {
  let text = '';
  const decoder = new TextDecoder();
  for await (const chunk of answer.body ?? []) {
    text += decoder.decode(chunk, { stream: true });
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
