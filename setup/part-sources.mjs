// @ts-check
/** Obtains programs that Slipway needs: from the cache, from elsewhere on this host, from their official release, or by building. */
import { chmod, copyFile, mkdir, mkdtemp, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { kubernetesRelease } from '../api/upstream.mjs';
import { versions } from '../api/versions.mjs';
import { cacheDir, partDir } from '../config/tool-paths.mjs';
import { buildFromModules, buildFromSource } from './go-build.mjs';
import { packageProblem, registryProblem } from './problems.mjs';
import { installPythonPackage } from './python-package.mjs';
import { downloadRelease, whyFailed, whyUnavailable } from './releases.mjs';
import { foldersOnPath, isProgram, runCommand, tryCommand } from './run-command.mjs';

/** @typedef {import('./parts.mjs').Part} Part */
/** @typedef {import('./go-toolchain.mjs').Go} Go */
/** @typedef {keyof typeof sourceNames} Source */
/** @typedef {{source: Source, why?: string}} Choice `why` has URL and cause if the part's release cannot be downloaded */

/**
 * @typedef {object} Task
 * @property {Part} part
 * @property {(detail: (text: string) => void) => Promise<Go>} go only called if the part has to be built
 * @property {string} log
 * @property {(text: string) => void} detail
 * @property {(text: string) => void} warn
 */

/** Where a part can come from, with the words for it in set-up's output. */
export const sourceNames = Object.freeze({
  host: 'from this host',
  release: 'from its release',
  package: 'from the Python package index',
  conda: 'from conda-forge',
  build: 'built from its module',
});

const sources = fileURLToPath(new URL('../node-image', import.meta.url));

/**
 * True if all programs of a component, such as etcd, are in the cache.
 * @param {Part} part
 */
export function isPresent(part) {
  return part.programs.every((program) => isProgram(programPath(part, program)));
}

/**
 * @param {Part} part
 * @param {string} program
 */
export function programPath(part, program) {
  return join(partDir({ part: part.name, version: part.version, platform: part.platform }), 'bin', program);
}

/**
 * Returns whether a part in the cache was downloaded or compiled, and whether set-up has changed its source for that.
 * @param {Part} part
 */
export async function originOf(part) {
  const record = join(partDir({ part: part.name, version: part.version, platform: part.platform }), 'source');
  const source = (await readFile(record, 'utf8')).trim();
  if (source !== 'build') return source === 'host' ? 'copied' : 'downloaded';
  return part.build?.changes === undefined ? 'compiled' : 'compiled with changes';
}

/**
 * Returns the path of a program of the part with this name.
 * @param {readonly Part[]} parts
 * @param {string} name
 * @param {string} program
 */
export function findProgram(parts, name, program) {
  const part = parts.find((each) => each.name === name);
  if (part === undefined) throw new TypeError(`no part named ${name}`);
  return programPath(part, program);
}

/**
 * Chooses whether missing programs are copied from this host, downloaded or built. Called before any set-up step runs.
 * @param {Part} part
 * @returns {Promise<Choice>}
 */
export async function chooseSource(part) {
  if ((await findOnHost(part)) !== undefined) return { source: 'host' };
  const [file] = part.released;
  if (file === undefined) return { source: 'build' };
  const why = await whyUnavailable(file, part.platform);
  return why === undefined ? { source: 'release' } : { source: await sourceAfterRelease(part), why };
}

/**
 * A third party's Python package is only for a computer that no site answers. Elsewhere the release is tried again.
 * @param {Part} part
 * @returns {Promise<Source>}
 */
async function sourceAfterRelease({ pythonPackage, condaPackage, platform }) {
  if (pythonPackage === undefined) return condaPackage === undefined ? 'build' : 'conda';
  const ofOtherSite = kubernetesRelease(versions.kubernetes, platform, 'kubectl');
  return (await whyUnavailable(ofOtherSite, platform)) === undefined ? 'release' : 'package';
}

/**
 * Copies, downloads or builds missing programs, and moves their folder into the cache when it is complete.
 * @param {Task & Choice} task
 * @returns {Promise<Source>} the source from which the part finally came
 */
export async function obtainPart(task) {
  const { part } = task;
  const final = partDir({ part: part.name, version: part.version, platform: part.platform });
  const work = await mkdtemp(join(cacheDir(), '.work-'));
  try {
    const { bin, from } = await fetchPart({ ...task, work });
    const complete = join(work, 'complete');
    await mkdir(join(complete, 'bin'), { recursive: true });
    for (const program of part.programs) {
      await rename(join(bin, program), join(complete, 'bin', program));
      await chmod(join(complete, 'bin', program), 0o755);
    }
    await writeFile(join(complete, 'source'), `${from}\n`);
    // Clears the destination folder in the cache. It exists only if a user has deleted some of its programs.
    await rm(final, { recursive: true, force: true });
    await mkdir(dirname(final), { recursive: true });
    await rename(complete, final);
    return from;
  } finally {
    await rm(work, { recursive: true, force: true });
  }
}

/**
 * @param {Task & Choice & {work: string}} task
 * @returns {Promise<{bin: string, from: Source}>}
 */
async function fetchPart({ part, source, why, go, work, log, detail, warn }) {
  // Looks for the program on this host again, because another build that has finished meanwhile may contain it.
  const host = await findOnHost(part);
  if (host !== undefined) {
    for (const program of part.programs) await copyFile(host, join(work, program));
    return { bin: work, from: 'host' };
  }
  if (source === 'release') {
    why = await whyFailed(downloadAll({ part, into: join(work, 'release'), detail }));
    if (why === undefined) return { bin: join(work, 'release'), from: 'release' };
    const next = await sourceAfterRelease(part);
    if (next === 'release') throw registryProblem({ registry: `the site of ${part.name}`, evidence: why });
    warn(`cannot download ${why}; instead: ${sourceNames[next]}`);
  }
  const { pythonPackage: wanted, programs } = part;
  if (wanted !== undefined) {
    const into = join(work, 'package');
    detail('asking the Python package index');
    if (await installPythonPackage({ wanted, programs, into, log })) return { bin: into, from: 'package' };
    throw packageProblem({ ...part, why, log, installer: 'pip' });
  }
  if (part.condaPackage !== undefined) {
    const prefix = join(work, 'conda');
    const args = [
      'create',
      '--yes',
      '--always-copy',
      `--root-prefix=${work}`,
      `--prefix=${prefix}`,
      '--channel=conda-forge',
      part.condaPackage,
    ];
    await runCommand('micromamba', args, { log, timeoutMs: 15 * 60_000 }).catch(() =>
      Promise.reject(packageProblem({ ...part, why, log, installer: 'micromamba' })),
    );
    return { bin: join(prefix, 'bin'), from: 'conda' };
  }
  const toolchain = await go(detail);
  const task = { part, go: toolchain, work: join(work, 'build'), log };
  if (part.source !== undefined) {
    return { bin: await buildFromSource({ ...task, from: join(sources, part.source) }), from: 'build' };
  }
  if (part.build === undefined) throw new TypeError(`${part.name} has neither a release nor a build`);
  return { bin: await buildFromModules({ ...task, build: part.build, sources, detail }), from: 'build' };
}

/**
 * @param {{part: Part, into: string, detail: (text: string) => void}} task
 */
async function downloadAll({ part, into, detail }) {
  for (const file of part.released) await downloadRelease({ file, platform: part.platform, into, detail });
}

/**
 * Looks on PATH and in set-up's cache for an existing copy of a program with exactly the required version. The caller must copy the file,
 * because the original may change.
 * @param {Part} part
 */
async function findOnHost(part) {
  const [program] = part.programs;
  if (part.versionCommand === undefined || program === undefined || part.programs.length > 1) return undefined;
  const { version, platform, alsoIn } = part;
  const beside = alsoIn === undefined ? [] : [join(partDir({ part: alsoIn, version, platform }), 'bin')];
  for (const dir of [...beside, ...foldersOnPath()]) {
    const path = join(dir, program);
    if (!isProgram(path)) continue;
    const said = await tryCommand(path, part.versionCommand);
    if (said !== undefined && namesVersion(said, part.version)) return path;
  }
  return undefined;
}

/**
 * True if a program's output contains this version, with or without the v, but not as a part of a longer one.
 * @param {string} answer
 * @param {string} version
 */
export function namesVersion(answer, version) {
  const bare = version.replace(/^v/, '').replaceAll('.', '\\.');
  return new RegExp(`(?<![\\w.])v?${bare}(?![\\w.+-])`).test(answer);
}
