import type { Command } from 'commander';
import { clusterArgument, reasonFlag } from '../flags.ts';
import { listAccess, revokeAccess } from '../kubeconfig/access.ts';
import { outputOption, type OutputFlags } from '../output.ts';

export function register(command: Command): void {
  command.description('Lists and revokes the kubeconfigs that `slipway get kubeconfig` has issued (docs/access.md).');
  command
    .command('list')
    .summary('list the kubeconfigs of a cluster: who, why, until when')
    .description('Lists the kubeconfigs of a cluster that have not expired, oldest first.')
    .argument(...clusterArgument)
    .addOption(outputOption())
    .action((cluster: string, { output }: OutputFlags) => listAccess(cluster, output));
  command
    .command('revoke')
    .summary("take a kubeconfig's rights away")
    .description("Takes a kubeconfig's rights away for good. While the API server is away, exits with 50, and Slipway completes it later.")
    .argument(...clusterArgument)
    .argument('<id>', 'ID from `slipway access list`')
    .option(...reasonFlag)
    .action((cluster: string, id: string) => revokeAccess(cluster, id));
}
