// @ts-check
import { mkdirSync, readFileSync, realpathSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';

/**
 * Bundles of a checkout's modules, which hold for as long as all of them are as they were when it was made. Each has a file
 * below the checkout's root that says so: `npm ci` writes those of commands and worker, a worker that of the workflows.
 */
export const commandsBundle = 'node_modules/.cache/slipway-commands/bundle.json';
export const workerBundle = 'node_modules/.cache/slipway-worker/bundle.json';
export const workflowsBundle = 'node_modules/.cache/slipway-workflows.json';

/** @typedef {{readonly mtimeMs: number, readonly hash: string}} SourceState */
/** @typedef {{readonly sources: Readonly<Record<string, SourceState>>, readonly code?: string}} Bundle `code`: where it is in that very file */

/**
 * @param {string} root
 * @param {string} file
 * @returns {Bundle | undefined} nothing where there is none, or a module has another content by now
 */
export function readBundle(root, file) {
  const path = join(root, file);
  try {
    // Packages that are a link to another checkout's would run the code of that one.
    if (realpathSync(path) !== join(realpathSync(root), file)) return undefined;
    /** @type {Bundle} */
    const bundle = JSON.parse(readFileSync(path, 'utf8'));
    return Object.entries(bundle.sources).some(([source, state]) => hasChanged(join(root, source), state)) ? undefined : bundle;
  } catch {
    // It is not there, or a module is gone.
    return undefined;
  }
}

/**
 * Whoever reads it has all of it or nothing.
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
 * Git and copying give files another time: only then are they read.
 * @param {string} path
 * @param {SourceState} state
 */
function hasChanged(path, { mtimeMs, hash }) {
  return statSync(path).mtimeMs !== mtimeMs && hashOf(path) !== hash;
}

/** @param {string} path */
function hashOf(path) {
  // Seldom needed, and all of it is loaded at once.
  const { createHash } = process.getBuiltinModule('node:crypto');
  return createHash('sha256').update(readFileSync(path)).digest('base64');
}
