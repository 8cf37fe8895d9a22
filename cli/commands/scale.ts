import { InvalidArgumentError, type Command } from 'commander';
import { currentCaller } from '../../client/actor.ts';
import { findOwnerCluster } from '../../client/temporal/clusters.ts';
import { ownerHelp, parseOwner } from '../arguments/owner-argument.ts';
import { changeAfterPlan, type ChangeFlags } from '../change/change-after-plan.ts';
import { addChangeFlags } from '../flags.ts';
import { withTemporal } from '../with-temporal.ts';

type ScaleFlags = ChangeFlags & { readonly replicas: number };

const usage = ['slipway scale machinedeployment/NAME --replicas N', 'slipway scale kubeadmcontrolplane/NAME --replicas N'];

export function register(command: Command): void {
  addChangeFlags(command.requiredOption('--replicas <count>', 'the new number of Machines', replicasArgument))
    .description(
      'Sets the number of replicas of a KubeadmControlPlane or a MachineDeployment, and shows the progress.\n' +
        'A control plane has 1, 3, 5 or 7. Its members are added and removed one at a time, and only if etcd keeps its quorum.',
    )
    .argument('<owner>', ownerHelp)
    .action(async (argument: string, flags: ScaleFlags) => {
      const owner = parseOwner(argument, usage);
      await withTemporal(async (session) => {
        const cluster = await findOwnerCluster(session, owner, flags.cluster);
        const request = { owner, replicas: flags.replicas, ...currentCaller() };
        return changeAfterPlan(session, { cluster, command: 'scale', request, what: `scaling to ${flags.replicas}` }, flags);
      });
    });
}

/** Accepts any whole number of replicas, because the cluster workflow decides which ones etcd's quorum allows. */
function replicasArgument(text: string): number {
  if (!/^-?\d{1,6}$/.test(text)) throw new InvalidArgumentError('use a whole number.');
  return Number(text);
}
