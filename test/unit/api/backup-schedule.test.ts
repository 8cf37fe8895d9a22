import { describe, expect, test } from 'vitest';
import { toTemporalCron } from '../../../api/cron-times.ts';
import { checkCron } from '../../../api/validation/cron.ts';
import { changesBetween } from './support/changes.ts';
import { clusterOf, problemsIn } from './support/parse-good.ts';
import { setSpec, writeManifest } from './support/small-manifest.ts';

const schedule = (spec: object) => setSpec('BackupSchedule', spec);
const scheduleOf = (spec: object) => clusterOf(schedule(spec)).backupSchedule;

describe('BackupSchedule', () => {
  test('a BackupSchedule without settings backs up every ten minutes and keeps 4 newest, 24 hourly and 7 daily backups', () => {
    expect(scheduleOf({})).toEqual({
      name: 'nightly',
      cron: '*/10 * * * *',
      keep: { last: 4, hourly: 24, daily: 7 },
      maxAgeMs: 30 * 60_000,
      catchupWindowMs: 10 * 60_000,
    });
  });

  test('a BackupSchedule sets the schedule, the backups to keep, its limits and whether it is paused', () => {
    const spec = { schedule: ' 0 3  * * mon-fri ', keep: { last: 2, daily: 0 }, maxAge: '26h', catchupWindow: '2h', paused: true };
    expect(scheduleOf(spec)).toEqual({
      name: 'nightly',
      cron: '0 3 * * mon-fri',
      keep: { last: 2, hourly: 24, daily: 0 },
      maxAgeMs: 26 * 3_600_000,
      catchupWindowMs: 2 * 3_600_000,
      paused: true,
    });
  });

  const [minute, hour, day] = [60_000, 3_600_000, 86_400_000];
  test.for<readonly [string, number, number]>([
    ['* * * * *', 30 * minute, 10 * minute],
    ['*/10 * * * *', 30 * minute, 10 * minute],
    ['0 * * * *', 80 * minute, hour],
    ['0 8,20 * * *', 13 * hour, 12 * hour],
    ['0 2 * * *', 26 * hour, day],
    ['*/30 8-17 * * *', 14.5 * hour + 72.5 * minute, 14.5 * hour],
    ['0 2 * * mon-fri', 78 * hour, 3 * day],
    ['0 2 * * 7', 7.5 * day + 2 * hour, 7 * day],
    ['0 2 1 * *', 31 * day + 62 * hour, 31 * day],
    // As in Kubernetes, a day matches if either the day of the month or the weekday fits.
    ['0 2 1 * mon', 7.5 * day + 2 * hour, 7 * day],
    ['0 0 29 2 *', (2921 * 13 * day) / 12, 2921 * day],
  ])(
    'the defaults of maxAge and catchupWindow depend on the longest gap in the backup schedule %j',
    ([cron, maxAgeMs, catchupWindowMs]) => {
      expect(scheduleOf({ schedule: cron })).toMatchObject({ cron, maxAgeMs, catchupWindowMs });
    },
  );

  test.for<readonly [object, object]>([
    [
      { schedule: '0 2 * * *', timeZone: 'Europe/Berlin' },
      { cron: '0 2 * * *', timeZone: 'Europe/Berlin' },
    ],
    [{ schedule: 'CRON_TZ=europe/berlin  0 2 * * *' }, { cron: '0 2 * * *', timeZone: 'Europe/Berlin' }],
    [{ schedule: 'TZ=America/New_York @daily' }, { cron: '0 0 * * *', timeZone: 'America/New_York' }],
    [{ schedule: '@weekly', timeZone: 'Etc/UTC' }, { cron: '0 0 * * 0' }],
  ])('a BackupSchedule reads time zones as a Kubernetes CronJob does: %j', ([spec, expected]) => {
    const { cron, timeZone } = scheduleOf(spec) ?? {};
    expect({ cron, timeZone }).toEqual(expected);
  });

  test('adding, changing or removing a BackupSchedule replaces no Machine', () => {
    const [none, some, other] = [clusterOf(), clusterOf(schedule({})), clusterOf(schedule({ keep: { last: 9 } }))];
    expect(changesBetween(some, other)).toEqual([
      { field: 'BackupSchedule(Cluster/demo).spec.keep.last', from: 4, to: 9, effect: 'record' },
    ]);
    for (const [before, after] of [[none, some] as const, [some, none] as const]) {
      expect(changesBetween(before, after).map(({ effect }) => effect)).toEqual(['record']);
    }
  });

  test.for<readonly [string, string, object, string]>([
    ['a cron expression with seconds', 'spec.schedule', { schedule: '* * * * * *' }, 'has 6 fields'],
    ['a missing schedule', 'spec.schedule', { schedule: '' }, 'has 0 fields'],
    ['the schedule "constructor" (a property of every JavaScript object)', 'spec.schedule', { schedule: 'constructor' }, 'has 1 field'],
    ['an invalid minute', 'spec.schedule', { schedule: '60 * * * *' }, 'has the minute "60", which is not valid'],
    ['a day that its month does not have', 'spec.schedule', { schedule: '0 0 31 2 *' }, 'never runs'],
    ['a day that none of its months has', 'spec.schedule', { schedule: '0 0 31 4,jun,9-9,11 *' }, 'never runs'],
    ['an unknown time zone', 'spec.timeZone', { timeZone: 'Berlin' }, 'is not the name of a time zone'],
    ['a time zone written as an offset', 'spec.timeZone', { timeZone: '+01:00' }, 'is not the name of a time zone'],
    [
      'a CRON_TZ prefix with an unknown zone',
      'spec.schedule',
      { schedule: 'CRON_TZ=Mars/A 0 2 * * *' },
      'begins with "Mars/A", which is not the name',
    ],
    [
      'a time zone in both schedule and timeZone',
      'spec.timeZone',
      { schedule: 'TZ=UTC 0 2 * * *', timeZone: 'UTC' },
      'is also set in the schedule',
    ],
    ['keeping no backup', 'spec.keep.last', { keep: { last: 0 } }, 'must be at least 1'],
    ['keeping a negative number of backups', 'spec.keep.hourly', { keep: { hourly: -1 } }, 'must be at least 0'],
    ['keeping a fraction of a backup', 'spec.keep.daily', { keep: { daily: 0.5 } }, 'must be a whole number'],
    ['a maxAge of zero', 'spec.maxAge', { maxAge: '0' }, 'must be at least one minute'],
    ['a maxAge with an unknown unit', 'spec.maxAge', { maxAge: '5 parsecs' }, 'must be a duration that is not negative'],
    ['the name of another cluster', 'spec.clusterName', { clusterName: 'other' }, "is not the name of the manifest's Cluster"],
    ['an unknown field', 'spec.cron', { cron: '* * * * *' }, 'there is no field cron here'],
  ])('in a BackupSchedule, %s is refused with an error at %s', ([, path, spec, message]) => {
    expect(problemsIn(writeManifest(schedule(spec)))).toMatchObject([{ path, message: expect.stringContaining(message) }]);
  });
});

