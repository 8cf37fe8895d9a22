// @ts-check
/** Paths of what set-up builds and of Slipway's own state. These functions do not access the disk. */
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { readVariable } from '../api/environment.mjs';
import { releaseOf, versions } from '../api/versions.mjs';

/**
 * Returns the folder for finished builds, which all checkouts of a user share: `SLIPWAY_CACHE`, or ~/.cache/slipway.
 * @param {NodeJS.ProcessEnv} [env]
 */
export function cacheDir(env = process.env) {
  const chosen = readVariable('SLIPWAY_CACHE', env);
  return chosen ? resolve(chosen) : join(homedir(), '.cache', 'slipway');
}

/**
 * Returns the folder for the state of what runs on this host, such as logs, process IDs and Temporal's database:
 * `SLIPWAY_HOME`, or ~/.slipway.
 * @param {NodeJS.ProcessEnv} [env]
 */
export function slipwayHome(env = process.env) {
  const chosen = readVariable('SLIPWAY_HOME', env);
  return chosen ? resolve(chosen) : join(homedir(), '.slipway');
}

/**
 * Returns the file with which the owner's commands, workers and Temporal's CLI connect to a closed installation.
 * @param {NodeJS.ProcessEnv} [env]
 */
export function ownerProfilePath(env = process.env) {
  return join(slipwayHome(env), 'temporal.toml');
}

/** Size in bytes above which a log in `SLIPWAY_HOME/logs` is rotated. */
export const LOG_KEPT_BYTES = 20 * 1024 * 1024;

/**
 * Returns operating system and processor with Go's names, such as `linux-amd64`.
 * @param {string} [os] as in process.platform
 * @param {string} [arch] as in process.arch
 */
export function platformOf(os = process.platform, arch = process.arch) {
  return `${os}-${arch === 'x64' ? 'amd64' : arch}`;
}

/**
 * Returns the cache folder of downloaded or built programs: `<cache>/<part>/<version>/<platform>`.
 * @param {{part: string, version: string, platform?: string, env?: NodeJS.ProcessEnv}} wanted
 */
export function partDir({ part, version, platform = platformOf(), env = process.env }) {
  return join(cacheDir(env), part, version, platform);
}

/**
 * Returns the folder of the software files for hosts.
 * @param {NodeJS.ProcessEnv} [env]
 */
export function softwareDir(env = process.env) {
  return join(cacheDir(env), 'software');
}

/** The programs that the CLI and the worker run on this host. */
export const hostTools = /** @type {const} */ (['kubectl', 'temporal', 'helm', 'etcd', 'etcdctl', 'etcdutl']);

/** @typedef {typeof hostTools[number] | 'kubeadm' | 'kube-apiserver' | 'temporal-server' | 'ui-server'} ToolName */

/**
 * Returns the absolute path at which set-up installs a tool for this host. Does not check that the file exists.
 * kubeadm is for tests, and only installed on Linux.
 * @param {ToolName} name
 * @param {{kubernetesVersion?: string, env?: NodeJS.ProcessEnv}} [options]
 */
export function toolPath(name, { kubernetesVersion = versions.kubernetes, env = process.env } = {}) {
  const at = toolPart(name, kubernetesVersion);
  return join(partDir({ ...at, env }), 'bin', name);
}

/**
 * @param {ToolName} name
 * @param {string} kubernetesVersion
 * @returns {{part: string, version: string}}
 */
function toolPart(name, kubernetesVersion) {
  if (name === 'temporal' || name === 'helm') return { part: name, version: versions[name] };
  if (name === 'temporal-server') return { part: name, version: versions.temporalServer };
  if (name === 'ui-server') return { part: name, version: versions.temporalUi };
  if (name === 'kubectl') return { part: 'kubectl', version: kubernetesVersion };
  if (name === 'kubeadm' || name === 'kube-apiserver') return { part: 'kubernetes', version: kubernetesVersion };
  return { part: 'etcd', version: releaseOf(kubernetesVersion).etcd };
}
