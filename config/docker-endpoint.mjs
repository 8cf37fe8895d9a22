// @ts-check
/**
 * Finds the user's Docker engine by the same rules as the docker command, so that Slipway's worker uses the engine in which set-up built
 * the images.
 */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';

/**
 * @typedef {object} DockerEndpoint
 * @property {string} context name of the Docker context; "default" if DOCKER_HOST or nothing is set
 * @property {string | undefined} host as DOCKER_HOST has it, such as unix:///run/user/1000/docker.sock; undefined for Docker's default address
 * @property {string | undefined} certificates folder of ca.pem, cert.pem and key.pem
 */

/**
 * Returns the chosen engine: from DOCKER_HOST, else DOCKER_CONTEXT, else the context chosen with `docker context use`.
 * @param {NodeJS.ProcessEnv} [env]
 * @returns {DockerEndpoint}
 * @throws {Error} if the chosen context does not exist
 */
export function dockerEndpoint(env = process.env) {
  const chosen = env['DOCKER_HOST'];
  if (chosen) return { context: 'default', host: chosen, certificates: env['DOCKER_CERT_PATH'] || undefined };
  const folder = env['DOCKER_CONFIG'] || join(homedir(), '.docker');
  const context = env['DOCKER_CONTEXT'] || currentContext(folder);
  if (context === 'default') return { context, host: undefined, certificates: undefined };
  const id = createHash('sha256').update(context).digest('hex');
  const host = readJson(join(folder, 'contexts', 'meta', id, 'meta.json'))?.Endpoints?.docker?.Host;
  if (typeof host !== 'string' || host === '') {
    throw new Error(
      `Docker's context "${context}" does not exist (${env['DOCKER_CONTEXT'] ? 'DOCKER_CONTEXT' : join(folder, 'config.json')} names it). Choose another: docker context use default`,
    );
  }
  const certificates = join(folder, 'contexts', 'tls', id, 'docker');
  return { context, host, certificates: existsSync(certificates) ? certificates : undefined };
}

/** @param {DockerEndpoint} endpoint */
export function describeEndpoint({ context, host }) {
  return `${host ?? 'unix:///var/run/docker.sock'}${context === 'default' ? '' : ` (context ${context})`}`;
}

/** @param {string} folder */
function currentContext(folder) {
  const name = readJson(join(folder, 'config.json'))?.currentContext;
  return typeof name === 'string' && name !== '' ? name : 'default';
}

/**
 * @param {string} path
 * @returns {any} undefined if the file is missing or contains no JSON
 */
function readJson(path) {
  try {
    return JSON.parse(readFileSync(path, 'utf8'));
  } catch {
    return undefined;
  }
}
