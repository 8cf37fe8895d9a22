// @ts-check
/** Installs programs from the Python package index if the site of their official releases does not answer. */
import { mkdir, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { again, exitCodes, SetupProblem } from './problems.mjs';
import { CommandError, runCommand, tryCommand } from './run-command.mjs';

/** @typedef {import('./parts.mjs').PythonPackage} PythonPackage */

const installMs = 15 * 60_000;

/** Commands that may start pip. It uses the index, mirror and proxy configured on this host. */
const callsOfPip = /** @type {const} */ ([['python3', '-m', 'pip'], ['pip3'], ['pip']]);

/** @type {Promise<readonly string[] | undefined> | undefined} */
let found;

/** Returns the command that starts pip, or undefined if there is none. Searches only once per run. */
function findPip() {
  found ??= (async () => {
    for (const call of callsOfPip) {
      const [command, ...args] = call;
      if ((await tryCommand(command, [...args, '--version'])) !== undefined) return call;
    }
    return undefined;
  })();
  return found;
}

/**
 * Installs a package's programs into a folder. pip compares the file with the pinned digests before it unpacks it.
 * @param {{wanted: PythonPackage, programs: readonly string[], into: string, log: string}} task
 * @returns {Promise<boolean>} false if pip is missing, or its index does not provide the package
 * @throws {SetupProblem} if the file does not match the pinned digests
 */
export async function installPythonPackage({ wanted, programs, into, log }) {
  const [command, ...args] = (await findPip()) ?? [];
  if (command === undefined) return false;
  await mkdir(into, { recursive: true });
  const pinned = join(into, 'requirements.txt');
  await writeFile(pinned, renderRequirement(wanted));
  const target = join(into, 'package');
  const flags = ['--no-deps', '--only-binary=:all:', '--no-compile', '--require-hashes'];
  try {
    // Overrides the user's pip settings, such as requiring a virtual environment, because the package goes into a separate folder.
    const env = { PIP_REQUIRE_VIRTUALENV: '0', PIP_USER: '0', PIP_NO_INPUT: '1', PIP_ROOT_USER_ACTION: 'ignore' };
    const options = { env, log, timeoutMs: installMs };
    await runCommand(command, [...args, 'install', ...flags, '--target', target, '--requirement', pinned], options);
    for (const program of programs) await rename(join(target, 'bin', program), join(into, program));
    return true;
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    if (/DO NOT MATCH THE HASHES/i.test(error.message)) throw otherFile(wanted, error);
    return false;
  }
}

/**
 * Returns a line for pip's requirements file. It contains the digests for all platforms, and pip chooses the matching
 * file.
 * @param {PythonPackage} wanted
 */
export function renderRequirement({ name, version, sha256 }) {
  return [`${name}==${version}`, ...Object.values(sha256).map((digest) => `--hash=sha256:${digest}`)].join(' \\\n    ').concat('\n');
}

/**
 * @param {PythonPackage} wanted
 * @param {CommandError} cause
 */
function otherFile({ name, version }, cause) {
  return new SetupProblem({
    code: exitCodes.checksum,
    what: `the Python package ${name} ${version} is not the file that is pinned: ${cause.tail.slice(-3).join(' / ')}`,
    unchanged: 'the download was deleted; nothing was installed',
    next: ['look for a proxy or mirror that changes files (pip config list)', `then run: ${again}`],
    cause,
  });
}
