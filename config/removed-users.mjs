import { appendFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/**
 * `slipway user remove` notes each removal in SLIPWAY_HOME, where the worker reads it. The user's kubeconfigs are therefore revoked even if
 * nothing runs at that moment, or an older store or backup brings them back.
 * @typedef {{ readonly user: string, readonly at: number, readonly actor: string }} UserRemoval
 */

/** @param {string} home */
const pathIn = (home) => join(home, 'removed-users.jsonl');

/** @param {string} home @param {UserRemoval} removal */
export function noteRemovedUser(home, removal) {
  // The line break comes first, so that an interrupted write spoils only its own line.
  appendFileSync(pathIn(home), `\n${JSON.stringify(removal)}`, { mode: 0o600, flush: true });
}

/** @param {string} home @returns {readonly UserRemoval[]} */
export function readRemovedUsers(home) {
  try {
    const lines = readFileSync(pathIn(home), 'utf8').split('\n');
    return lines.filter((line) => line.endsWith('}')).map((line) => JSON.parse(line));
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return [];
    throw error;
  }
}
