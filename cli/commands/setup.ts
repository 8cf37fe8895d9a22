import type { Command } from 'commander';
import { exitCodeOf } from '../exit-codes.ts';
import { runSetup } from '../local/run-setup.ts';

/** Exit codes that the CLI passes on from the set-up program: 0 done, 1 --check found something missing, 2 usage error, 130 interrupted. */
const shared = [0, 1, 2, 130];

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
