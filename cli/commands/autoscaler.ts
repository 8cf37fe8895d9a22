import type { Command } from 'commander';
import { parseNameOf } from '../arguments/resources.ts';
import type { SimulateFlags } from '../autoscaler/simulate.ts';
import { collectArgument } from '../flags.ts';
import { outputOption, type OutputFlags } from '../output.ts';

/** Loads the code of each subcommand only when it runs, so that other commands start faster. */
export function register(command: Command): void {
  command.description(
    'Shows what the autoscaler does, and why. It scales MachineDeployments that have the annotations\n' +
      'cluster.x-k8s.io/cluster-api-autoscaler-node-group-min-size and -max-size. A ClusterAutoscaler in the manifest configures it.',
  );
  command
    .command('status')
    .summary('show node groups, why Pods are pending, and why Nodes are not removed')
    .description("Shows a cluster's node groups, why each pending Pod waits, and why each Node is not removed.")
    .argument('<cluster...>', 'cluster NAME or cluster/NAME')
    .addOption(outputOption())
    .action(async (args: readonly string[], flags: OutputFlags) =>
      (await import('../autoscaler/show-autoscaler.ts')).showStatus(parseNameOf('cluster', args), flags),
    );
  command
    .command('explain')
    .summary('explain why a Pod is pending, or a Node is not removed')
    .description('Explains why no node group grows for a Pod, with the numbers, or why a Node is not removed.')
    .argument('<cluster>', 'cluster/NAME')
    .argument('<subject>', 'pod/NAMESPACE/NAME or node/NAME')
    .action(async (cluster: string, subject: string) =>
      (await import('../autoscaler/show-autoscaler.ts')).explainSubject(parseNameOf('cluster', [cluster]), subject),
    );
  command
    .command('simulate')
    .summary('show what the autoscaler would do with other Pods or settings')
    .description(
      'Shows what the autoscaler would do, and changes nothing: with additional Pods from a file, with other settings,\n' +
        'or at the time of an earlier decision (`slipway autoscaler history`). It runs the same code as the autoscaler.',
    )
    .argument('<cluster...>', 'cluster NAME or cluster/NAME')
    .option(
      '-f, --filename <file>',
      'file or folder with Pods, Deployments, Jobs or other workloads; "-" for standard input; may be repeated',
      collectArgument,
    )
    .option('--replay <id>', "use the cluster's state at the time of this decision")
    .option('--set <name=value>', 'override a field of the ClusterAutoscaler; may be repeated', collectArgument, [])
    .addOption(outputOption())
    .action(async (args: readonly string[], flags: SimulateFlags) =>
      (await import('../autoscaler/simulate.ts')).simulate(parseNameOf('cluster', args), flags),
    );
  command
    .command('history')
    .summary("list the autoscaler's decisions and their results")
    .description("Lists the decisions that changed a node group's size, with their alternatives and results.")
    .argument('<cluster...>', 'cluster NAME or cluster/NAME')
    .addOption(outputOption())
    .action(async (args: readonly string[], flags: OutputFlags) =>
      (await import('../autoscaler/show-autoscaler.ts')).showHistory(parseNameOf('cluster', args), flags),
    );
}
