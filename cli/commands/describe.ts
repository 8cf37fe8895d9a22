import { Option, type Command } from 'commander';
import { UsageError } from '../../client/errors.ts';
import { parseNameOrResource } from '../arguments/resources.ts';
import { outputOption, type OutputFormat } from '../output.ts';

type DescribeFlags = {
  readonly cluster?: string;
  readonly showConditions: string;
  readonly grouping: 'true' | 'false';
  readonly output: OutputFormat;
};

/** Loads the command's implementation only when the command runs, so that other commands start faster. */
export function register(command: Command): void {
  command
    .description(
      'Shows a cluster as a tree: control plane and workers, their Machines with their conditions, and running operations.\n' +
        'Or shows one machine, with its annotations and conditions.',
    )
    .argument('<cluster...>', 'NAME, cluster NAME or cluster/NAME; machine NAME or machine/NAME')
    .option('--cluster <name>', 'the cluster of a machine')
    .option('--show-conditions <which>', 'also list all conditions: "all", or of one object, "Machine/NAME"', 'none')
    .addOption(
      new Option('--grouping <boolean>', "show an owner's Machines in one line if they are in the same state; --grouping=false shows each")
        .choices(['true', 'false'])
        .default('true'),
    )
    .addOption(outputOption())
    .action(async (args: readonly string[], { showConditions, grouping, output, cluster }: DescribeFlags) => {
      const { kind, name } = parseNameOrResource(args, ['cluster', 'machine']);
      if (kind === 'machine') return (await import('../describe/describe-machine.ts')).describeMachine({ name, cluster, output });
      if (cluster !== undefined) throw new UsageError({ what: '--cluster applies only to a machine' });
      const { describeCluster } = await import('../describe/describe-cluster.ts');
      return describeCluster({ name, output, showConditions, grouping: grouping === 'true' });
    });
}
