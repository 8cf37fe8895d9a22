// @ts-check
/** Finds PostgreSQL's server, which Slipway's tests start for the store. Installs it only if this user is allowed to. */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { compareNumbered } from '../api/compare-numbered.mjs';
import { exitCodes, SetupProblem } from './problems.mjs';
import { foldersOnPath, isProgram } from './run-command.mjs';

/** Folders with one installation for each major version. Debian and Homebrew keep the server's programs off PATH. */
const installations = ['/usr/lib/postgresql', '/opt/homebrew/opt', '/usr/local/opt'];

/**
 * Returns the folder that has `initdb` and `postgres`: the first on PATH, else that of the newest installed version.
 * @param {NodeJS.ProcessEnv} [env]
 * @param {readonly string[]} [parents]
 * @returns {string | undefined}
 */
export function findPostgresql(env = process.env, parents = installations) {
  const installed = parents.filter(existsSync).flatMap((parent) =>
    readdirSync(parent)
      .filter((name) => /^(postgresql@)?\d+$/.test(name))
      .toSorted((a, b) => compareNumbered(b, a))
      .map((name) => join(parent, name, 'bin')),
  );
  return [...foldersOnPath(env), ...installed].find((folder) => ['initdb', 'postgres'].every((name) => isProgram(join(folder, name))));
}

/** @typedef {{root: boolean, apt: boolean}} PostgresqlFacts */

/** @returns {PostgresqlFacts} */
export function postgresqlFacts() {
  return { root: process.getuid?.() === 0, apt: isProgram('/usr/bin/apt-get') };
}

/**
 * Checks whether a missing PostgreSQL can be installed.
 * @param {PostgresqlFacts} facts
 * @throws {SetupProblem} if the user has to install it
 */
export function requirePostgresqlInstallable({ root, apt }) {
  if (root && apt) return;
  throw new SetupProblem({
    code: exitCodes.postgresql,
    what: `the tests of the store need PostgreSQL's server, and it is not installed${apt ? '; only root may install it' : ''}`,
    unchanged: 'nothing was installed or started',
    next: [
      apt ? 'sudo apt-get install postgresql' : 'install PostgreSQL (on macOS: brew install postgresql@17), and put its initdb on PATH',
      'then run: npm test',
    ],
  });
}
