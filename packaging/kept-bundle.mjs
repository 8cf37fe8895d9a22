// @ts-check
import { mkdirSync, readFileSync, realpathSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';

/**
 * Paths of the files that list each bundle's sources. A bundle is used only while its sources are unchanged. `npm ci` writes these files
 * for the CLI and the worker; the worker writes the file for the workflows.
 */
export const commandsBundle = 'node_modules/.cache/slipway-commands/bundle.json';
export const workerBundle = 'node_modules/.cache/slipway-worker/bundle.json';
export const workflowsBundle = 'node_modules/.cache/slipway-workflows.json';

/** @typedef {{readonly mtimeMs: number, readonly hash: string}} SourceState */
/** @typedef {{readonly sources: Readonly<Record<string, SourceState>>, readonly code?: string}} Bundle `code`: where it is in that very file */

/**
 * @param {string} root
 * @param {string} file
 * @returns {Bundle | undefined} undefined if there is no bundle, or one of its source modules has changed
 */
export function readBundle(root, file) {
  const path = join(root, file);
  try {
    // Ignores the bundle if node_modules is a link to another checkout, because it then contains that checkout's code.
    if (realpathSync(path) !== join(realpathSync(root), file)) return undefined;
    /** @type {Bundle} */
    const bundle = JSON.parse(readFileSync(path, 'utf8'));
    return Object.entries(bundle.sources).some(([source, state]) => hasChanged(join(root, source), state)) ? undefined : bundle;
  } catch {
    // The bundle's record of its sources, or one of these source files, does not exist.
    return undefined;
  }
}

/**
 * Records a bundle and fingerprints of its source files. The write is atomic, so that no other process reads a partial record.
 * @param {string} root
 * @param {string} file
 * @param {{readonly modules: readonly string[], readonly code?: string}} made `modules`: their paths
 */
export function writeBundle(root, file, { modules, ...content }) {
  const path = join(root, file);
  /** @type {Bundle} */
  const bundle = {
    sources: Object.fromEntries(
      modules.map((module) => [relative(root, module), { mtimeMs: statSync(module).mtimeMs, hash: hashOf(module) }]),
    ),
    ...content,
  };
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(`${path}.${process.pid}`, JSON.stringify(bundle));
  renameSync(`${path}.${process.pid}`, path);
}

/**
 * Compares a file's content only if its modification time differs, as it does after a checkout or a copy.
 * @param {string} path
 * @param {SourceState} state
 */
function hasChanged(path, { mtimeMs, hash }) {
  return statSync(path).mtimeMs !== mtimeMs && hashOf(path) !== hash;
}

/** @param {string} path */
function hashOf(path) {
  // node:crypto is loaded only here, because most starts need no hash and the module is large.
  const { createHash } = process.getBuiltinModule('node:crypto');
  return createHash('sha256').update(readFileSync(path)).digest('base64');
}
