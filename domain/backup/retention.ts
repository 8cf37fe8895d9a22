import type { BackupRetention } from '../../api/backup-schedule.ts';
import { isDatedAhead, sortNewestFirst } from './backup-order.ts';
import type { ListedBackup } from './backup-view.ts';

/** A complete backup. Destinations list no incomplete ones. */
export type KeptBackup = Pick<ListedBackup, 'id' | 'createdAt' | 'sequence' | 'origin' | 'damaged' | 'moment'>;

const HOUR = 3_600_000;
const DAY = 24 * HOUR;

/**
 * Returns the backups that retention deletes, oldest first, so that an interrupted deletion leaves the newest. Retention keeps the newest
 * `last` backups, plus the newest of each of the latest `hourly` hours and `daily` days (UTC). Hours and days without a backup do not
 * count, so downtime loses no history. The newest backup always stays; manual backups stay too, and do not count.
 * A moment that was saved for a recovery stays for a week.
 */
export function backupsToRemove(backups: readonly KeptBackup[], rule: BackupRetention, now: number): readonly KeptBackup[] {
  const newestFirst = sortNewestFirst(backups, now);
  // Applies the rule to backups dated ahead and to the others separately, and again to the intact ones of each, so that no backup is
  // displaced by a damaged one or by a wrong clock.
  const groups = [...Map.groupBy(newestFirst, (backup) => isDatedAhead(backup, now)).values()];
  const intact = groups.map((group) => group.filter(({ damaged }) => damaged === undefined));
  const kept = new Set([...groups, ...intact].flatMap((group) => keptOf(group, rule)));
  const expires = ({ origin, moment }: KeptBackup): boolean => origin === 'scheduled' || now - (moment?.madeAt ?? now) > 7 * DAY;
  return newestFirst.filter((backup) => expires(backup) && !kept.has(backup)).toReversed();
}

function keptOf(newestFirst: readonly KeptBackup[], { last, hourly, daily }: BackupRetention): readonly KeptBackup[] {
  const scheduled = newestFirst.filter(({ origin }) => origin === 'scheduled');
  const newestOfEach = (period: number, count: number) => {
    const periods = Map.groupBy(scheduled, ({ createdAt }) => Math.floor(createdAt / period));
    return [...periods.values()].slice(0, count).flatMap((within) => within.slice(0, 1));
  };
  return [...newestFirst.slice(0, 1), ...scheduled.slice(0, last), ...newestOfEach(HOUR, hourly), ...newestOfEach(DAY, daily)];
}
