// @ts-check
/** Runs the go command of this host, or one in a container. */
import { EventEmitter, once } from 'node:events';
import { containerName } from './docker-cli.mjs';
import { runCommand, tryCommand } from './run-command.mjs';

/**
 * Runs the go command in a folder. `env` contains Go's own variables (GOOS, GOARCH, CGO_ENABLED …).
 * @typedef {(args: readonly string[], options: {cwd: string, env: NodeJS.ProcessEnv, log: string,
 *   onLine?: (line: string) => void, timeoutMs?: number, programs?: readonly string[]}) => Promise<string>} Go programs: the
 *   packages that a build with -v names last
 */

/**
 * Returns this host's Go toolchain if it is new enough, and its version.
 * @param {string} minimum such as 1.25.0
 * @returns {Promise<{go: Go | undefined, found: string | undefined}>}
 */
export async function findGo(minimum) {
  const found = /go(\d+\.\d+(?:\.\d+)?)/.exec((await tryCommand('go', ['version'])) ?? '')?.[1];
  if (found === undefined || compareGoVersions(found, minimum) < 0) return { go: undefined, found };
  return { go: (args, options) => runCommand('go', args, options), found };
}

/** Shell command that runs go in a container and then chowns the output to the host's user, who could not move or delete it otherwise. */
const goAndGiveBack = 'go "$@"; status=$?; chown -R --reference=/work /work; exit $status';

/**
 * Returns a Go toolchain in a container, for hosts with Docker but without Go. Its caches are Docker volumes.
 * @param {string} image
 * @returns {Go}
 */
export function containerGo(image) {
  return (args, { cwd, env, ...rest }) => {
    const variables = Object.entries(env).flatMap(([name, value]) => ['--env', `${name}=${(value ?? '').replaceAll(cwd, '/work')}`]);
    const mounts = [`${cwd}:/work`, 'slipway-go:/go', 'slipway-go-build:/root/.cache'];
    const volumes = mounts.flatMap((mount) => ['--volume', mount]);
    const options = ['--rm', '--name', containerName('go'), '--workdir', '/work', ...volumes, ...variables];
    return runCommand('docker', ['run', ...options, image, 'sh', '-c', goAndGiveBack, 'go', ...args], rest);
  };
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

/**
 * @param {string} left
 * @param {string} right
 */
export function compareGoVersions(left, right) {
  const [a, b] = [left, right].map((version) => version.split('.').map(Number));
  for (let index = 0; index < 3; index += 1) {
    const difference = (a?.[index] ?? 0) - (b?.[index] ?? 0);
    if (difference !== 0) return difference;
  }
  return 0;
}
