import type { Command } from 'commander';
import { checkMissingInput, readClusters } from '../change/manifest-input.ts';
import { addApplyFlags, type ConfirmedApplyFlags, dataLossFlag, onlyClusterFlag, outsideWindowFlag, type FileFlags } from '../flags.ts';

/** Loads Temporal's client only after the manifest has been checked, because loading it would delay messages about mistakes. */
export function register(command: Command): void {
  addApplyFlags(command)
    .description(
      'Creates or changes the cluster that a Cluster API manifest describes: shows the plan, asks, and shows the progress.\n' +
        'Hosts of the manifest (SSHHostPool) are first added to the inventory.\n' +
        'With an unchanged manifest, it follows the running operation or resumes one that has stopped.\n' +
        'Several clusters are a fleet, which is changed in waves. That deletes no cluster, and ends no pause or cancel.',
    )
    .option('-y, --yes', 'do not ask for confirmation')
    .option(...dataLossFlag)
    .option(...outsideWindowFlag)
    .option('--force', 'override values that other commands have set since the last apply')
    .option('--plan <hash>', 'apply only if the plan still has this hash, which `slipway plan` prints')
    .requiredOption('-f, --filename <file...>', 'the manifest: files, folders or URLs; - reads standard input')
    .option('-R, --recursive', 'also read the folders inside a folder')
    .option(...onlyClusterFlag)
    .action(async (flags: ConfirmedApplyFlags & FileFlags) => {
      const read = await readClusters(flags);
      const { manifests, fleet, source } = read;
      await checkMissingInput(read);
      if (fleet !== undefined) return (await import('../fleet/apply-fleet.ts')).applyFleet({ fleet, manifests }, flags, source);
      const { applyAfterPlan, tellNextCommands } = await import('../change/apply-cluster.ts');
      return tellNextCommands(manifests[0].cluster, await applyAfterPlan(manifests[0], flags, source), flags);
    });
}
