import { defined } from '../../api/defined.ts';
import { checkCron, readCron } from '../../api/validation/cron.ts';
import { checkTimeZone } from '../../api/validation/time-zones.ts';
import { UsageError } from '../../client/errors.ts';

type CronFlags = { readonly cron?: string; readonly timeZone?: string };

/**
 * Reads --cron and --time-zone. Returns the cron expression, and the time zone from --time-zone or from a prefix of --cron.
 * @throws UsageError if a value is invalid, or both flags name a time zone
 */
export function readCronFlags({ cron, timeZone }: CronFlags): CronFlags {
  const wrong = cron === undefined ? undefined : checkCron(cron);
  if (wrong !== undefined) {
    throw new UsageError({ what: `--cron "${cron}" ${wrong.message}`, unchanged: 'nothing was sent', next: [wrong.expected] });
  }
  const wrongZone = timeZone === undefined ? undefined : checkTimeZone(timeZone);
  if (wrongZone !== undefined) {
    throw new UsageError({
      what: `--time-zone "${timeZone}" ${wrongZone.message}`,
      unchanged: 'nothing was sent',
      next: [wrongZone.expected],
    });
  }
  const written: CronFlags = cron === undefined ? {} : readCron(cron);
  if (timeZone !== undefined && written.timeZone !== undefined) {
    throw new UsageError({
      what: 'both --cron and --time-zone name a time zone',
      unchanged: 'nothing was sent',
      next: ['give one of them'],
    });
  }
  return { ...written, ...defined({ timeZone }) };
}
