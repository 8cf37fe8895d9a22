import type { Command } from 'commander';
import { parseOrExplain, readManifests } from '../change/manifest-input.ts';
import { outputOption } from '../output.ts';
import type { PlanFlags } from '../change/show-plan.ts';
import { writeStory } from '../terminal.ts';

/** Loads Temporal's client only after the manifest has been checked, as `apply` does. */
export function register(command: Command): void {
  command
    .description(
      'Shows what `slipway apply` of a manifest would do, step by step with reasons, and does nothing.\n' +
        'Of many equal steps one line tells their count; -o wide shows all.\n' +
        'Exits as `kubectl diff`: 0 nothing to do, 1 changes, above 1 an error.',
    )
    .requiredOption('-f, --filename <file...>', 'the manifest: files, folders or URLs; - reads standard input')
    .option('-R, --recursive', 'also read the folders inside a folder')
    .option('--force', 'as if apply were told to take back what was set elsewhere')
    .addOption(outputOption(['table', 'wide', 'json', 'yaml']))
    .action(async (flags: PlanFlags & { readonly recursive?: true }) => {
      const { cluster, hosts } = parseOrExplain(await readManifests({ paths: flags.filename, recursive: flags.recursive }));
      if (hosts.length > 0) writeStory('An apply takes the hosts of the manifest into the inventory first, as far as they are not there.');
      await (await import('../change/show-plan.ts')).showPlan(cluster, flags);
    });
}
