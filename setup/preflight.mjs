// @ts-check
/** Checks the host before any step runs, so that impossible steps fail within seconds. */
import { existsSync } from 'node:fs';
import { stat, statfs } from 'node:fs/promises';
import { dirname } from 'node:path';
import { describeOldNode } from '../api/node-version.mjs';
import { cacheDir } from '../config/tool-paths.mjs';
import { diskProblem, exitCodes, SetupProblem } from './problems.mjs';

const systems = ['linux-x64', 'linux-arm64', 'darwin-x64', 'darwin-arm64'];

/**
 * @param {{platform: string, arch: string, node: string}} host
 * @throws {SetupProblem}
 */
export function checkSystem({ platform, arch, node }) {
  const system = `${platform}-${arch}`;
  if (!systems.includes(system)) {
    throw unsupported(`${system} is not supported; supported are ${systems.join(', ')}`, [
      platform === 'win32' ? 'use WSL 2 with a Linux distribution' : 'use one of these systems',
    ]);
  }
  const oldNode = describeOldNode(node);
  if (oldNode !== undefined) throw unsupported(oldNode, ['run set-up again with that Node.js']);
}

/** @typedef {{where: string, device: number, freeBytes: number, neededBytes: number}} Folder */

/**
 * Checks each disk against what all its folders need together.
 * @param {readonly Folder[]} folders
 * @throws {SetupProblem}
 */
export function checkDisks(folders) {
  for (const { where, device, freeBytes } of folders) {
    const neededBytes = folders.reduce((sum, other) => sum + (other.device === device ? other.neededBytes : 0), 0);
    if (freeBytes < neededBytes) throw diskProblem({ where, freeBytes, neededBytes });
  }
}

/**
 * Returns the free space where set-up writes: its cache, Go's caches, and the engine's folder if it is on this host.
 * @param {import('./estimate.mjs').Space} bytes
 * @param {{go: string, engine: string | undefined}} paths
 * @returns {Promise<Folder[]>}
 */
export function measureDisks(bytes, { go, engine }) {
  const ofEngine = engine !== undefined && existsSync(engine) ? [measure(engine, bytes.engine)] : [];
  return Promise.all([measure(cacheDir(), bytes.cache), measure(go, bytes.go), ...ofEngine]);
}

/**
 * @param {string} path
 * @param {number} neededBytes
 */
async function measure(path, neededBytes) {
  const where = nearestExisting(path);
  const [{ dev }, { bavail, bsize }] = await Promise.all([stat(where), statfs(where)]);
  return { where, device: dev, freeBytes: bavail * bsize, neededBytes };
}

/**
 * @param {string} path
 * @returns {string}
 */
function nearestExisting(path) {
  return existsSync(path) ? path : nearestExisting(dirname(path));
}

/**
 * @param {string} what
 * @param {readonly string[]} next
 */
function unsupported(what, next) {
  return new SetupProblem({ code: exitCodes.unsupportedSystem, what, unchanged: 'nothing was started', next });
}
