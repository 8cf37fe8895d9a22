import type { ListedBackup } from './backup-view.ts';

/** False for backups that are only used by their ID: the state that a recovery has replaced, a moment, and a survivor that lagged. */
export function countsAsNewest({ beforeRecovery, moment, survivor }: ListedBackup): boolean {
  return beforeRecovery !== true && moment === undefined && survivor?.behind === undefined;
}

/** Returns the backup that a recovery uses unless the user names one. */
export function findNewest(newestFirst: readonly ListedBackup[]): ListedBackup | undefined {
  return newestFirst.find((backup) => backup.damaged === undefined && countsAsNewest(backup));
}

/**
 * Returns the ID of the newest backup if it has newer data than a survivor at this revision. Ignores a backup from before the last
 * recovery, because its revision counts writes that the recovery has discarded.
 */
export function findAhead(
  newestFirst: readonly ListedBackup[],
  { revision, recoveredAt = -Infinity }: { readonly revision: number; readonly recoveredAt?: number },
): string | undefined {
  const newest = findNewest(newestFirst);
  return newest !== undefined && newest.createdAt > recoveredAt && newest.etcd.revision > revision ? newest.id : undefined;
}
