import { existsSync } from 'node:fs';
import { z } from 'zod';
import { currentActor } from '../../client/actor.ts';
import { fetchKeys } from '../../client/backup/request.ts';
import { UsageError } from '../../client/errors.ts';
import { runWorkflow } from '../../client/temporal/run-workflow.ts';
import { askSealed } from '../../client/temporal/sealed-answers.ts';
import type { TemporalSession } from '../../client/temporal/session.ts';
import type { BackupKeyView } from '../../domain/backup/backup-view.ts';
import { isoTime } from '../../domain/status/cluster-view.ts';
import { confirmOrRefuse } from '../confirm.ts';
import { writePrivateFile } from '../kubeconfig/private-file.ts';
import { writeValue, type OutputFormat } from '../output.ts';
import { formatAge } from '../render/age.ts';
import { renderNext } from '../render/next.ts';
import { renderColumns } from '../render/table.ts';
import { writeData, writeStory } from '../terminal.ts';
import { withTemporal } from '../with-temporal.ts';

const exported = z.object({ keys: z.array(z.object({ keyId: z.string() })) });

/** @throws UsageError if the file exists */
export async function exportKeys(filename: string): Promise<void> {
  if (existsSync(filename)) {
    throw new UsageError({
      what: `${filename} already exists`,
      unchanged: 'no key was written',
      next: ['choose another file with -f: the existing file may be the only copy of older keys'],
    });
  }
  await withTemporal((session) => writeKeys(session, filename));
}

/** Writes the backup keys to a new file. Marks them as exported only after the file is written. */
export async function writeKeys(session: TemporalSession, filename: string): Promise<void> {
  const text = await askSealed(session, {
    type: 'exportBackupKeys',
    idPrefix: 'installation/export-backup-keys',
    context: 'backup-keys',
    input: (recipient) => ({ recipient }),
  });
  const { keys } = exported.parse(JSON.parse(text));
  writePrivateFile(filename, `${JSON.stringify(JSON.parse(text), undefined, 2)}\n`);
  const input = { keyIds: keys.map(({ keyId }) => keyId), actor: currentActor() };
  await runWorkflow(session, {
    type: 'confirmBackupKeyExport',
    idPrefix: 'installation/backup-key-exported',
    input,
    unchanged: `${filename} was written and is valid, but the installation could not record the export`,
  });
  const { keyIds } = input;
  writeStory(`wrote ${filename} (mode 0600) with ${keyIds.length === 1 ? `key ${keyIds[0]}` : `keys ${keyIds.join(', ')}`}`);
  writeStory('Move the file to another computer. Together with a backup, it gives full access to the cluster.');
}

export async function rotateKey(flags: { readonly yes?: true }): Promise<void> {
  const agreed = await confirmOrRefuse({
    yes: flags.yes,
    question: 'Encrypt new backups with a new key? You must export it afterwards.',
    what: 'a new key must be exported, or new backups cannot be decrypted if this installation is lost',
  });
  if (!agreed) return writeStory('the backup key is unchanged');
  const [current] = await withTemporal((session) =>
    runWorkflow(session, {
      type: 'rotateBackupKey',
      idPrefix: 'installation/rotate-backup-key',
      unchanged: 'the backup key is unchanged',
    }),
  );
  writeStory(`new backups are encrypted with key ${current?.keyId ?? ''}; older ones still need the older key`);
  writeStory(renderNext(['slipway backup key export -f FILE']));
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
