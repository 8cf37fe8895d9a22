import type { BackupRetention } from '../../api/backup-schedule.ts';
import type { BackupOrigin } from './backup-manifest.ts';

/** A complete backup. Destinations list no incomplete ones. */
export type KeptBackup = { readonly id: string; readonly createdAt: number; readonly origin: BackupOrigin; readonly damaged?: unknown };

const HOUR = 3_600_000;
const DAY = 24 * HOUR;

/**
 * Returns the backups to remove, oldest first, so that the newest still exist if the removal is interrupted.
 * Keeps the newest `last`, and the newest of each of the latest `hourly` hours and `daily` days (UTC) that have a backup, so that a
 * cluster that was off for a week keeps its history. Always keeps the newest backup and all that a user requested; the latter do not
 * count towards the limits.
 */
export function backupsToRemove(backups: readonly KeptBackup[], rule: BackupRetention): readonly KeptBackup[] {
  const newestFirst = backups.toSorted((a, b) => b.createdAt - a.createdAt || (a.id < b.id ? 1 : -1));
  // Also applies the retention rule to the intact backups alone, so that a damaged backup never displaces an intact one.
  const intact = newestFirst.filter(({ damaged }) => damaged === undefined);
  const kept = new Set([...keptOf(newestFirst, rule), ...keptOf(intact, rule)]);
  return newestFirst.filter((backup) => backup.origin === 'scheduled' && !kept.has(backup)).toReversed();
}

function keptOf(newestFirst: readonly KeptBackup[], { last, hourly, daily }: BackupRetention): readonly KeptBackup[] {
  const scheduled = newestFirst.filter(({ origin }) => origin === 'scheduled');
  const newestOfEach = (period: number, count: number) => {
    const periods = Map.groupBy(scheduled, ({ createdAt }) => Math.floor(createdAt / period));
    return [...periods.values()].slice(0, count).flatMap((within) => within.slice(0, 1));
  };
  return [...newestFirst.slice(0, 1), ...scheduled.slice(0, last), ...newestOfEach(HOUR, hourly), ...newestOfEach(DAY, daily)];
}
