import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { SetupError } from '../../client/errors.ts';
import { lastLogLines } from '../../client/local/read-files.ts';
import { cacheDir, toolPath } from '../../config/tool-paths.mjs';
import { runSetup } from './run-setup.ts';

/** Returns the path of Temporal's CLI. Runs set-up if the cache has only another version, as it does after an upgrade of Slipway. */
export async function requireCli(): Promise<string> {
  const command = toolPath('temporal');
  if (!existsSync(command) && existsSync(join(cacheDir(), 'temporal'))) await runSetup(['--only', 'temporal']);
  if (existsSync(command)) return command;
  throw new SetupError({
    what: "Temporal's dev server is not installed yet",
    where: command,
    unchanged: 'nothing was started or stopped',
    next: ['slipway setup'],
  });
}

/** True if the programs of a closed installation are in the cache. */
export function hasServer(): boolean {
  return existsSync(toolPath('temporal-server')) && existsSync(toolPath('ui-server'));
}

/** Downloads or compiles Temporal's server and Web UI if they are missing. @throws SetupError */
export async function requireServer(): Promise<void> {
  if (!hasServer()) await runSetup(['--only', 'server'], 'stderr');
  if (hasServer()) return;
  throw new SetupError({
    what: "Temporal's server, which a closed installation needs, is not installed",
    unchanged: 'nothing was started, stopped or closed',
    next: ['slipway setup --only server, then slipway up', 'or, to let every user of this computer in: slipway up --open'],
  });
}

/** Downloads Temporal's server and Web UI if they are missing. Returns false if they would have to be compiled. */
export async function downloadServer(): Promise<boolean> {
  // If set-up got Temporal's CLI from PyPI, the release site was unreachable. Skips the download then, which could take long to fail.
  const isOffline = lastLogLines(join(toolPath('temporal'), '..', '..', 'source')) === 'package';
  if (!hasServer() && !isOffline) await runSetup(['--only', 'server', '--for-demo'], 'stderr');
  return hasServer();
}
