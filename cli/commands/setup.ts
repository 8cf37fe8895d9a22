import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import type { Command } from 'commander';
import { SetupError } from '../errors.ts';
import { exitCodeOf } from '../exit-codes.ts';

const program = fileURLToPath(new URL('../../node-image/setup.mjs', import.meta.url));
/** Exit codes that the CLI passes on from the set-up program: 0 done, 1 --check found something missing, 2 usage error, 130 interrupted. */
const shared = [0, 1, 2, 130];

const stay = (): void => undefined;

export function register(command: Command): void {
  command
    .description(
      "Prepares this host: installs a Docker engine (as root), and builds the machine and load balancer images, Temporal's CLI and kubectl.\n" +
        'Skips what exists already. The same as `npm run setup` in a checkout.',
    )
    // The set-up program parses its flags itself, because it must also run before anything is installed.
    .allowUnknownOption()
    .argument('[flags...]', '`slipway setup -- --help` lists them: --check, --only WHAT, --kubernetes-version VERSION')
    .action(async (flags: readonly string[]) => {
      const code = await runSetup(flags);
      process.exitCode = shared.includes(code) ? code : exitCodeOf('setup');
    });
}

/** Runs the set-up program, which prints its own errors. */
async function runSetup(flags: readonly string[]): Promise<number> {
  const child = spawn(process.execPath, [program, ...flags], { stdio: 'inherit' });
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
