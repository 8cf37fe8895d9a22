import type { Command } from 'commander';
import { defined } from '../../api/defined.ts';
import { currentCaller } from '../../client/actor.ts';
import { carryOut } from '../change/carry-out.ts';
import { addFollowFlags, clusterArgument, outsideWindowFlag, reasonFlag, type FollowFlags, type WindowFlags } from '../flags.ts';
import { withTemporal } from '../with-temporal.ts';

export function register(command: Command): void {
  command.description("Manages the certificates that kubeadm has issued to a cluster's control plane.");
  addFollowFlags(command.command('renew'))
    .summary('renew the certificates now, in place')
    .description(
      'Renews the certificates of all running control-plane Machines, also after they have expired. API server, controller manager and\n' +
        'scheduler restart on one Machine at a time, so the API of a single control plane is away for some seconds. Kubelets whose certificates\n' +
        'have expired get new ones. Slipway does this by itself 60 days before the certificates expire.',
    )
    .argument(...clusterArgument)
    .option(...outsideWindowFlag)
    .option(...reasonFlag)
    .action(async (cluster: string, flags: FollowFlags & WindowFlags) => {
      const request = { ...defined({ outsideWindow: flags.outsideWindow }), ...currentCaller() };
      await withTemporal((session) => carryOut(session, { cluster, command: 'renewCertificates', request }, flags));
    });
}
