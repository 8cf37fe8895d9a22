import { z } from 'zod';
import { DEFAULT_BACKUP_SCHEDULE, RETENTION_LIMITS } from '../backup-schedule.ts';
import { checkCron, readCron } from '../validation/cron.ts';
import { checkTimeZone } from '../validation/time-zones.ts';
import { checkAtLeast, checkDuration } from '../validation/durations.ts';
import { addWrong, integer, object, text } from './fields.ts';
import { headOf, status } from './metadata.ts';

const count = (min: number, max: number) => integer({ min, max, expected: `use a number from ${min} to ${max}` });

const period = text(checkDuration, checkAtLeast(60_000, 'one minute', '30m'));

const usual = DEFAULT_BACKUP_SCHEDULE.keep;

/** Schema of Slipway's BackupSchedule kind. `keep.last` is at least 1, so the newest backup is always kept. */
export const backupScheduleSchema = object({
  ...headOf('BackupSchedule'),
  spec: object({
    clusterName: text().describe('Name of the Cluster.'),
    schedule: text(checkCron)
      .optional()
      .meta({ description: "cron's five fields, or a short form such as `@daily`.", default: DEFAULT_BACKUP_SCHEDULE.cron }),
    timeZone: text(checkTimeZone).optional().meta({ description: 'Time zone of `schedule`, such as `Europe/Berlin`.', default: 'UTC' }),
    keep: object({
      last: count(1, RETENTION_LIMITS.last).optional().meta({ description: 'Keeps this many of the newest backups.', default: usual.last }),
      hourly: count(0, RETENTION_LIMITS.hourly)
        .optional()
        .meta({ description: 'Keeps the newest backup of each of this many recent hours that have one.', default: usual.hourly }),
      daily: count(0, RETENTION_LIMITS.daily)
        .optional()
        .meta({ description: 'Keeps the newest backup of each of this many recent days that have one.', default: usual.daily }),
    }).optional(),
    maxAge: period.optional().meta({
      description:
        'Backups count as unhealthy if the newest good one is older than this. Default: the longest time between two scheduled backups plus a twelfth (at least `30m`).',
    }),
    catchupWindow: period.optional().meta({
      description:
        'A missed backup is skipped if it is later than this. Default: the longest time between two scheduled backups (at least `10m`).',
    }),
    drillEvery: period.optional().meta({
      description: 'How often the newest backup is opened and every object read, such as `168h`. Default: never.',
    }),
    paused: z.boolean().optional().meta({ default: false }),
  }).superRefine(({ schedule, timeZone }, context) => {
    if (timeZone === undefined || readCron(schedule ?? '').timeZone === undefined) return;
    addWrong(context, ['timeZone'], { reason: 'Forbidden', message: 'is also set in the schedule', expected: 'keep one of them' });
  }),
  status,
});
