import { z } from 'zod';
import { DEFAULT_BACKUP_SCHEDULE, RETENTION_LIMITS } from '../backup-schedule.ts';
import { checkCron, checkTimeZone, readCron } from '../validation/cron.ts';
import { checkDuration, parseDuration } from '../validation/durations.ts';
import type { Check } from '../validation/wrong.ts';
import { addWrong, integer, object, text } from './fields.ts';
import { headOf, status } from './metadata.ts';

const checkPeriod: Check<string> = (value) => {
  const wrong = checkDuration(value);
  if (wrong !== undefined) return wrong;
  return (parseDuration(value) ?? 0) < 60_000
    ? { message: 'must be at least one minute', expected: 'write a duration such as "30m"' }
    : undefined;
};

const count = (min: number, max: number) => integer({ min, max, expected: `use a number from ${min} to ${max}` });

const usual = DEFAULT_BACKUP_SCHEDULE.keep;

/** Slipway's own kind: when a cluster is backed up automatically. `last` is at least 1, so the newest backup is always kept. */
export const backupScheduleSchema = object({
  ...headOf('BackupSchedule'),
  spec: object({
    clusterName: text().describe('Name of the Cluster.'),
    schedule: text(checkCron)
      .optional()
      .meta({ description: "cron's five fields, or a short form such as `@daily`.", default: DEFAULT_BACKUP_SCHEDULE.cron }),
    timeZone: text(checkTimeZone).optional().meta({ description: 'Time zone of `schedule`, such as `Europe/Berlin`.', default: 'UTC' }),
    keep: object({
      last: count(1, RETENTION_LIMITS.last).optional().meta({ description: 'The newest.', default: usual.last }),
      hourly: count(0, RETENTION_LIMITS.hourly)
        .optional()
        .meta({ description: 'Keeps the newest backup of each of this many recent hours that have one.', default: usual.hourly }),
      daily: count(0, RETENTION_LIMITS.daily)
        .optional()
        .meta({ description: 'Keeps the newest backup of each of this many recent days that have one.', default: usual.daily }),
    }).optional(),
    maxAge: text(checkPeriod).optional().meta({
      description:
        'Backups count as unhealthy if the newest good one is older than this. Default: the longest time between two scheduled backups plus a twelfth (at least `30m`).',
    }),
    catchupWindow: text(checkPeriod).optional().meta({
      description:
        'A missed backup is skipped if it is later than this. Default: the longest time between two scheduled backups (at least `10m`).',
    }),
    paused: z.boolean().optional().meta({ default: false }),
  }).superRefine(({ schedule, timeZone }, context) => {
    if (timeZone === undefined || readCron(schedule ?? '').timeZone === undefined) return;
    addWrong(context, { reason: 'Forbidden', message: 'is also set in the schedule', expected: 'keep one of them' }, ['timeZone']);
  }),
  status,
});
