import { execFile } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { findFreePorts } from '../e2e/harness/free-ports.ts';
import type { Installation } from '../e2e/harness/installation.ts';
import { useOwnSoftware } from '../e2e/harness/own-software.ts';

const run = promisify(execFile);
const thisCheckout = join(import.meta.dirname, '../..');

/**
 * Installs a release from this repository's history, sets it up, and starts it in the installation.
 * @param setUpFlags with `--only image`, no other test may use Docker meanwhile, because the engine has one image for each version
 */
export async function startRelease({ home, env, succeed, up }: Installation, commit: string, setUpFlags: readonly string[]) {
  const folder = join(home.root, 'release');
  const script = 'mkdir "$0" && git archive "$1" | tar -x -C "$0" && cd "$0" && npm ci --prefer-offline --no-audit';
  await run('sh', ['-c', script, folder, commit], { cwd: thisCheckout });
  // A release would let Go download another toolchain.
  const goBuild = join(folder, 'setup/go-build.mjs');
  await writeFile(goBuild, (await readFile(goBuild, 'utf8')).replace("GOTOOLCHAIN: 'auto'", "GOTOOLCHAIN: 'local'"));
  // Each release replaces the software files of the other.
  await useOwnSoftware({ home, env });
  const setUp = (checkout: string) => run(process.execPath, [join(checkout, 'setup/main.mjs'), ...setUpFlags], { env });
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
