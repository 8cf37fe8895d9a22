// @ts-check
import { globSync } from 'node:fs';
import { join } from 'node:path';

/**
 * Returns the folder in which workers keep a copy of the store before they migrate it.
 * @param {string} home
 */
export function storeCopies(home) {
  return join(home, 'store-copies');
}

/**
 * Lists the complete copies in that folder.
 * @param {string} home
 */
export function listStoreCopies(home) {
  const folder = storeCopies(home);
  return globSync('version-*', { cwd: folder }).map((name) => join(folder, name));
}
