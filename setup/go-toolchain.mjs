// @ts-check
/** Provides the go command: this host's if it is new enough, or else Go's official release in set-up's cache. */
import { EventEmitter, once } from 'node:events';
import { mkdir, mkdtemp, rename, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { compareNumbered } from '../api/compare-numbered.mjs';
import { versions } from '../api/versions.mjs';
import { cacheDir, partDir, platformOf } from '../config/tool-paths.mjs';
import { goProblem } from './problems.mjs';
import { downloadRelease, whyFailed } from './releases.mjs';
import { isProgram, runCommand, tryCommand } from './run-command.mjs';

/**
 * Runs the go command in a folder. `env` contains Go's own variables (GOOS, GOARCH, CGO_ENABLED …).
 * @typedef {(args: readonly string[], options: {cwd: string, env: NodeJS.ProcessEnv, log: string,
 *   onLine?: (line: string) => void, timeoutMs?: number, programs?: readonly string[]}) => Promise<string>} Go programs: the
 *   packages that a build with -v names last
 */

/**
 * Go's own site redirects archives to this one, but not their checksums.
 * @param {string} [platform]
 * @returns {import('./parts.mjs').ReleasedFile}
 */
export function goRelease(platform = platformOf()) {
  const url = `https://dl.google.com/go/go${versions.go}.${platform}.tar.gz`;
  return { url, checksumUrl: `${url}.sha256`, programs: { go: 'go' } };
}

const downloadedRoot = () => partDir({ part: 'go', version: versions.go });

/**
 * Returns a Go that is new enough, unless it must be downloaded first; the version of the one on PATH; and the folder of its build cache.
 * @returns {Promise<{go: Go | undefined, found: string | undefined, caches: string}>}
 */
export async function findGo() {
  const found = /go(\d+\.\d+(?:\.\d+)?)/.exec((await tryCommand('go', ['version'])) ?? '')?.[1];
  if (found !== undefined && compareNumbered(found, versions.go) >= 0) {
    const caches = (await tryCommand('go', ['env', 'GOCACHE']))?.trim() || cacheDir();
    return { go: (args, options) => runCommand('go', args, options), found, caches };
  }
  return { go: isProgram(join(downloadedRoot(), 'bin', 'go')) ? downloadedGo : undefined, found, caches: cacheDir() };
}

/**
 * Returns a Go that is new enough, and downloads it if there is none.
 * @param {(text: string) => void} [detail]
 * @returns {Promise<Go>}
 * @throws {import('./problems.mjs').SetupProblem}
 */
export async function provideGo(detail = () => undefined) {
  const { go, found } = await findGo();
  if (go !== undefined) return go;
  await mkdir(cacheDir(), { recursive: true });
  const work = await mkdtemp(join(cacheDir(), '.work-'));
  try {
    const why = await whyFailed(downloadRelease({ file: goRelease(), platform: platformOf(), into: work, detail }));
    if (why !== undefined) throw goProblem({ found, minimum: versions.go, why });
    await rm(downloadedRoot(), { recursive: true, force: true });
    await mkdir(dirname(downloadedRoot()), { recursive: true });
    await rename(join(work, 'go'), downloadedRoot());
    return downloadedGo;
  } finally {
    await rm(work, { recursive: true, force: true });
  }
}

/**
 * Overrides the settings of an older Go. Its caches are writable and inside set-up's, so that `rm -r` removes all of it.
 * @type {Go}
 */
function downloadedGo(args, options) {
  const folder = join(cacheDir(), 'go');
  const caches = { GOPATH: folder, GOMODCACHE: join(folder, 'modules'), GOCACHE: join(folder, 'builds'), GOFLAGS: '-modcacherw' };
  const env = { GOTOOLCHAIN: 'local', ...options.env, ...caches, GOROOT: downloadedRoot() };
  return runCommand(join(downloadedRoot(), 'bin', 'go'), args, { ...options, env });
}

/**
 * Makes Go builds run one at a time, because each uses all cores and reuses what earlier builds compiled. The next build starts as soon as
 * the previous one is linking, which uses only one core.
 * @param {Go} go
 * @returns {Go}
 */
export function buildInTurn(go) {
  /** @type {Promise<unknown>} */
  let before = Promise.resolve();
  return (args, options) => {
    if (args[0] !== 'build') return go(args, options);
    const left = new Set(options.programs);
    const progress = new EventEmitter();
    const onLine = (/** @type {string} */ line) => {
      options.onLine?.(line);
      if (left.delete(line) && left.size === 0) progress.emit('compiled');
    };
    const build = before.then(() => go(args, { ...options, onLine }));
    before = Promise.race([once(progress, 'compiled'), build.catch(() => undefined)]);
    return build;
  };
}
