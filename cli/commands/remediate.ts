import { Option, type Command } from 'commander';
import { defined } from '../../api/defined.ts';
import { REMEDIATION_ACTIONS, type RemediationAction } from '../../api/remediation.ts';
import { currentCaller } from '../actor.ts';
import { reasonFlag, addFollowFlags, type FollowFlags } from '../flags.ts';
import { parseNameOf } from '../arguments/resources.ts';
import { carryOut } from '../change/send-command.ts';
import { findMachineCluster } from '../temporal/clusters.ts';
import { withTemporal } from '../temporal/session.ts';

type RemediateFlags = FollowFlags & { readonly rung?: RemediationAction; readonly cluster?: string };

export function register(command: Command): void {
  addFollowFlags(command)
    .description(
      'Repairs one machine now, also where too many others are not well for Slipway to begin by itself:\n' +
        '  restart      its services, then the machine\n' +
        '  reprovision  it is drained and goes, and its owner brings up another\n' +
        '  breakfix     it is drained and kept for whoever looks; another takes its place\n' +
        'What does not help is followed by the next. `slipway get remediations` shows what was done and why.',
    )
    .argument('<machine...>', 'machine NAME or machine/NAME')
    .addOption(new Option('--rung <rung>', 'begin with this (default: the next that was not tried)').choices(REMEDIATION_ACTIONS))
    .option(...reasonFlag)
    .option('--cluster <name>', 'the cluster of the machine')
    .action(async (args: readonly string[], { rung, cluster: of, ...flags }: RemediateFlags) => {
      const machine = parseNameOf('machine', args);
      await withTemporal(async (session) => {
        const { identity } = await findMachineCluster(session, { machine, cluster: of });
        const request = { machine, ...currentCaller(), ...defined({ rung }) };
        await carryOut(session, { cluster: identity.name, command: 'remediate', request }, flags);
      });
    });
}
