// @ts-check
/** Takes programs out of official releases and images. */
import { chmod, mkdir, rename, rm } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { DownloadError } from '../config/download.mjs';
import { DigestError, downloadFile, readChecksum, resolveFile, resolveImage } from '../config/upstream.mjs';
import { exitCodes, again, SetupProblem } from './problems.mjs';
import { runCommand, stopping } from './run-command.mjs';

/** @typedef {import('./parts.mjs').Part['released'][number]} Released */
/** @typedef {{file: Released, platform: string, into: string, detail: (text: string) => void}} Task */

const patience = { signal: stopping };
const architectureOf = (/** @type {string} */ platform) => platform.replace(/.*-/, '');

/**
 * Returns why a release cannot be downloaded, or undefined if it can. Asks for its checksum, which takes the same redirects.
 * @param {Released} file
 * @param {string} platform
 */
export function whyUnavailable(file, platform) {
  return whyFailed('image' in file ? resolveImage(file.image, architectureOf(platform), patience) : readChecksum(file, patience));
}

/**
 * Waits for a download, and returns its URL and the cause if it has failed.
 * @param {Promise<unknown>} work
 * @throws {SetupProblem} if a digest differs
 */
export async function whyFailed(work) {
  try {
    await work;
    return undefined;
  } catch (error) {
    if (error instanceof DownloadError) return error.message;
    throw error instanceof DigestError ? checksumProblem(error) : error;
  }
}

/**
 * Downloads a release and extracts its programs into a folder.
 * @param {Task} task
 * @throws {DownloadError} if the caller should use another source
 * @throws {DigestError}
 */
export async function downloadRelease(task) {
  const { file, into } = task;
  await mkdir(into, { recursive: true });
  const path = join(into, '.download');
  try {
    await ('image' in file ? takeFromImage({ ...task, file }, path) : takeFromFile({ ...task, file }, path));
    for (const [program, member] of Object.entries(file.programs)) {
      await rename(member === '' ? path : join(into, member), join(into, program));
      await chmod(join(into, program), 0o755);
    }
  } finally {
    await rm(path, { force: true });
  }
}

/**
 * @param {Task & {file: import('./parts.mjs').ReleasedFile}} task
 * @param {string} path
 */
async function takeFromFile({ file, into, detail }, path) {
  const onProgress = (/** @type {string} */ howFar) => detail(`${basename(file.url)} ${howFar}`);
  await downloadFile({ url: file.url, digest: await resolveFile(file, patience) }, path, { ...patience, onProgress });
  const members = Object.values(file.programs).filter((member) => member !== '');
  if (file.url.endsWith('.zip')) await runCommand('unzip', ['-q', path, ...members, '-d', into]);
  else if (members.length > 0) await runCommand('tar', ['--no-same-owner', '-xzf', path, '-C', into, ...members]);
}

/**
 * Reads an image's layers from the top, until it has found each program.
 * @param {Task & {file: import('./parts.mjs').ImageWithPrograms}} task
 * @param {string} path
 */
async function takeFromImage({ file: { image, programs }, platform, into, detail }, path) {
  const missing = new Set(Object.values(programs));
  const [, ...layers] = (await resolveImage(image, architectureOf(platform), patience)).blobs;
  for (const layer of layers.toReversed()) {
    await downloadFile(layer, path, { ...patience, onProgress: (howFar) => detail(`${basename(image.name)} ${howFar}`) });
    const members = (await runCommand('tar', ['-tf', path])).split('\n').filter((name) => missing.delete(name.replace(/^\.\//, '')));
    if (members.length > 0) await runCommand('tar', ['--no-same-owner', '-xf', path, '-C', into, ...members]);
    if (missing.size === 0) return;
  }
  throw new DownloadError(`${image.name}: it has no /${[...missing].join(', /')}`);
}

/** @param {DigestError} cause */
function checksumProblem(cause) {
  return new SetupProblem({
    code: exitCodes.checksum,
    what: cause.message,
    unchanged: 'the download was deleted; nothing was installed',
    next: ['try again later: a proxy may have changed or cut the file', `then run: ${again}`],
  });
}
