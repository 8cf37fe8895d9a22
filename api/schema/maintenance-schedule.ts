import { z } from 'zod';
import { WEEKDAYS } from '../maintenance-schedule.ts';
import { checkTimeZone } from '../validation/time-zones.ts';
import { parseDateTime } from '../validation/dates.ts';
import { checkThat, missing } from '../validation/wrong.ts';
import { addWrong, checked, list, notEmpty, object, text } from './fields.ts';
import { headOf, status } from './metadata.ts';

const TIME = /^([01]\d|2[0-3]):[0-5]\d$/;
const notATime = { message: 'is not a time of day', expected: 'write hours and minutes, such as "02:30" or "22:00"' };

const isDate = (date: string): boolean => date.startsWith('20') && parseDateTime(`${date}T00:00:00Z`) !== undefined;
const checkDate = checkThat(isDate, { message: 'is not a date of this century', expected: 'write a date such as "2026-12-24"' });

const window = object({
  days: checked(list(z.enum(WEEKDAYS), { max: WEEKDAYS.length, key: (day) => day }), notEmpty('name a day, or leave it out for all days'))
    .optional()
    .describe('Days on which the window starts. Default: all.'),
  start: text(checkThat(TIME, notATime)).describe('Time of day, such as `22:00`.'),
  end: text(checkThat((time) => time === '24:00' || TIME.test(time), notATime)).describe(
    'Time of day, up to `24:00`. A time before `start` is on the next day.',
  ),
}).superRefine(({ start, end }, context) => {
  if (start !== end) return;
  addWrong(context, ['end'], { message: 'equals start, so the window is empty', expected: 'for a whole day, use "00:00" to "24:00"' });
});

const blackout = object({
  from: text(checkDate).describe('First day without a window, such as `2026-12-24`.'),
  to: text(checkDate).optional().describe('Last day without a window. Default: `from`.'),
}).superRefine(({ from, to = from }, context) => {
  if (isDate(from) && isDate(to) && to < from) addWrong(context, ['to'], { message: 'is before from', expected: `use ${from} or later` });
});

/** Schema of Slipway's MaintenanceSchedule kind. */
export const maintenanceScheduleSchema = object({
  ...headOf('MaintenanceSchedule'),
  spec: object({
    clusterName: text().describe('Name of the Cluster.'),
    timeZone: text(checkTimeZone)
      .optional()
      .meta({ description: 'Time zone of times and dates, such as `Europe/Berlin`.', default: 'UTC' }),
    windows: checked(list(window, { max: 50 }), notEmpty('add a window, or leave it out to allow all times'))
      .optional()
      .describe('When rollouts, patches and renewals may run. Default: at all times.'),
    blackouts: list(blackout, { max: 200 }).optional().describe('Dates on which no window is open.'),
  }).superRefine(({ windows, blackouts }, context) => {
    if (windows === undefined && blackouts === undefined) addWrong(context, ['windows'], missing('add windows, blackouts or both'));
  }),
  status,
});
