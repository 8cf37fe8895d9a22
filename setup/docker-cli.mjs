// @ts-check
/** Wraps the docker command, which itself uses DOCKER_HOST and the user's context. */
import { createHash } from 'node:crypto';
import { cacheDir } from '../config/tool-paths.mjs';
import { CommandError, runCommand, tryCommand } from './run-command.mjs';
import { relative } from 'node:path';

/** Label with a digest of everything from which an image was built. */
export const contentLabel = 'slipway.dev/content';

/**
 * Returns the name prefix of set-up's containers, by which a later run finds leftovers. A label would not work, because images inherit
 * their container's labels and pass them on to every Machine.
 */
function containerPrefix() {
  return `slipway-set-up-${createHash('sha256').update(cacheDir()).digest('hex').slice(0, 8)}-`;
}

let named = 0;

/** @param {string} purpose */
export function containerName(purpose) {
  named += 1;
  return `${containerPrefix()}${purpose}-${process.pid}-${named}`;
}

/**
 * @param {readonly string[]} args
 * @param {import('./run-command.mjs').CommandOptions} [options]
 */
export function docker(args, options) {
  // Images must have the engine's architecture, because they get programs of that one.
  return runCommand('docker', args, { ...options, env: { ...options?.env, DOCKER_DEFAULT_PLATFORM: '' }, tidiesUp: args[0] === 'rm' });
}

/**
 * @typedef {{state: 'ready', version: string, os: string, arch: string, root: string, kernel: string, info: import('../api/engine-needs.mjs').EngineInfo}
 *   | {state: 'no-client'} | {state: 'no-rights' | 'unreachable', evidence: string}} EngineState
 */

/**
 * @returns {Promise<EngineState>}
 */
export async function engineState() {
  const fields = [
    'ServerVersion',
    'OSType',
    'Architecture',
    'DockerRootDir',
    'ServerErrors',
    'MemTotal',
    'MemoryLimit',
    'SecurityOptions',
    'KernelVersion',
  ];
  // Docker 20.10's client fails on the engine's fields if it has no answer, and would not say why.
  const format = `{{if .ServerErrors}}||||{{.ServerErrors}}{{else}}${fields.map((name) => `{{.${name}}}`).join('|')}{{end}}`;
  try {
    const answer = await docker(['info', '--format', format], { timeoutMs: 20_000 });
    const [version = '', os = '', arch = '', root = '', errors = '', memory, hasLimit, security = '', kernel = ''] = answer
      .trim()
      .split('|');
    if (version === '') return refusal(errors);
    const info = { MemTotal: Number(memory), MemoryLimit: hasLimit !== 'false', SecurityOptions: security.slice(1, -1).split(' ') };
    return { state: 'ready', version, os, arch: goArch(arch), root, kernel, info };
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    if (error.cause !== undefined) return { state: 'no-client' };
    // Newer clients print the empty fields before they fail.
    return refusal(error.tail.filter((line) => !line.startsWith('|')).join(' '));
  }
}

/**
 * @param {string} evidence
 * @returns {EngineState}
 */
function refusal(evidence) {
  return { state: /permission denied/i.test(evidence) ? 'no-rights' : 'unreachable', evidence };
}

/** @param {string} arch as uname says it */
function goArch(arch) {
  return { x86_64: 'amd64', aarch64: 'arm64' }[arch] ?? arch;
}

/**
 * Returns the content label of a local image, or undefined if the image does not exist.
 * @param {string} reference
 */
export async function imageContent(reference) {
  const format = `{{index .Config.Labels "${contentLabel}"}}`;
  return (await tryCommand('docker', ['image', 'inspect', '--format', format, reference]))?.trim();
}

/**
 * Pulls an image unless the engine has it for its own architecture.
 * @param {string} image
 * @param {import('./run-command.mjs').CommandOptions} options
 * @returns {Promise<string | undefined>} the cause if it cannot be pulled
 */
export async function whyNotPulled(image, options) {
  const [engine, local] = await Promise.all([
    engineState(),
    tryCommand('docker', ['image', 'inspect', '--format={{.Architecture}}', image]),
  ]);
  if (engine.state === 'ready' && local?.trim() === engine.arch) return undefined;
  try {
    await docker(['pull', '--quiet', image], { timeoutMs: 5 * 60_000, ...options });
    return undefined;
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    return error.cause === undefined ? (error.tail.at(-1) ?? error.status) : 'the docker command is not installed';
  }
}

/** Removes containers that interrupted set-ups left behind. Must only run while holding the lock, and while no step runs. */
export async function removeLeftContainers() {
  const left = await docker(['ps', '--all', '--quiet', '--filter', `name=^/${containerPrefix()}`]);
  const ids = left.split('\n').filter((id) => id !== '');
  if (ids.length > 0) await docker(['rm', '--force', '--volumes', ...ids]);
}

/** Removes images that newer builds have replaced, unless a container uses them. */
export async function removeReplacedImages() {
  const old = await docker(['images', '--quiet', '--filter', 'dangling=true', '--filter', `label=${contentLabel}`]);
  for (const id of new Set(old.split('\n').filter((line) => line !== ''))) {
    // Docker refuses to remove an image while a Machine uses it. A later set-up removes it then.
    await tryCommand('docker', ['image', 'rm', id]);
  }
}

/**
 * Returns true if the engine is Ubuntu's snap, which reads only the home's folders that are not hidden.
 * @param {string} root the engine's data folder
 * @param {{cache: string, home: string}} folders
 */
export function isHiddenFromSnap(root, { cache, home }) {
  return root.startsWith('/var/snap/') && relative(home, cache).startsWith('.');
}
