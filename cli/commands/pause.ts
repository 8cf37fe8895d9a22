import type { Command } from 'commander';
import { callerWith } from '../actor.ts';
import { parseOneResource } from '../arguments/resources.ts';
import { carryOut } from '../change/send-command.ts';
import { withTemporal } from '../temporal/session.ts';

export function register(command: Command): void {
  command
    .description(
      'Has a cluster start nothing new: what runs comes to its end, and stays so until `slipway resume cluster NAME`.\n' +
        'A delete goes on all the same, and so does a recovery that is asked for later.',
    )
    .argument('<cluster...>', 'cluster NAME or cluster/NAME')
    .option('--reason <text>', 'why, for everybody who looks')
    .action(async (args: readonly string[], flags: { readonly reason?: string }) => {
      const { name } = parseOneResource(args, ['cluster']);
      const request = { paused: true, ...callerWith(flags) };
      await withTemporal((session) => carryOut(session, { cluster: name, command: 'pause', request }, { detach: true }));
    });
}
