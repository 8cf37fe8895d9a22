import { existsSync } from 'node:fs';
import { keyFolder, prepareKeyFile } from '../../client/backup/key-folder.ts';
import { fetchKeys } from '../../client/backup/request.ts';
import { saveKeys } from '../../client/backup/save-keys.ts';
import { UsageError } from '../../client/errors.ts';
import { localHome } from '../../client/local/home.ts';
import { runWorkflow } from '../../client/temporal/run-workflow.ts';
import type { TemporalSession } from '../../client/temporal/session.ts';
import type { BackupKeyView } from '../../domain/backup/backup-view.ts';
import { isoTime } from '../../domain/status/cluster-view.ts';
import { confirmOrRefuse } from '../confirm.ts';
import { keepOutOfGit } from '../keep-out-of-git.ts';
import { writeValue, type OutputFormat } from '../output.ts';
import { formatAge } from '../render/age.ts';
import { renderColumns } from '../render/table.ts';
import { writeData, writeStory } from '../terminal.ts';
import { withTemporal } from '../with-temporal.ts';

/** @throws UsageError if the file exists */
export async function exportKeys(filename: string): Promise<void> {
  if (existsSync(filename)) {
    throw new UsageError({
      what: `${filename} already exists`,
      unchanged: 'no key was written',
      next: ['choose another file with -f: the existing file may be the only copy of older keys'],
    });
  }
  await keepOutOfGit(filename);
  await withTemporal((session) => writeKeys(session, filename));
}

export async function writeKeys(session: TemporalSession, filename: string): Promise<void> {
  const keyIds = await saveKeys(session, filename);
  writeStory(`wrote ${filename} (mode 0600) with ${keyIds.length === 1 ? `key ${keyIds[0]}` : `keys ${keyIds.join(', ')}`}`);
  writeStory('Move the file to another computer. Together with a backup, it gives full access to the cluster.');
}

/** Hands the new key over at once, because retention soon deletes the scheduled backups that the owner's older key opens. */
export async function rotateKey(flags: { readonly yes?: true }): Promise<void> {
  const home = localHome();
  const agreed = await confirmOrRefuse({
    yes: flags.yes,
    question: `Encrypt new backups with a new key? It is written to ${keyFolder(home)}.`,
    what: 'the key that you have would not open new backups',
  });
  if (!agreed) return writeStory('the backup key is unchanged');
  await withTemporal(async (session) => {
    const filename = prepareKeyFile(home);
    const [current] = await runWorkflow(session, {
      type: 'rotateBackupKey',
      idPrefix: 'installation/rotate-backup-key',
      unchanged: 'the backup key is unchanged',
    });
    writeStory(`new backups are encrypted with key ${current?.keyId ?? ''}; older ones still need the older key`);
    await writeKeys(session, filename);
  });
}

export async function listKeys(output: OutputFormat): Promise<void> {
  const keys = await withTemporal(fetchKeys);
  if (output === 'json' || output === 'yaml') return writeValue({ kind: 'BackupKeyList', items: keys.map(view) }, output);
  const now = Date.now();
  const table = renderColumns(keys, {
    KEY: ({ keyId }) => keyId,
    CURRENT: ({ isCurrent }) => (isCurrent ? 'yes' : ''),
    AGE: ({ createdAt }) => formatAge(now - createdAt),
    EXPORTED: ({ exported: out }) => (out === undefined ? 'never' : `${formatAge(now - out.at)} ago by ${out.actor}`),
  });
  writeData(table);
}

function view({ keyId, createdAt, isCurrent, exported: out }: BackupKeyView): object {
  return {
    keyId,
    isCurrent,
    createdAt: isoTime(createdAt),
    exported: out === undefined ? null : { at: isoTime(out.at), actor: out.actor },
  };
}
