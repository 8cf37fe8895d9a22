import { accessSync, chmodSync, constants, existsSync, mkdirSync, realpathSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { readVariable } from '../../api/environment.mjs';
import { parseStoreAddress, StoreAddressError, type StoreAddress } from '../../api/store-address.ts';
import { slipwayHome } from '../../config/tool-paths.mjs';
import { messageOf, SetupError, UsageError } from '../errors.ts';

/** Folders in which the local Temporal server and worker keep records, logs and data. */
export type LocalHome = {
  readonly root: string;
  /** Folder with a JSON file for each process that `slipway up` has started. */
  readonly run: string;
  readonly logs: string;
  readonly database: string;
  /** Folder with the certificate of a closed installation's server, and the public keys of its tokens. */
  readonly credentials: string;
  /**
   * Address of the store, which holds everything that must survive the loss of Temporal's database. It comes from SLIPWAY_STORE; default: a
   * folder in `root`. The address is not validated yet, and may contain a password.
   */
  readonly store: string;
};

export function localHome(env: NodeJS.ProcessEnv = process.env): LocalHome {
  const root = slipwayHome(env);
  return {
    root,
    run: join(root, 'run'),
    logs: join(root, 'logs'),
    database: join(root, 'temporal.db'),
    credentials: join(root, 'credentials'),
    store: storeLocation(readVariable('SLIPWAY_STORE', env) ?? join(root, 'store')),
  };
}

const real = (path: string): string => (existsSync(path) ? realpathSync(path) : path);

/** True if SLIPWAY_HOME lies in a folder for temporary files, as that of a test or a trial does. */
export function isTemporary({ root }: LocalHome): boolean {
  return [tmpdir(), '/tmp', '/var/tmp', '/dev/shm'].some((folder) => `${real(root)}/`.startsWith(`${real(folder)}/`));
}

/**
 * Creates the folders of SLIPWAY_HOME. Only the user can read them, because logs and Temporal's database contain data about clusters.
 * Git ignores them, also in a home that is a repository.
 * @throws SetupError if a folder cannot be created or belongs to another user
 */
export function prepareHome(home: LocalHome): void {
  try {
    for (const directory of [home.root, home.run, home.logs]) {
      mkdirSync(directory, { recursive: true, mode: 0o700 });
      chmodSync(directory, 0o700);
    }
    accessSync(home.run, constants.W_OK);
    if (!existsSync(join(home.root, '.gitignore'))) writeFileSync(join(home.root, '.gitignore'), '*\n');
  } catch (cause) {
    throw new SetupError({
      what: `${home.root} cannot be written: ${messageOf(cause)}`,
      unchanged: 'nothing was started or stopped',
      next: ['make it writable, or set SLIPWAY_HOME to another folder'],
      cause,
    });
  }
}

/**
 * Parses the address of a store that the variable or flag `source` names.
 * @throws UsageError
 */
export function requireStoreAddress(text: string, source: string): StoreAddress {
  try {
    return parseStoreAddress(storeLocation(text), source);
  } catch (error) {
    if (!(error instanceof StoreAddressError)) throw error;
    throw new UsageError({ what: error.message, unchanged: 'nothing was started or changed' });
  }
}

/** Returns the address of the store without its password. */
export function shownStore(home: LocalHome): string {
  try {
    return parseStoreAddress(home.store, 'SLIPWAY_STORE').shown;
  } catch (error) {
    if (!(error instanceof StoreAddressError)) throw error;
    return `none: ${error.message}`;
  }
}

/**
 * Makes a relative store path absolute, because the worker has a different working directory. Leaves anything that resembles a URL or
 * starts with "~" unchanged, so that a mistyped address is rejected later instead of creating a folder.
 */
function storeLocation(chosen: string): string {
  return /^(~|[^/]*[:=@]|postgres(ql)?\/\/|$)/.test(chosen) ? chosen : resolve(chosen);
}
