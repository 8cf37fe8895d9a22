import type { BackupRetention } from '../../api/backup-schedule.ts';
import type { BackupOrigin } from './backup-manifest.ts';

/** A complete backup. Destinations list no incomplete ones. */
export type KeptBackup = { readonly id: string; readonly createdAt: number; readonly origin: BackupOrigin; readonly damaged?: unknown };

const HOUR = 3_600_000;
const DAY = 24 * HOUR;

/**
 * Returns the backups that retention deletes, oldest first, so that an interrupted deletion leaves the newest. Retention keeps the newest
 * `last` backups, plus the newest of each of the latest `hourly` hours and `daily` days (UTC). Hours and days without a backup do not
 * count, so downtime loses no history. The newest backup always stays; manual backups stay too, and do not count.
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
