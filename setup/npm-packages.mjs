// @ts-check
/** Checks whether node_modules matches package-lock.json, and installs packages if it does not. */
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { isCheckout } from '../config/checkout.mjs';
import { CommandError, runCommand } from './run-command.mjs';
import { registryProblem, stepProblem } from './problems.mjs';

/** @typedef {{packages?: Record<string, {version?: string, integrity?: string, optional?: boolean}>}} Lockfile */

/**
 * True if node_modules matches the lock file. Compares versions and checksums, because `git checkout` changes file times.
 * @param {Lockfile} locked package-lock.json
 * @param {Lockfile} installed node_modules/.package-lock.json, which npm writes
 */
export function isInstalled(locked, installed) {
  return Object.entries(locked.packages ?? {}).every(([path, wanted]) => {
    const found = installed.packages?.[path];
    // package-lock.json also lists optional packages for other systems, which npm does not install.
    if (path === '' || (found === undefined && wanted.optional === true)) return true;
    return found?.version === wanted.version && found?.integrity === wanted.integrity;
  });
}

/**
 * True if all npm dependencies are installed. Always true if Slipway itself was installed as an npm package.
 * @param {string} checkout
 */
export async function packagesPresent(checkout) {
  if (!isCheckout) return true;
  const installed = join(checkout, 'node_modules', '.package-lock.json');
  if (!existsSync(installed)) return false;
  const [locked, found] = await Promise.all(
    [join(checkout, 'package-lock.json'), installed].map(async (path) => JSON.parse(await readFile(path, 'utf8'))),
  );
  return isInstalled(locked, found);
}

/**
 * Installs the locked npm packages with `npm install --no-save`, because `npm ci` fails if the lock file lacks optional packages for other
 * platforms. Skips the dependencies' install scripts, because none is needed and some call a C++ compiler.
 * @param {{checkout: string, log: string}} task
 */
export async function installPackages({ checkout, log }) {
  try {
    await runCommand('npm', ['install', '--no-save', '--no-audit', '--no-fund', '--ignore-scripts'], { cwd: checkout, log });
    await runCommand('npm', ['run', 'prepare'], { cwd: checkout, log });
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    const told = error.tail.filter((line) => /^npm (error|ERR!)/.test(line));
    const evidence = told.slice(0, 4).join(' / ') || error.status;
    if (/E40[0-9]|ENOTFOUND|ECONNREFUSED|ETIMEDOUT|EAI_AGAIN|network/.test(error.message)) {
      throw registryProblem({ registry: 'the npm registry (npm config get registry)', evidence });
    }
    throw stepProblem({ step: 'npm install', evidence, log, cause: error });
  }
}
