import { chmodSync } from 'node:fs';
import { join } from 'node:path';
import { runCommand } from '../../setup/run-command.mjs';

/**
 * Installs a package of conda-forge, such as "postgresql=18", into `folder`, and returns the folder of its programs. micromamba keeps the
 * download. `folder` is made readable for all users, because PostgreSQL does not run as root.
 */
export async function installFromConda(folder: string, spec: string): Promise<string> {
  const prefix = join(folder, spec.replace('=', '-'));
  chmodSync(folder, 0o755);
  await runCommand('micromamba', ['create', '--yes', '--prefix', prefix, '--channel', 'conda-forge', spec], { timeoutMs: 30 * 60_000 });
  return join(prefix, 'bin');
}
