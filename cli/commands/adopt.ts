import type { Command } from 'commander';
import type { AdoptKubeadmFlags } from '../adopt/adopt-kubeadm.ts';
import { currentCaller } from '../actor.ts';
import { ClusterUnreadableError, ConflictError } from '../errors.ts';
import { clusterWorkflowId } from '../../workflows/contracts/messages.ts';
import { reasonFlag, collectArgument } from '../flags.ts';
import { outputOption } from '../output.ts';
import { renderNext } from '../render/next.ts';
import { parseNameOf, requireName } from '../arguments/resources.ts';
import { fetchCluster } from '../temporal/clusters.ts';
import { runWorkflow } from '../temporal/run-workflow.ts';
import { withDeadline, withTemporal, type TemporalSession } from '../temporal/session.ts';
import { colorsFor, writeStory } from '../terminal.ts';

const ADOPT_TIMEOUT_MS = 120_000;

export function register(command: Command): void {
  registerKubeadm(command.command('kubeadm'));
  command
    .description(
      "Brings a cluster back under management when Temporal's database was lost, or its workflow cannot go on: from the\n" +
        "store, the machines' labels and the member list. No machine is touched.",
    )
    .argument('<cluster...>', 'cluster/NAME or cluster NAME')
    .option(...reasonFlag)
    .action(async (args: readonly string[]) => {
      const name = parseNameOf('cluster', args);
      const input = { name, ...currentCaller() };
      const { machines } = await withTemporal(async (session) => {
        const adopt = () =>
          runWorkflow(session, {
            type: 'adoptCluster',
            idPrefix: `${clusterWorkflowId(name)}/adopt`,
            input,
            timeoutMs: ADOPT_TIMEOUT_MS,
            where: `cluster ${name}`,
            unchanged: 'no machine was touched',
          });
        try {
          return await adopt();
        } catch (error) {
          // Only a ConflictError proves that a worker answers and that the store contains the cluster.
          if (!(error instanceof ConflictError) || !(await endUnreadable(session, name))) throw error;
          return adopt();
        }
      });
      writeStory(`${colorsFor(process.stderr).green('✓')} cluster ${name} is under management again: ${machines} Machines, none touched`);
      writeStory(renderNext([`slipway describe cluster ${name}`]));
    });
}

function registerKubeadm(command: Command): void {
  command
    .summary('take over a cluster that was made with kubeadm')
    .description(
      'Looks at a cluster that somebody has made with kubeadm on hosts of the inventory, and says what it is, what Slipway would\n' +
        'have made otherwise, and what keeps it from being taken over. Nothing is changed. Exits with 1 where something does.\n' +
        'With --take-over it is under management from then on, and its Nodes and its data stay as they are.',
    )
    .requiredOption(
      '--host <name>',
      'a host that it runs on, a control plane among them; the others are found in the inventory. May be given several times',
      collectArgument,
    )
    .option('--name <cluster>', 'what it is to be called here (default: as kubeadm calls it)', requireName)
    .option('--take-over', 'bring it under management')
    .option('--manifest <file>', 'write the manifest that describes it ("-": to standard output)')
    .addOption(outputOption(['table', 'json', 'yaml']))
    .option(...reasonFlag)
    .action(async (flags: AdoptKubeadmFlags) => (await import('../adopt/adopt-kubeadm.ts')).adoptKubeadm(flags));
}

/**
 * Terminates the workflow of a cluster if it cannot answer any more.
 * @returns whether it was terminated
 */
export async function endUnreadable(session: TemporalSession, name: string): Promise<boolean> {
  const isUnreadable = await fetchCluster(session, name).then(
    () => false,
    (error: unknown) => error instanceof ClusterUnreadableError,
  );
  if (!isUnreadable) return false;
  await withDeadline(session, () =>
    session.client.getHandle(clusterWorkflowId(name)).terminate('it could not go on; the cluster is adopted anew'),
  );
  writeStory(`the workflow of cluster ${name} could not go on, and was ended`);
  return true;
}
