import { chmodSync } from 'node:fs';
import { join } from 'node:path';
import { runCommand } from '../setup/run-command.mjs';

/** Installs packages of conda-forge, such as "postgresql=18", at `prefix`. micromamba keeps the downloads. */
export async function createCondaEnvironment(prefix: string, ...specs: string[]): Promise<void> {
  await runCommand('micromamba', ['create', '--yes', '--prefix', prefix, '--channel', 'conda-forge', ...specs], { timeoutMs: 30 * 60_000 });
}

/**
 * Installs a package into a test's `folder`, and returns the folder of its programs. `folder` is made readable for all users, because
 * PostgreSQL does not run as root.
 */
export async function installFromConda(folder: string, spec: string): Promise<string> {
  const prefix = join(folder, spec.replace('=', '-'));
  chmodSync(folder, 0o755);
  await createCondaEnvironment(prefix, spec);
  return join(prefix, 'bin');
}
