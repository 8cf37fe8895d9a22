import type { Command } from 'commander';
import { stringify } from 'yaml';
import { checkMissingInput, readClusters } from '../change/manifest-input.ts';
import { onlyClusterFlag, type FileFlags } from '../flags.ts';
import { outputOption } from '../output.ts';
import type { PlanFlags } from '../change/show-plan.ts';
import { writeDocument } from '../terminal.ts';

/** Loads Temporal's client only after the manifest has been checked, as `apply` does. */
export function register(command: Command): void {
  command
    .description(
      'Shows what `slipway apply` of a manifest would do, step by step with reasons, and changes nothing.\n' +
        'Similar steps, and each cluster of a fleet, are summarized; -o wide shows all.\n' +
        'Exits as `kubectl diff`: 0 nothing to do, 1 changes, above 1 an error.',
    )
    .requiredOption('-f, --filename <file...>', 'the manifest: files, folders or URLs; - reads standard input')
    .option('-R, --recursive', 'also read the folders inside a folder')
    .option(...onlyClusterFlag)
    .option('--force', 'plan as for apply --force, which overrides values that other commands have set')
    .option('--rehearse', "also start the manifest's etcd and API server on a temporary backup, and read every object")
    .option('--expand', 'only print the manifest with its ClusterClass expanded into plain objects; Secrets stay as written')
    .addOption(outputOption(['table', 'wide', 'json', 'yaml']))
    .action(async (flags: PlanFlags & FileFlags & { readonly expand?: true; readonly rehearse?: true }) => {
      const read = await readClusters(flags, flags.expand ? 'all' : 'unless reader');
      const { manifests, fleet } = read;
      if (flags.expand) {
        const documents = manifests.flatMap((manifest) => manifest.documents);
        // Prints an object once, even if several clusters share it.
        const texts = new Set(documents.map(({ value, written = value }) => stringify(written, { version: '1.1', lineWidth: 0 })));
        return writeDocument([...texts].join('---\n').trimEnd());
      }
      await checkMissingInput(read);
      if (fleet !== undefined) await (await import('../fleet/plan-fleet.ts')).showFleetPlan({ fleet, manifests }, flags);
      else await (await import('../change/show-plan.ts')).showPlan(manifests[0], flags);
      for (const { cluster } of flags.rehearse ? manifests : []) await (await import('../change/rehearse.ts')).rehearse(cluster);
    });
}
