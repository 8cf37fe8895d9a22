import { defined } from '../defined.ts';
import type { Check } from './wrong.ts';

type Field = { readonly name: string; readonly min: number; readonly max: number; readonly words?: readonly string[] };

const FIELDS: readonly Field[] = [
  { name: 'minute', min: 0, max: 59 },
  { name: 'hour', min: 0, max: 23 },
  { name: 'day of the month', min: 1, max: 31 },
  { name: 'month', min: 1, max: 12, words: ['jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec'] },
  { name: 'day of the week', min: 0, max: 7, words: ['sun', 'mon', 'tue', 'wed', 'thu', 'fri', 'sat'] },
];
const EXPECTED = 'write five fields, minute hour day month weekday, such as "*/10 * * * *" or "0 3 * * 1-5"';

/** Short forms of cron expressions that Kubernetes' CronJobs accept. */
const SHORT_FORMS: ReadonlyMap<string, string> = new Map([
  ['@hourly', '0 * * * *'],
  ['@daily', '0 0 * * *'],
  ['@midnight', '0 0 * * *'],
  ['@weekly', '0 0 * * 0'],
  ['@monthly', '0 0 1 * *'],
  ['@yearly', '0 0 1 1 *'],
  ['@annually', '0 0 1 1 *'],
]);

/**
 * Splits a schedule into its five fields, separated by single spaces, and the time zone of an optional prefix such as
 * "CRON_TZ=Europe/Berlin 0 2 * * *".
 */
export const readCron = (text: string): { readonly cron: string; readonly timeZone?: string } => {
  const [, timeZone, fields = ''] = /^\s*(?:(?:CRON_)?TZ=(\S*))?\s*(.*)$/s.exec(text) ?? [];
  const cron = fields.trim().split(/\s+/).join(' ');
  return { cron: SHORT_FORMS.get(cron) ?? cron, ...defined({ timeZone }) };
};

/** Checks the name of a time zone. Refuses offsets such as "+01:00", because Temporal accepts only names. */
export const checkTimeZone: Check<string> = (name) =>
  /^[A-Za-z]/.test(name) && findTimeZone(name) !== undefined
    ? undefined
    : { message: 'is not the name of a time zone', expected: 'write one such as "Europe/Berlin" or "UTC"' };

/** Returns a time zone's name with the exact capitalisation that Temporal requires; undefined if there is no such zone. */
export const findTimeZone = (name: string): string | undefined => {
  try {
    return new Intl.DateTimeFormat('en', { timeZone: name }).resolvedOptions().timeZone;
  } catch {
    return undefined;
  }
};

/**
 * Checks a cron expression: five fields with numbers, names of months and weekdays, "*", ranges, lists and steps.
 * Refuses a sixth field, because some programs read it as seconds and others as years.
 */
export const checkCron: Check<string> = (text) => {
  const { cron, timeZone } = readCron(text);
  const wrongZone = timeZone === undefined ? undefined : checkTimeZone(timeZone);
  if (wrongZone !== undefined) return { ...wrongZone, message: `begins with ${JSON.stringify(timeZone)}, which ${wrongZone.message}` };
  const parts = cron.split(' ');
  if (parts.length !== FIELDS.length || cron === '') {
    const count = cron === '' ? 0 : parts.length;
    return { message: `has ${count} ${count === 1 ? 'field' : 'fields'}`, expected: EXPECTED };
  }
  const values = readCronFields(cron);
  for (const [index, { name, min, max }] of FIELDS.entries()) {
    if (values[index] !== undefined) continue;
    return { message: `the ${name} must be within ${min} and ${max}, and is ${JSON.stringify(parts[index])}`, expected: EXPECTED };
  }
  const [, , [firstDay = 1] = [], months = []] = values;
  // An impossible date such as 30 February is harmless if the cron expression also names weekdays, because it still runs on those.
  const comesNever = parts[4] === '*' && months.every((month) => firstDay > (DAYS[month - 1] ?? 0));
  return comesNever ? { message: 'never runs: none of its months has such a day', expected: EXPECTED } : undefined;
};

/** Longest length of each month in days. February has 29, because a day that exists only in leap years is valid. */
const DAYS = [31, 29, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31];

/** Returns the values that match each of the five fields of a cron expression, in ascending order; undefined for an invalid field. */
export const readCronFields = (cron: string): readonly (readonly number[] | undefined)[] =>
  FIELDS.map((field, index) => {
    const parts = (cron.split(' ')[index] ?? '*').split(',').map((part) => readPart(part, field));
    return parts.every((part) => part !== undefined) ? [...new Set(parts.flat())].toSorted((a, b) => a - b) : undefined;
  });

/** Matches "*", a value or a range, each with an optional step. */
const PART = /^(?:(\*)|(\w+)(?:-(\w+))?)(?:\/(\d{1,2}))?$/;

const readPart = (part: string, field: Field): readonly number[] | undefined => {
  const [, star, from = '', to, writtenStep] = PART.exec(part) ?? [];
  const first = star === undefined ? valueOf(from, field) : field.min;
  // A cron step without an end, such as "5/10", runs up to the field's largest value, as "*" does.
  const end = star === undefined && writtenStep === undefined ? first : field.max;
  const last = to === undefined ? end : valueOf(to, field);
  const step = Number(writtenStep ?? 1);
  if (first === undefined || last === undefined || first > last || step < 1 || step > field.max) return undefined;
  return Array.from({ length: Math.floor((last - first) / step) + 1 }, (_, count) => first + count * step);
};

const valueOf = (text: string, { min, max, words = [] }: Field): number | undefined => {
  const word = words.indexOf(text.toLowerCase());
  if (word !== -1) return word + min;
  const value = /^\d{1,2}$/.test(text) ? Number(text) : Number.NaN;
  return value >= min && value <= max ? value : undefined;
};
