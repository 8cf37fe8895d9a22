// @ts-check
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { processIdentity } from './process-identity.mjs';

/**
 * Returns the file whose presence records the owner's choice. It is a file of its own, so that lost credentials never open an installation.
 * @param {string} home SLIPWAY_HOME
 * @param {'closed' | 'open'} choice
 */
export function choiceFile(home, choice) {
  return join(home, choice);
}

/**
 * True if the server at `address` is this installation's, and lets everybody in although the owner has not chosen that. The demo starts
 * an open server if it cannot download temporal-server.
 * @param {string} home SLIPWAY_HOME
 * @param {string | undefined} address
 */
export function isOpenUnasked(home, address) {
  const record = join(home, 'run', 'temporal.json');
  if (address === undefined || existsSync(choiceFile(home, 'open')) || !existsSync(record)) return false;
  const { pid, identity, isClosed, address: own } = JSON.parse(readFileSync(record, 'utf8'));
  return isClosed !== true && own === address.replace(/^localhost:/, '127.0.0.1:') && processIdentity(pid) === identity;
}
