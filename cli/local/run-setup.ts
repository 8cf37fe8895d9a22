import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { SetupError } from '../errors.ts';
import { exitCodeOf } from '../exit-codes.ts';

const program = fileURLToPath(new URL('../../setup/main.mjs', import.meta.url));

const stay = (): void => undefined;

/** Runs the set-up program, which prints its own errors. With 'stderr', it leaves standard input and output to the caller. */
export async function runSetup(flags: readonly string[], streams: 'all' | 'stderr' = 'all'): Promise<number> {
  const child = spawn(process.execPath, [program, ...flags], { stdio: streams === 'all' ? 'inherit' : ['ignore', 2, 2] });
  // The terminal sends Ctrl-C to both the CLI and the set-up program. That program cleans up and chooses the exit code.
  process.on('SIGINT', stay);
  try {
    await once(child, 'close');
  } catch (cause) {
    throw new SetupError({ what: 'set-up cannot be started', where: program, unchanged: 'nothing was installed', cause });
  } finally {
    process.off('SIGINT', stay);
  }
  return child.exitCode ?? exitCodeOf('setup');
}
