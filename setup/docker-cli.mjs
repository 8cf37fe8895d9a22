// @ts-check
/** Wraps the docker command, which itself uses DOCKER_HOST and the user's context. */
import { createHash } from 'node:crypto';
import { cacheDir } from '../config/tool-paths.mjs';
import { CommandError, runCommand, tryCommand } from './run-command.mjs';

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
  return runCommand('docker', args, { ...options, tidiesUp: args[0] === 'rm' });
}

/**
 * @typedef {{state: 'ready', version: string, os: string, arch: string, root: string}
 *   | {state: 'no-client'} | {state: 'no-rights' | 'unreachable', evidence: string}} EngineState
 */

/**
 * @returns {Promise<EngineState>}
 */
export async function engineState() {
  const format = '{{.ServerVersion}}|{{.OSType}}|{{.Architecture}}|{{.DockerRootDir}}|{{json .ServerErrors}}';
  try {
    const [version = '', os = '', arch = '', root = '', errors = ''] = (await docker(['info', '--format', format], { timeoutMs: 20_000 }))
      .trim()
      .split('|');
    if (version !== '') return { state: 'ready', version, os, arch: goArch(arch), root };
    return refusal(errors);
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    if (error.cause !== undefined) return { state: 'no-client' };
    return refusal(error.tail.join(' '));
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
 * Pulls an image unless the engine has it. Returns false if it cannot be pulled.
 * @param {string} image
 * @param {import('./run-command.mjs').CommandOptions} options
 */
export async function findOrPull(image, options) {
  const found =
    (await tryCommand('docker', ['image', 'inspect', image])) ?? (await tryCommand('docker', ['pull', '--quiet', image], options));
  return found !== undefined;
}

/** @type {Promise<void> | undefined} */
let removed;

/** Removes containers that interrupted set-ups left behind. Runs only once, before this set-up creates its own. */
export function removeLeftContainers() {
  removed ??= removeContainers();
  return removed;
}

async function removeContainers() {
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
