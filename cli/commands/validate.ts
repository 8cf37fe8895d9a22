import type { Command } from 'commander';
import { readClusters } from '../change/manifest-input.ts';
import { onlyClusterFlag, type FileFlags } from '../flags.ts';
import { counted, nameSome } from '../render/text.ts';
import { writeSuccess } from '../terminal.ts';

export function register(command: Command): void {
  command
    .description(
      'Checks manifests as `plan` reads them, without an installation and without their secrets.\n' +
        'Only `plan` finds what depends on a running cluster, such as a field that cannot change.',
    )
    .requiredOption('-f, --filename <file...>', 'the manifest: files, folders or URLs; - reads standard input')
    .option('-R, --recursive', 'also read the folders inside a folder')
    .option(...onlyClusterFlag)
    .action(async (flags: FileFlags) => {
      const { manifests, source } = await readClusters(flags, 'none');
      const names = manifests.map(({ cluster }) => cluster.name);
      writeSuccess(`${source}: ${counted(names.length, 'valid cluster')} (${nameSome(names)})`);
    });
}
