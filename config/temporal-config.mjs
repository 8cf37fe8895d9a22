// @ts-check
import { existsSync, readFileSync, statSync } from 'node:fs';
import { isAbsolute } from 'node:path';
import { loadClientConnectConfig } from '@temporalio/envconfig';
import { decodeText } from '../api/decode-text.mjs';
import { readVariable } from '../api/environment.mjs';
import { ownerProfilePath } from './tool-paths.mjs';

/** Largest file with a token or keys, in bytes. */
const largestFile = 64 * 1024;

/**
 * Reads how to connect to Temporal: its own configuration, the token of SLIPWAY_TEMPORAL_TOKEN_FILE, and for the closed server of this
 * installation the owner's credentials. Each call reads the files again.
 * @param {string} [address] the server, if Temporal's configuration names none
 * @returns {ReturnType<typeof loadClientConnectConfig>}
 */
export function loadTemporalConfig(address) {
  const config = withTokenFile(loadProfile());
  const { address: named, ...given } = config.connectionOptions;
  const own = readOwnerProfile();
  if (own === undefined) return config;
  // The owner may select this profile for Temporal's CLI. `slipway up` must then still start the server.
  const isOwn = given.apiKey === own.apiKey && !process.env['TEMPORAL_ADDRESS'];
  if (isOwn && address === undefined) return { ...config, connectionOptions: given };
  const isOwnServer = (named ?? address)?.replace(/^localhost:/, '127.0.0.1:') === own.address;
  if (!isOwnServer || (named !== undefined && given.apiKey !== undefined)) return config;
  return { ...config, connectionOptions: { ...given, ...own } };
}

/**
 * Returns address, token and certificate of this installation's server; undefined unless that is closed and this user can read them.
 * @param {NodeJS.ProcessEnv} [env]
 */
export function readOwnerProfile(env = process.env) {
  const path = ownerProfilePath(env);
  if (!existsSync(path)) return undefined;
  return loadClientConnectConfig({ configSource: { path }, profile: 'default', disableEnv: true }).connectionOptions;
}

/** @param {ReturnType<typeof loadClientConnectConfig>} config */
function withTokenFile(config) {
  if (config.connectionOptions.address?.includes('@')) {
    throw new Error('the address must not hold a login: write HOST:PORT, and set TEMPORAL_API_KEY');
  }
  const apiKey = readVariableFile('SLIPWAY_TEMPORAL_TOKEN_FILE');
  if (apiKey === undefined) return config;
  if (!/^[!-~]+$/.test(apiKey)) throw new Error('SLIPWAY_TEMPORAL_TOKEN_FILE must hold one token and nothing else');
  return { ...config, connectionOptions: { ...config.connectionOptions, apiKey } };
}

/**
 * Returns the trimmed text of the file that a variable names; undefined if the variable is not set. Errors do not quote
 * the variable, because a user may have put the secret itself there.
 * @param {'SLIPWAY_TEMPORAL_TOKEN_FILE' | 'SLIPWAY_PAYLOAD_KEYS_FILE'} variable
 * @param {NodeJS.ProcessEnv} [env]
 */
export function readVariableFile(variable, env = process.env) {
  const path = readVariable(variable, env);
  if (path === undefined) return undefined;
  // Requires an absolute path, because the worker that `slipway up` starts has another working directory than the CLI.
  if (!isAbsolute(path)) throw new Error(`${variable} must be the absolute path of a file`);
  let reason = 'it is no file of at most 64 KiB';
  try {
    const file = statSync(path);
    if (file.isFile() && file.size <= largestFile) return decodeText(readFileSync(path)).trim();
  } catch (error) {
    reason = error instanceof Error && 'code' in error ? String(error.code) : 'an unknown error';
  }
  throw new Error(`the file that ${variable} names cannot be read: ${reason}`);
}

/**
 * Loads Temporal's client settings from the environment and its configuration file. A file without profiles is treated as missing, because
 * Temporal's library would fail on it.
 * @returns {ReturnType<typeof loadClientConnectConfig>}
 */
function loadProfile() {
  const profile = process.env['TEMPORAL_PROFILE'];
  const file = process.env['TEMPORAL_CONFIG_FILE'];
  try {
    return loadClientConnectConfig(file && existsSync(file) ? { configSource: { data: decodeText(readFileSync(file)) } } : {});
  } catch (error) {
    if (error instanceof Error && 'codeblock' in error && 'line' in error) {
      // oxlint-disable-next-line preserve-caught-error -- the parser's error quotes lines of the file, which may hold an API key
      throw new Error(`${error.message.split('\n')[0]} (line ${String(error.line)})`);
    }
    if (!(error instanceof TypeError && error.message.endsWith(`(reading '${profile ?? 'default'}')`))) throw error;
    if (profile) throw new Error(`Profile '${profile}' not found in config data`, { cause: error });
    return loadClientConnectConfig({ disableFile: true });
  }
}
