import type { Command } from 'commander';
import { describeDateTime } from '../../api/validation/dates.ts';
import { CliError, NotFoundError, PartialError } from '../../client/errors.ts';
import { askPart } from '../../client/read/ask-part.ts';
import { slipwayVersion } from '../../client/version.ts';
import { parseNameOf } from '../arguments/resources.ts';
import { countArgument } from '../flags.ts';
import { keepOutOfGit } from '../keep-out-of-git.ts';
import { refuseOverwrite, writePrivateFile } from '../kubeconfig/private-file.ts';
import { Bundle, packArchive, renderManifest } from '../support/bundle.ts';
import { collectLocal } from '../support/collect-local.ts';
import { collectRemote, type RemoteFacts } from '../support/collect-remote.ts';
import { collectDescriptions } from '../support/describe-text.ts';
import { writeStory } from '../terminal.ts';
import { withTemporal } from '../with-temporal.ts';

type BundleFlags = { readonly filename?: string; readonly histories: number };

export function register(command: Command): void {
  command
    .description(
      'Writes an archive for troubleshooting a cluster: state, journal, workflow histories, logs and listings, without secrets.\n' +
        'Its MANIFEST.txt lists what could not be collected.',
    )
    .argument('<cluster...>', 'cluster NAME, cluster/NAME or NAME')
    .option(
      '-f, --filename <file>',
      'file to write (default: slipway-support-NAME-TIME.tar.gz in the current folder); "-" is standard output',
    )
    .option('--histories <count>', 'number of workflow histories to include, counted from the newest', countArgument(0), 60)
    .action(async (args: readonly string[], flags: BundleFlags) => {
      const name = parseNameOf('cluster', args);
      const writtenAt = new Date();
      const folder = `slipway-support-${name}-${writtenAt.toISOString().replaceAll(/[-:]|\.\d+/g, '')}`;
      const file = flags.filename ?? `${folder}.tar.gz`;
      if (file !== '-') refuseOverwrite(file);
      await keepOutOfGit(file === '-' ? undefined : file);
      const bundle = new Bundle();
      const facts = await collect(bundle, name, flags);
      const manifest = renderManifest(bundle, { cluster: name, writtenAt, version: slipwayVersion(), ...describeFacts(facts) });
      const archive = await packArchive(folder, [{ path: 'MANIFEST.txt', content: manifest }, ...bundle.files()], writtenAt);
      if (file === '-') process.stdout.write(archive);
      else writePrivateFile(file, archive);
      writeStory(`wrote ${file === '-' ? 'the bundle' : `${file} (mode 0600)`}: ${bundle.files().length} files, ${archive.length} bytes`);
      tellMissing(bundle, file);
    });
}

async function collect(bundle: Bundle, name: string, { histories }: BundleFlags): Promise<RemoteFacts | undefined> {
  tell("this host's logs and versions");
  await collectLocal(bundle);
  try {
    return await withTemporal(async (session) => {
      const facts = await collectRemote(bundle, (part) => askPart(session, name, part), { histories, tell });
      if (facts !== undefined) await collectDescriptions(bundle, session, { name, isAlive: facts.deletedAt === undefined });
      return facts;
    });
  } catch (error) {
    if (error instanceof NotFoundError || !(error instanceof CliError)) throw error;
    bundle.miss('all data of the cluster', error.facts.what);
    return undefined;
  }
}

function tell(what: string): void {
  writeStory(`collecting ${what}`);
}

function describeFacts(facts: RemoteFacts | undefined): { readonly uid?: string; readonly notes: readonly string[] } {
  if (facts === undefined) return { notes: [] };
  const { uid, deletedAt } = facts;
  return {
    uid,
    notes:
      deletedAt === undefined
        ? []
        : [`The cluster was deleted or released ${describeDateTime(deletedAt)}, so Slipway cannot read its Machines and Pods.`],
  };
}

/**
 * Reports the files that could not be collected for a support bundle.
 * @throws PartialError if there are any, so that a script does not treat the bundle as complete
 */
function tellMissing(bundle: Bundle, file: string): void {
  const missing = bundle.missing();
  if (missing.length === 0) return;
  throw new PartialError({
    what: `${missing.length} ${missing.length === 1 ? 'part is' : 'parts are'} missing from the support bundle`,
    where: file === '-' ? undefined : file,
    unchanged: 'the archive contains everything else',
    evidence: missing
      .slice(0, 12)
      .map(({ path, reason }) => `${path}: ${reason}`)
      .join('\n'),
    next: ['MANIFEST.txt in the archive lists all missing parts'],
  });
}
