import type { ListedBackup } from '../backup/backup-view.ts';
import { findNewest } from '../backup/newest-backup.ts';
import type { Loss } from './loss.ts';

/** The removal of backups, by retention or by `backup delete`. `backups`: all of one cluster name, newest first. */
export type BackupRemoval = { readonly backups: readonly ListedBackup[]; readonly ids: readonly string[] };

/** Returns the backup that a recovery would use, for each cluster that would be left without one. Names it by its ID. */
export function lostWithBackups({ backups, ids }: BackupRemoval): readonly Loss[] {
  return [...Map.groupBy(backups, ({ cluster }) => cluster.uid).values()].flatMap((own) => {
    const last = findNewest(own) ?? own.find(({ damaged }) => damaged === undefined);
    const left = own.filter(({ id }) => !ids.includes(id));
    return last === undefined || left.includes(last) || findNewest(left) !== undefined ? [] : [{ kind: 'backup', name: last.id }];
  });
}
