import { Option, type Command } from 'commander';
import { APPROVAL_GATES, type ApprovalGate } from '../../api/approval-gates.ts';
import { currentActor } from '../../client/actor.ts';
import { UsageError } from '../../client/errors.ts';
import { parseOneResource } from '../arguments/resources.ts';
import { carryOut } from '../change/carry-out.ts';
import { reasonArgument, refuseFlags } from '../flags.ts';
import { withTemporal } from '../with-temporal.ts';

type ApproveFlags = { readonly gate?: ApprovalGate; readonly wave?: string; readonly reason: string };

export function register(command: Command): void {
  command
    .description(
      "Approves a rollout that waits at a gate of the Cluster's annotation slipway.dev/approve-before.\n" +
        'The approval covers only this change of the templates; the next change needs a new one.\n' +
        'Or approves the wave of a fleet that waits.',
    )
    .argument('<cluster...>', 'cluster NAME or cluster/NAME; fleet NAME')
    .addOption(
      new Option(
        '--gate <gate>',
        'cluster: the gate, before the control plane changes, after the first Machine of a pool, or before old keys stop working',
      ).choices(APPROVAL_GATES),
    )
    .option('--wave <name>', 'fleet: the wave')
    .requiredOption('--reason <text>', 'reason to record in the history', reasonArgument)
    .action(async (args: readonly string[], flags: ApproveFlags) => {
      const { kind, name } = parseOneResource(args, ['cluster', 'fleet']);
      const { gate, wave, reason } = flags;
      refuseFlags(flags, [kind === 'fleet' ? 'gate' : 'wave'], `does not apply to a ${kind}`);
      if (wave !== undefined) {
        const request = { wave, reason, actor: currentActor() };
        return (await import('../fleet/steer-fleet.ts')).steerFleet({ name, command: 'approve', request }, { detach: true });
      }
      if (gate === undefined) {
        throw new UsageError({ what: `required option '${kind === 'fleet' ? '--wave <name>' : '--gate <gate>'}' not specified` });
      }
      const request = { gate, reason, actor: currentActor() };
      await withTemporal((session) => carryOut(session, { cluster: name, command: 'approve', request }, { detach: true }));
    });
}
