import { Option, type Command } from 'commander';
import { APPROVAL_GATES, type ApprovalGate } from '../../api/approval-gates.ts';
import { currentActor } from '../actor.ts';
import { parseOneResource } from '../arguments/resources.ts';
import { carryOut } from '../change/send-command.ts';
import { reasonArgument } from '../flags.ts';
import { withTemporal } from '../temporal/session.ts';

export function register(command: Command): void {
  command
    .description(
      "Approves a rollout that waits at a gate of the Cluster's annotation slipway.dev/approve-before.\n" +
        'The approval covers only this change of the templates; the next change needs a new one.',
    )
    .argument('<cluster...>', 'cluster NAME or cluster/NAME')
    .addOption(
      new Option('--gate <gate>', 'the gate: before the control plane is replaced, or after the first Machine of a pool')
        .choices(APPROVAL_GATES)
        .makeOptionMandatory(),
    )
    .requiredOption('--reason <text>', 'reason to record in the history', reasonArgument)
    .action(async (args: readonly string[], { gate, reason }: { readonly gate: ApprovalGate; readonly reason: string }) => {
      const { name } = parseOneResource(args, ['cluster']);
      const request = { gate, reason, actor: currentActor() };
      await withTemporal((session) => carryOut(session, { cluster: name, command: 'approve', request }, { detach: true }));
    });
}
