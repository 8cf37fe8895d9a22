import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';

const folders = ['activities', 'api', 'config', 'domain', 'simulator', 'stored', 'workers', 'workflows'];

/**
 * Returns whether the worker's code has changed since `time` (epoch milliseconds), for example through `git pull` or an npm install.
 * Compares ctime instead of mtime, because files from npm packages keep an old mtime.
 */
export function hasCodeChangedSince(root: string, time: number): boolean {
  return folders.some((folder) =>
    readdirSync(join(root, folder), { recursive: true, withFileTypes: true }).some(
      (entry) => entry.isFile() && statSync(join(entry.parentPath, entry.name)).ctimeMs > time,
    ),
  );
}
