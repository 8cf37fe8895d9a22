import type { Command } from 'commander';
import { reasonFlag } from '../flags.ts';
import { currentCaller } from '../actor.ts';
import { parseOneResource } from '../arguments/resources.ts';
import { carryOut } from '../change/send-command.ts';
import { withTemporal } from '../temporal/session.ts';

export function register(command: Command): void {
  command
    .description(
      'Pauses a cluster: running steps finish, and no new ones start until `slipway resume cluster NAME`.\n' +
        'A delete still runs, and so does a recovery that you request during the pause.',
    )
    .argument('<cluster...>', 'cluster NAME or cluster/NAME')
    .option(...reasonFlag)
    .action(async (args: readonly string[]) => {
      const { name } = parseOneResource(args, ['cluster']);
      const request = { paused: true, ...currentCaller() };
      await withTemporal((session) => carryOut(session, { cluster: name, command: 'pause', request }, { detach: true }));
    });
}
