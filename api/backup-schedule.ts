import { findLongestPause } from './cron-times.ts';
import { findTimeZone } from './validation/time-zones.ts';

/** How many backups a schedule keeps: the newest ones, and the newest of each of the latest hours and days (UTC) that have a backup. */
export type BackupRetention = { readonly last: number; readonly hourly: number; readonly daily: number };

/** When Slipway backs up a cluster automatically, and how long it keeps the backups. */
export type BackupSchedule = {
  /** Name of the BackupSchedule. */
  readonly name: string;
  /** When backups are made: a cron expression with five fields. */
  readonly cron: string;
  /** Time zone of the cron expression, such as "Europe/Berlin"; undefined: UTC. */
  readonly timeZone?: string;
  readonly keep: BackupRetention;
  /** Age in milliseconds of the newest backup at which the cluster's backups count as unhealthy. */
  readonly maxAgeMs: number;
  /** Longest delay in milliseconds with which a missed backup is still taken. After that it is skipped. */
  readonly catchupWindowMs: number;
  /** Milliseconds between drills. Undefined: there are none. */
  readonly drillEveryMs?: number;
  readonly paused?: true;
};

const MINUTE = 60_000;

/** Values for the fields that a BackupSchedule leaves out. */
export const DEFAULT_BACKUP_SCHEDULE = {
  cron: '*/10 * * * *',
  keep: { last: 4, hourly: 24, daily: 7 },
  maxAgeMs: 30 * MINUTE,
  catchupWindowMs: 10 * MINUTE,
} as const satisfies Omit<BackupSchedule, 'name'>;

/** Hours between the drills of a cluster on hosts or in a cloud, unless its manifest has a BackupSchedule of its own. */
export const HOSTS_DRILL_HOURS = 168;

/** The schedule of a cluster on hosts or in a cloud whose owner has set none. `generate` writes the same. */
export const HOSTS_BACKUP_SCHEDULE: BackupSchedule = {
  name: 'default',
  ...DEFAULT_BACKUP_SCHEDULE,
  drillEveryMs: HOSTS_DRILL_HOURS * 60 * MINUTE,
};

/**
 * Derives a backup schedule's default limits from the longest gap between two runs. The newest backup is too old shortly after that gap has
 * passed, and a missed backup may be taken until the next run.
 */
export const usualLimits = (cron: string): Pick<BackupSchedule, 'maxAgeMs' | 'catchupWindowMs'> => {
  const pause = findLongestPause(cron);
  const { maxAgeMs, catchupWindowMs } = DEFAULT_BACKUP_SCHEDULE;
  return {
    maxAgeMs: Math.max(maxAgeMs, pause + Math.max(20 * MINUTE, Math.round(pause / 12))),
    catchupWindowMs: Math.max(catchupWindowMs, pause),
  };
};

/** Returns `{timeZone}` with the zone's canonical name. Returns `{}` for UTC, which is never stored, and for a missing or unknown zone. */
export const inTimeZone = (name: string | undefined): Pick<BackupSchedule, 'timeZone'> => {
  const timeZone = name === undefined ? undefined : findTimeZone(name);
  return timeZone === undefined || timeZone === 'UTC' ? {} : { timeZone };
};

/** Returns a schedule with its time zone as text, for example "0 2 * * * (Europe/Berlin)". */
export const describeTime = ({ cron, timeZone = 'UTC' }: Pick<BackupSchedule, 'cron' | 'timeZone'>): string => `${cron} (${timeZone})`;

/** Upper limits on the backups that a schedule keeps: hourly for one year, daily for ten. A larger number is probably a typo. */
export const RETENTION_LIMITS = { last: 1000, hourly: 8784, daily: 3660 } as const;
