import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { messageOf, SetupError } from '../errors.ts';
import { isTemporary, type LocalHome } from '../local/home.ts';

/** Returns the folder in which the owner gets the backup key. It outlasts SLIPWAY_HOME, unless the installation is a temporary one. */
export function keyFolder(home: LocalHome): string {
  return join(isTemporary(home) ? home.root : homedir(), 'slipway-backup-keys');
}

/**
 * Creates the folder, and returns the path of a new file in it. Git ignores the folder, also in a home that is a repository.
 * @throws SetupError
 */
export function prepareKeyFile(home: LocalHome): string {
  const folder = keyFolder(home);
  try {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    writeFileSync(join(folder, '.gitignore'), '*\n');
  } catch (cause) {
    const next = ['slipway backup key export -f FILE', 'then run the command again'];
    throw new SetupError({ what: `the backup key cannot be handed over: ${messageOf(cause)}`, where: folder, next, cause });
  }
  return join(folder, `${new Date().toISOString().replaceAll(':', '')}.json`);
}

/** Lists the keys that were handed over and still lie on this computer. */
export function listWaitingKeyFiles(home: LocalHome): readonly string[] {
  const folder = keyFolder(home);
  const names = existsSync(folder) ? readdirSync(folder) : [];
  return names.filter((name) => name.endsWith('.json')).map((name) => join(folder, name));
}
