import { globSync } from 'node:fs';
import { join } from 'node:path';
import type { LocalHome } from '../../client/local/home.ts';
import { storeCopies } from '../../config/tool-paths.mjs';

/** Lists the copies that workers have made of the store before they migrated it. */
export function listStoreCopies({ root }: LocalHome): readonly string[] {
  const folder = storeCopies(root);
  return globSync('version-*', { cwd: folder }).map((name) => join(folder, name));
}
