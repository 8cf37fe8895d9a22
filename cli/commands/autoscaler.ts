import type { Command } from 'commander';
import type { SimulateFlags } from '../autoscaler/simulate.ts';
import { collectArgument } from '../flags.ts';
import { outputOption, type OutputFormat } from '../output.ts';
import { parseNameOf } from '../arguments/resources.ts';

type DataFormat = Extract<OutputFormat, 'table' | 'json' | 'yaml'>;
type Flags = { readonly output: DataFormat };

const output = () => outputOption(['table', 'json', 'yaml']);

/** Loads the code of each subcommand only when it runs, so that other commands start faster. */
export function register(command: Command): void {
  command.description(
    'Shows how MachineDeployments grow and shrink by themselves, and why. Those with the annotations\n' +
      'cluster.x-k8s.io/cluster-api-autoscaler-node-group-min-size and -max-size do; a ClusterAutoscaler in the manifest says how.',
  );
  command
    .command('status')
    .summary('node groups, Pods that wait and why, and why each Node stays')
    .description('Shows the node groups of a cluster, for what reason each Pod still waits, and why each Node stays.')
    .argument('<cluster...>', 'cluster NAME or cluster/NAME')
    .addOption(output())
    .action(async (args: readonly string[], flags: Flags) =>
      (await import('../autoscaler/show-status.ts')).showStatus(parseNameOf('cluster', args), flags),
    );
  command
    .command('explain')
    .summary('why a Pod waits, or a Node stays')
    .description('Tells of one Pod which group does not grow for it and why, with the numbers, or of one Node why it stays.')
    .argument('<cluster>', 'cluster/NAME')
    .argument('<subject>', 'pod/NAMESPACE/NAME or node/NAME')
    .action(async (cluster: string, subject: string) =>
      (await import('../autoscaler/explain-subject.ts')).explainSubject(parseNameOf('cluster', [cluster]), subject),
    );
  command
    .command('simulate')
    .summary('what would be done with other Pods or settings; nothing is')
    .description(
      'Shows what the autoscaler would do, and does nothing: with Pods of a file beside those that there are, with other settings,\n' +
        'or at the moment of an earlier decision (`slipway autoscaler history`). On the same input it is what the autoscaler itself decides.',
    )
    .argument('<cluster...>', 'cluster NAME or cluster/NAME')
    .option(
      '-f, --filename <file>',
      'Pods, Deployments, Jobs and others that make Pods: a file or a folder, "-" for standard input; may be given several times',
      collectArgument,
    )
    .option('--replay <id>', 'the moment of that decision')
    .option(
      '--set <name=value>',
      'a field of a ClusterAutoscaler; may be given several times',
      (value: string, before: readonly string[]) => [...before, value],
      [],
    )
    .addOption(output())
    .action(async (args: readonly string[], flags: SimulateFlags) =>
      (await import('../autoscaler/simulate.ts')).simulate(parseNameOf('cluster', args), flags),
    );
  command
    .command('history')
    .summary('what was decided, from what, and what came of it')
    .description('Lists the decisions that changed a size, with what could have been done instead and what became of them.')
    .argument('<cluster...>', 'cluster NAME or cluster/NAME')
    .addOption(output())
    .action(async (args: readonly string[], flags: Flags) =>
      (await import('../autoscaler/show-history.ts')).showHistory(parseNameOf('cluster', args), flags),
    );
}
