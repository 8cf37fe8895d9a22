import type { Command } from 'commander';
import { currentCaller } from '../../client/actor.ts';
import { onlyFor, OperationCancelledError } from '../../client/errors.ts';
import { clusterOfOperation, parseNameOrResource } from '../arguments/resources.ts';
import { carryOut } from '../change/carry-out.ts';
import { addFollowFlags, reasonFlag, type FollowFlags } from '../flags.ts';
import { writeStory } from '../terminal.ts';
import { withTemporal } from '../with-temporal.ts';

export function register(command: Command): void {
  addFollowFlags(command)
    .description(
      'Cancels an operation and stops its running steps. What it has created stays: `apply` continues later, and `delete` removes it.\n' +
        'For a fleet, cancels the operations that it has started, and begins no more until `slipway resume fleet NAME`.',
    )
    .argument('<operation...>', 'an operation such as demo-create-1 (slipway get operations); or fleet NAME')
    .option(...reasonFlag)
    .action(async (args: readonly string[], flags: FollowFlags) => {
      const { kind, name } = parseNameOrResource(args, ['operation', 'fleet']);
      if (kind === 'fleet') {
        return (await import('../fleet/steer-fleet.ts')).steerFleet(
          { name, command: 'cancel', request: currentCaller() },
          { detach: true },
        );
      }
      const cluster = clusterOfOperation(name);
      const request = { operationId: name, ...currentCaller() };
      await withTemporal((session) => carryOut(session, { cluster, command: 'cancel', request }, flags)).catch(
        // `slipway cancel` succeeds when the operation ends as Cancelled, although other commands treat that as an error.
        onlyFor(OperationCancelledError, ({ facts }) =>
          writeStory([facts.what, facts.unchanged].filter((text) => text !== undefined).join('; ')),
        ),
      );
    });
}