describe('cron expressions', () => {
  test.for([
    ['0 2 1,15 * mon', ['0 2 1,15 * *', '0 2 * * mon']],
    ['0 2 */2 6 1-5', ['0 2 */2 6 *', '0 2 * 6 1-5']],
    ['0 2 1,15 * *', ['0 2 1,15 * *']],
    ['0 2 * * mon', ['0 2 * * mon']],
  ] as const)(
    'the cron expression %j becomes %j, because Temporal would require both day of the month and weekday to match',
    ([cron, expressions]) => {
      expect(toTemporalCron(cron)).toEqual(expressions);
    },
  );

  test.for([
    '* * * * *',
    '*/10 * * * *',
    '0,15,30-45/5 0-23/2 1 jan-dec 7',
    '59 23 31 12 SUN',
    '0 0 29 2 *',
    '0 0 31 */2 *',
    '0 0 30-31 feb,4,dec *',
    '0 0 31 2 mon',
    '0 0 */30 2 *',
    '@daily',
    '0 3 ? * SAT',
    '*/60 */24 * * ?',
  ])('accepts the cron expression %j', (text) => {
    expect(checkCron(text)).toBeUndefined();
  });

  test('"?" in a cron expression is stored as "*", because Temporal does not know it', () => {
    expect(scheduleOf({ schedule: '0 ?/6 ? * SAT' })?.cron).toBe('0 */6 * * SAT');
  });

  test.for([
    ['0 3 * * sat-sun', 'has the day of the week "sat-sun", which is not valid', 'use 0 to 7 or sun to sat'],
    ['0 3 * * wed,FRI-MON', 'has the day of the week "FRI-MON", which is not valid', 'use 0 to 7 or sun to sat'],
    ['0 22-4 * * *', 'has the hour "22-4", which is not valid', 'ascending ranges'],
    ['0 22-4/2 * * *', 'has the hour "22-4/2", which is not valid', 'ascending ranges'],
    ['0 3 * * 2#2', 'has the day of the week "2#2", which is not valid', 'use 0 to 7 or sun to sat'],
    ['0 3 L * *', 'has the day of the month "L", which is not valid', 'use 1 to 31'],
    ['0 3 * * 5L', 'has the day of the week "5L", which is not valid', 'use 0 to 7 or sun to sat'],
    ['0 3 15W * *', 'has the day of the month "15W", which is not valid', 'use 1 to 31'],
    ['0 3 * * saturday', 'has the day of the week "saturday", which is not valid', 'use 0 to 7 or sun to sat'],
    ['* * * * 8', 'has the day of the week "8", which is not valid', 'use 0 to 7 or sun to sat'],
    ['* * * 1-13 *', 'has the month "1-13", which is not valid', 'use 1 to 12 or jan to dec'],
    ['* * 0 * *', 'has the day of the month "0", which is not valid', 'use 1 to 31'],
    ['H * * * *', 'has the minute "H", which is not valid', 'use 0 to 59'],
    ['*/0 * * * *', 'has the minute "*/0", which is not valid', 'use 0 to 59'],
    ['*/120 * * * *', 'has the minute "*/120", which is not valid', 'use 0 to 59'],
    ['1/2/3 * * * *', 'has the minute "1/2/3", which is not valid', 'use 0 to 59'],
    ['-1 * * * *', 'has the minute "-1", which is not valid', 'use 0 to 59'],
    [',1 * * * *', 'has the minute "", which is not valid', 'use 0 to 59'],
    ['@reboot', 'has the short form "@reboot", which is not supported', '@hourly'],
    ['@every 1h', 'has the short form "@every", which is not supported', 'five fields'],
    ['* * * *', 'has 4 fields', 'five fields'],
    ['1 * * * *; rm', 'has 6 fields', 'five fields'],
    ['0 0 30 2 */1', 'never runs: none of its months has such a day', 'five fields'],
  ] as const)('refuses the cron expression %j', ([text, message, advice]) => {
    expect(checkCron(text)).toEqual({ message, expected: expect.stringContaining(advice) });
  });
});
