import { askBackups, requireBackupId } from '../../client/backup/request.ts';
import { confirmOrRefuse } from '../confirm.ts';
import { writeStory } from '../terminal.ts';
import { withTemporal } from '../with-temporal.ts';

export async function deleteBackup(cluster: string, id: string, flags: { readonly yes?: true }): Promise<void> {
  const input = { cluster, id: requireBackupId(id, cluster) };
  const agreed = await confirmOrRefuse({
    yes: flags.yes,
    question: `Delete backup ${id} of cluster ${cluster} permanently?`,
    what: 'a deleted backup cannot be restored',
  });
  if (!agreed) return writeStory(`backup ${id} was not deleted`);
  await withTemporal((session) => askBackups(session, 'deleteBackup', input));
  writeStory(`backup ${id} of cluster ${cluster} is deleted`);
}
