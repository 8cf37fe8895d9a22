// @ts-check
/** Finds the browser with which Slipway's tests check the Web UI. Installs one only if this user is allowed to. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { exitCodes, SetupProblem } from './problems.mjs';
import { foldersOnPath, isProgram } from './run-command.mjs';

/** Names of suitable browsers, which all accept the same flags. The first one found is used. */
const names = ['chromium', 'chromium-browser', 'google-chrome', 'google-chrome-stable'];
const macPrograms = ['Google Chrome', 'Chromium'].map((name) => `/Applications/${name}.app/Contents/MacOS/${name}`);

/**
 * Returns the absolute path of Chromium or Chrome: the one in `SLIPWAY_TEST_BROWSER`, or the first on PATH.
 * @param {NodeJS.ProcessEnv} [env]
 * @param {string} [os] as in process.platform
 * @returns {string | undefined}
 */
export function findBrowser(env = process.env, os = process.platform) {
  const named = env['SLIPWAY_TEST_BROWSER'];
  if (named) return isProgram(named) ? named : undefined;
  const onPath = names.flatMap((name) => foldersOnPath(env).map((folder) => join(folder, name)));
  return [...onPath, ...(os === 'darwin' ? macPrograms : [])].find(isProgram);
}

/**
 * @typedef {object} BrowserFacts
 * @property {boolean} root
 * @property {boolean} debian true only for Debian, because Ubuntu's package `chromium` needs snapd
 * @property {string | undefined} named value of SLIPWAY_TEST_BROWSER
 */

/**
 * Checks whether a missing browser can be installed.
 * @param {BrowserFacts} facts
 * @throws {SetupProblem} if the user has to do something first
 */
export function requireInstallable({ root, debian, named }) {
  if (named) throw browserProblem(`SLIPWAY_TEST_BROWSER names ${named}, which is no program`, 'correct it, or unset it');
  if (!debian) throw browserProblem('there is none on PATH', 'install Chromium or Google Chrome');
  if (!root) throw browserProblem('there is none on PATH, and only root may install one', 'sudo apt-get install chromium');
}

/** @returns {BrowserFacts} */
export function browserFacts() {
  const release = '/etc/os-release';
  return {
    root: process.getuid?.() === 0,
    debian: existsSync(release) && /^ID=debian$/m.test(readFileSync(release, 'utf8')),
    named: process.env['SLIPWAY_TEST_BROWSER'],
  };
}

/**
 * @param {string} found
 * @param {string} remedy
 */
function browserProblem(found, remedy) {
  return new SetupProblem({
    code: exitCodes.browser,
    what: `the tests need Chromium or Google Chrome to look at the Web UI: ${found}`,
    unchanged: 'nothing was installed or started',
    next: [`${remedy}, or`, 'name one that is elsewhere: SLIPWAY_TEST_BROWSER=/path/to/chromium', 'then run: npm test'],
  });
}
