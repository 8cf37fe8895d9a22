import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { findFreePorts } from '../e2e/harness/free-ports.ts';
import type { Installation } from '../e2e/harness/installation.ts';

/** Installs Slipway 0.2.0 from this repository's history, and starts it in the installation. Returns a function that runs its commands. */
export async function startLastRelease({ home, succeed }: Installation): Promise<(args: readonly string[]) => Promise<string>> {
  const folder = join(home.root, 'release');
  const script = 'mkdir "$0" && git archive d916cd7a | tar -x -C "$0" && cd "$0" && npm ci --prefer-offline --no-audit';
  await promisify(execFile)('sh', ['-c', script, folder], { cwd: join(import.meta.dirname, '../..') });
  const released = (args: readonly string[]) => succeed(args, { command: join(folder, 'cli/bin.mjs') });
  const [port, uiPort] = await findFreePorts(2);
  await released(['up', '--port', String(port), '--ui-port', String(uiPort)]);
  return released;
}
