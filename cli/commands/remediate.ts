import { Option, type Command } from 'commander';
import { defined } from '../../api/defined.ts';
import { REMEDIATION_ACTIONS, type RemediationAction } from '../../api/remediation.ts';
import { currentCaller } from '../../client/actor.ts';
import { parseNameOf } from '../arguments/resources.ts';
import { carryOut } from '../change/carry-out.ts';
import { addFollowFlags, reasonFlag, type FollowFlags } from '../flags.ts';
import { findMachineCluster } from '../machine/machine-reference.ts';
import { withTemporal } from '../with-temporal.ts';

type RemediateFlags = FollowFlags & { readonly action?: RemediationAction; readonly cluster?: string };

export function register(command: Command): void {
  addFollowFlags(command)
    .description(
      'Remediates one machine now, even if a limit prevents automatic remediation:\n' +
        '  restart      restarts its services, then the machine\n' +
        '  reprovision  drains it, and replaces it with a new one\n' +
        '  breakfix     drains and replaces it, but keeps it for inspection\n' +
        'If an action does not help, the next one follows. `slipway get remediations` shows what was done and why.',
    )
    .argument('<machine...>', 'machine NAME or machine/NAME')
    .addOption(
      new Option('--action <action>', 'action to begin with (default: the next one that has not been tried)').choices(REMEDIATION_ACTIONS),
    )
    .option(...reasonFlag)
    .option('--cluster <name>', 'the cluster of the machine')
    .action(async (args: readonly string[], { action, cluster: of, ...flags }: RemediateFlags) => {
      const machine = parseNameOf('machine', args);
      await withTemporal(async (session) => {
        const { identity } = await findMachineCluster(session, { machine, cluster: of });
        const request = { machine, ...currentCaller(), ...defined({ action }) };
        await carryOut(session, { cluster: identity.name, command: 'remediate', request }, flags);
      });
    });
}
