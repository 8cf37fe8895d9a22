import { mkdir, readdir, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { cacheDir, softwareDir } from '../../../config/tool-paths.mjs';
import type { Installation } from './installation.ts';

/** Gives an installation that is not up yet a cache with the usual programs, and with the software files in `folder` or none. */
export async function useOwnSoftware({ home, env }: Pick<Installation, 'home' | 'env'>, folder?: string): Promise<void> {
  const cache = join(home.root, 'cache');
  await mkdir(cache);
  const shared = (await readdir(cacheDir())).filter((name) => !['software', 'setup.lock'].includes(name) && !name.startsWith('.'));
  await Promise.all(shared.map((name) => symlink(join(cacheDir(), name), join(cache, name))));
  env['SLIPWAY_CACHE'] = cache;
  if (folder !== undefined) await symlink(folder, softwareDir(env));
}
