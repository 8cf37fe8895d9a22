import { askBackups, requireBackupId } from '../../client/backup/request.ts';
import { UsageError } from '../../client/errors.ts';
import { findLosses } from '../../domain/loss/find-losses.ts';
import { confirmOrRefuse } from '../confirm.ts';
import type { DataLossFlags } from '../flags.ts';
import { writeStory } from '../terminal.ts';
import { withTemporal } from '../with-temporal.ts';

export async function deleteBackup(cluster: string, id: string, flags: DataLossFlags & { readonly yes?: true }): Promise<void> {
  const input = { cluster, id: requireBackupId(id, cluster) };
  const agreed = await confirmOrRefuse({
    yes: flags.yes,
    question: `Delete backup ${id} of cluster ${cluster} permanently?`,
    what: 'a deleted backup cannot be restored',
  });
  if (!agreed) return writeStory(`backup ${id} was not deleted`);
  await withTemporal(async (session) => {
    const { backups } = await askBackups(session, 'listBackups', { cluster });
    if (flags.allowDataLoss !== true && findLosses({ action: 'remove backups', backups, ids: [id] }).length > 0) {
      throw new UsageError({
        what: `backup ${id} is the last one from which cluster ${cluster} can be recovered`,
        unchanged: 'nothing was deleted',
        next: [`slipway backup delete ${cluster} ${id} --allow-data-loss   (deletes it anyway)`],
      });
    }
    await askBackups(session, 'deleteBackup', input);
  });
  writeStory(`backup ${id} of cluster ${cluster} is deleted`);
}
