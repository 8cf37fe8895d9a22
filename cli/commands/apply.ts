import type { Command } from 'commander';
import { addApplyFlags, addConfirmFlags, type ConfirmedApplyFlags } from '../flags.ts';
import { nameFiles, parseOrExplain, readManifests } from '../change/manifest-input.ts';

/** Loads Temporal's client only after the manifest has been checked, because loading it would delay messages about mistakes. */
export function register(command: Command): void {
  addConfirmFlags(addApplyFlags(command))
    .description(
      "Creates or changes the cluster that a manifest of Cluster API's kinds describes: shows the plan, asks, follows the work.\n" +
        'Hosts of the manifest (SSHHostPool) that the inventory lacks come into it first.\n' +
        'Applied again it says unchanged, follows what is under way, or goes on with what stopped.',
    )
    .requiredOption('-f, --filename <file...>', 'the manifest: files, folders or URLs; - reads standard input')
    .option('-R, --recursive', 'also read the folders inside a folder')
    .action(async (flags: ConfirmedApplyFlags & { readonly filename: readonly string[]; readonly recursive?: true }) => {
      const files = await readManifests({ paths: flags.filename, recursive: flags.recursive });
      const { cluster: desired, hosts } = parseOrExplain(files);
      const applied = await (
        await import('../change/apply-cluster.ts')
      ).applyAfterPlan(desired, flags, { hosts, source: nameFiles(files) });
      if (applied === undefined || applied.result === 'unchanged') return;
      (await import('../change/next-commands.ts')).tellNextCommands(desired, { underWay: flags.detach === true });
    });
}
