import type { Command } from 'commander';
import { currentCaller } from '../../client/actor.ts';
import { parseOneResource } from '../arguments/resources.ts';
import { carryOut } from '../change/carry-out.ts';
import { reasonFlag } from '../flags.ts';
import { withTemporal } from '../with-temporal.ts';

export function register(command: Command): void {
  command
    .description(
      'Pauses a cluster: running steps finish, and no new ones start until `slipway resume cluster NAME`.\n' +
        'A delete still runs, and so does a recovery that you request during the pause.\n' +
        'A paused fleet begins no further cluster, whatever is applied meanwhile.',
    )
    .argument('<cluster...>', 'cluster NAME or cluster/NAME; fleet NAME')
    .option(...reasonFlag)
    .action(async (args: readonly string[]) => {
      const { kind, name } = parseOneResource(args, ['cluster', 'fleet']);
      if (kind === 'fleet') {
        return (await import('../fleet/steer-fleet.ts')).steerFleet({ name, command: 'pause', request: currentCaller() }, { detach: true });
      }
      const request = { paused: true, ...currentCaller() };
      await withTemporal((session) => carryOut(session, { cluster: name, command: 'pause', request }, { detach: true }));
    });
}
