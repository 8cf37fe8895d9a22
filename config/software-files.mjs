// @ts-check
/**
 * Names and finds software files. A software file has all that Slipway installs on a host, for one Kubernetes version and architecture.
 * Set-up writes it, and the worker reads it.
 */
import { createHash } from 'node:crypto';
import { createReadStream, existsSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';

/** @typedef {import('../api/versions.mjs').Software} Software */

/** @param {Software} software */
const prefixOf = ({ version, architecture }) => `slipway-${version}-linux-${architecture}-`;

/**
 * Returns the name that a file must have. It ends with the start of the file's SHA-256, which shows whether a copy is complete.
 * @param {Software} software
 * @param {string} path
 */
export async function nameSoftwareFile(software, path) {
  return `${prefixOf(software)}${(await sha256File(path)).slice(0, 12)}.tgz`;
}

/**
 * Returns the paths of the files for this software, newest first.
 * @param {Software} software
 * @param {string} folder
 */
export function findSoftwareFiles(software, folder) {
  return (existsSync(folder) ? readdirSync(folder) : [])
    .filter((name) => name.startsWith(prefixOf(software)) && name.endsWith('.tgz'))
    .map((name) => join(folder, name))
    .toSorted((one, other) => statSync(other).mtimeMs - statSync(one).mtimeMs);
}

/** @param {string} path */
export async function sha256File(path) {
  const hash = createHash('sha256');
  await pipeline(createReadStream(path, { highWaterMark: 1024 * 1024 }), hash);
  return hash.digest('hex');
}
