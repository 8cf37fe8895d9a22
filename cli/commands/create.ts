import type { Command } from 'commander';
import { addGenerateFlags, generateFrom, type GenerateFlags } from '../arguments/generate-flags.ts';
import { createCluster, tellNextCommands } from '../change/apply-cluster.ts';
import { parseOrExplain } from '../change/manifest-input.ts';
import { addApplyFlags, type ApplyFlags } from '../flags.ts';

export function register(command: Command): void {
  command.description('Creates a cluster from flags, without a manifest.');
  addApplyFlags(addGenerateFlags(command.command('cluster').argument('<name>', "the cluster's name")))
    .summary('create a cluster from flags')
    .description(
      'The same as `slipway generate cluster NAME … | slipway apply -f -`, but creates a new cluster without asking.\n' +
        'It never changes a cluster that exists.',
    )
    .option('-y, --yes', 'do not ask for confirmation')
    .action(async (name: string, flags: GenerateFlags & ApplyFlags) => {
      const [{ cluster: desired }] = (
        await parseOrExplain([{ text: await generateFrom(name, { ...flags, long: true }), source: 'generated' }])
      ).manifests;
      tellNextCommands(desired, await createCluster(desired, flags), flags);
    });
}
