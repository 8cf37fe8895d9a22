import type { Command } from 'commander';
import { UsageError } from '../../client/errors.ts';
import { fetchCluster } from '../../client/temporal/clusters.ts';
import { parseOneResource } from '../arguments/resources.ts';
import { deleteCluster, type DeleteClusterFlags } from '../change/delete-cluster.ts';
import { replaceMachine } from '../change/replace-machine.ts';
import { addFollowFlags, reasonFlag, dataLossFlag, refuseFlags } from '../flags.ts';
import { planOutputOption } from '../output.ts';
import { canAsk } from '../terminal.ts';
import { withTemporal } from '../with-temporal.ts';

export function register(command: Command): void {
  addFollowFlags(command)
    .description(
      'Deletes a cluster with its machines, network and secrets, after a last backup. Nothing is drained.\n' +
        'Or deletes one machine: it is drained, removed and replaced with a new one.',
    )
    .argument('<cluster...>', 'cluster NAME or cluster/NAME; machine NAME or machine/NAME')
    .option('-y, --yes', 'do not ask for confirmation')
    .addOption(planOutputOption())
    .option(...dataLossFlag)
    .option('--skip-backup', 'delete a cluster without a last backup')
    .option(...reasonFlag)
    .option('--cluster <name>', 'the cluster of a machine')
    .action(async (args: readonly string[], flags: DeleteClusterFlags & { readonly cluster?: string }) => {
      const { kind, name } = parseOneResource(args, ['cluster', 'machine']);
      if (kind === 'machine') {
        refuseFlags(flags, ['skipBackup'], 'is only for a cluster');
        await replaceMachine(name, flags);
        return;
      }
      if (flags.yes !== true && !canAsk()) throw mustConfirm(name);
      await withTemporal(async (session) => deleteCluster(session, await fetchCluster(session, name), flags));
    });
}

function mustConfirm(name: string): UsageError {
  return new UsageError({
    what: `deleting cluster ${name} cannot be undone, and there is no terminal to confirm it`,
    unchanged: 'nothing was deleted',
    next: [`slipway delete cluster ${name} --yes`],
  });
}
