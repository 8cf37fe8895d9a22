import { findLongestPause } from './cron-times.ts';
import { findTimeZone } from './validation/cron.ts';

/** Number of backups that a schedule keeps: the newest ones, and the newest of each of the latest hours and days (UTC). */
export type BackupRetention = { readonly last: number; readonly hourly: number; readonly daily: number };

/** When Slipway backs up a cluster automatically, and how long it keeps the backups. */
export type BackupSchedule = {
  /** Name of the BackupSchedule. */
  readonly name: string;
  /** When backups are made: a cron expression with five fields. */
  readonly cron: string;
  /** Name of the time zone in which {@link cron} counts, such as "Europe/Berlin"; undefined: UTC. */
  readonly timeZone?: string;
  readonly keep: BackupRetention;
  /** Milliseconds. If the newest backup is older, the cluster's backups count as unhealthy. */
  readonly maxAgeMs: number;
  /** Milliseconds. A backup that was missed for longer than this is skipped instead of made late. */
  readonly catchupWindowMs: number;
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

/**
 * Returns the default maximum backup age and catch-up window for a cron expression, in milliseconds. Both follow from its
 * longest interval: the newest backup counts as too old shortly after the next one should exist, and a missed backup can be
 * made until the next one.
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

/** Largest values of `keep`: hours of one year and days of ten years. A larger number is probably a typing error. */
export const RETENTION_LIMITS = { last: 1000, hourly: 8784, daily: 3660 } as const;
