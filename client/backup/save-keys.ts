import { writeFileSync } from 'node:fs';
import { currentActor } from '../actor.ts';
import { messageOf, UsageError } from '../errors.ts';
import { runWorkflow } from '../temporal/run-workflow.ts';
import { askSealed } from '../temporal/sealed-answers.ts';
import type { TemporalSession } from '../temporal/session.ts';

/**
 * Writes the backup keys to a new file, and returns their IDs. Marks them as exported only after the file is on disk.
 * @throws UsageError
 */
export async function saveKeys(session: TemporalSession, filename: string): Promise<readonly string[]> {
  const text = await askSealed(session, {
    type: 'exportBackupKeys',
    idPrefix: 'installation/export-backup-keys',
    context: 'backup-keys',
    input: (recipient) => ({ recipient }),
  });
  const exported: { readonly keys: readonly { readonly keyId: string }[] } = JSON.parse(text);
  const keyIds = exported.keys.map(({ keyId }) => keyId);
  try {
    writeFileSync(filename, `${JSON.stringify(exported, undefined, 2)}\n`, { flag: 'wx', mode: 0o600, flush: true });
  } catch (cause) {
    const what = `${filename} cannot be written: ${messageOf(cause)}`;
    throw new UsageError({ what, unchanged: 'the key does not count as exported', next: ['slipway backup key export -f FILE'], cause });
  }
  await runWorkflow(session, {
    type: 'confirmBackupKeyExport',
    idPrefix: 'installation/backup-key-exported',
    input: { keyIds, actor: currentActor() },
    unchanged: `${filename} was written and is valid, but the installation could not record the export`,
  });
  return keyIds;
}
