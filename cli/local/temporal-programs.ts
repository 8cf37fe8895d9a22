import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { SetupError } from '../../client/errors.ts';
import { lastLogLines } from '../../client/local/read-files.ts';
import { toolPath } from '../../config/tool-paths.mjs';
import { runSetup } from './run-setup.ts';

/** Returns the path of Temporal's CLI, and downloads it if it is missing. @throws SetupError */
export async function requireCli(): Promise<string> {
  const command = toolPath('temporal');
  if (!existsSync(command)) await runSetup(['--only', 'temporal'], 'stderr');
  if (existsSync(command)) return command;
  throw new SetupError({
    what: "Temporal's CLI cannot be installed",
    where: command,
    unchanged: 'nothing was started or stopped',
    next: ['follow the advice above, then run the command again'],
  });
}

/** True if the programs of a closed installation are in the cache. */
export function hasServer(): boolean {
  return existsSync(toolPath('temporal-server')) && existsSync(toolPath('ui-server'));
}

/** Downloads or compiles Temporal's server and Web UI if they are missing. @throws SetupError */
export async function requireServer(): Promise<void> {
  // The CLI creates the server's database, and downloads at the same time.
  if (!hasServer()) await runSetup(['--only', 'server', '--only', 'temporal'], 'stderr');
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
