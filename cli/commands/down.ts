import type { Command } from 'commander';
import { localHome, prepareHome } from '../../client/local/home.ts';
import { findMoved } from '../../client/moved/move-record.ts';
import { keepWorkersVariables } from '../local/saved-variables.ts';
import { stopProcesses } from '../local/stop-process.ts';
import { stopForwards } from '../move/forward-ports.ts';
import { passOn } from '../move/on-host.ts';
import { stopService } from '../service/control-service.ts';
import { writeStory } from '../terminal.ts';

export function register(command: Command): void {
  command
    .description(
      'Stops the worker and the Temporal server that `slipway up` started, also on the host of `slipway move`, and nothing else.\n' +
        'Clusters keep running; unfinished operations continue at the next `slipway up`.',
    )
    .option('--remove-service', 'also remove the service of `slipway up --service`, which otherwise starts again at the next boot')
    .action(takeDown);
}

async function takeDown(flags: { readonly removeService?: true }): Promise<void> {
  const home = localHome();
  prepareHome(home);
  const moved = findMoved(home);
  if (moved !== undefined) {
    await stopForwards(home);
    return void (await passOn(moved, ['down', ...(flags.removeService ? ['--remove-service'] : [])]));
  }
  keepWorkersVariables(home);
  await stopService(home, { remove: flags.removeService === true });
  await stopProcesses(home);
  writeStory('Clusters keep running. To continue unfinished operations: slipway up');
}
