import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { releaseBefore } from '../../api/kubernetes-releases.mjs';
import { findFreePorts } from '../e2e/harness/free-ports.ts';
import type { Installation } from '../e2e/harness/installation.ts';

const run = promisify(execFile);
const thisCheckout = join(import.meta.dirname, '../..');

/** Replaces the Machine image and the software for hosts of the older Kubernetes version with those of a checkout. */
const setUp = (checkout: string) =>
  run(process.execPath, [join(checkout, 'setup/main.mjs'), '--only', 'image', '--only', 'hosts', '--kubernetes-version', releaseBefore]);

/** Installs a release, by default 0.3.0, from this repository's history, sets it up, and starts it in the installation. */
export async function startLastRelease({ home, succeed, up }: Installation, commit = 'deb28ec8') {
  const folder = join(home.root, 'release');
  const script = 'mkdir "$0" && git archive "$1" | tar -x -C "$0" && cd "$0" && npm ci --prefer-offline --no-audit';
  await run('sh', ['-c', script, folder, commit], { cwd: thisCheckout });
  await setUp(folder);
  const released = (args: readonly string[]) => succeed(args, { command: join(folder, 'cli/bin.mjs') });
  const [port, uiPort] = await findFreePorts(2);
  await released(['up', '--port', String(port), '--ui-port', String(uiPort)]);
  return {
    released,
    /** Takes the changelog's steps from that release to this one. */
    upgrade: async (): Promise<void> => {
      await released(['down']);
      await setUp(thisCheckout);
      await up();
    },
  };
}
