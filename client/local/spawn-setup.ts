import { spawn, type StdioOptions } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { SetupError } from '../errors.ts';

const program = fileURLToPath(new URL('../../setup/main.mjs', import.meta.url));

/** Runs the set-up program and returns its exit code; undefined if a signal ended it. */
export async function spawnSetup(flags: readonly string[], stdio: StdioOptions): Promise<number | undefined> {
  const child = spawn(process.execPath, [program, ...flags], { stdio });
  try {
    await once(child, 'close');
  } catch (cause) {
    throw new SetupError({ what: 'set-up cannot be started', where: program, unchanged: 'nothing was installed', cause });
  }
  return child.exitCode ?? undefined;
}
