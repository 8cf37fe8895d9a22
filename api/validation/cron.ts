import { CronPattern } from 'croner';
import { findLongestPause } from '../cron-times.ts';
import { defined } from '../defined.ts';
import { checkTimeZone } from './time-zones.ts';
import type { Check, Wrong } from './wrong.ts';

const FIELDS = [
  { name: 'minute', values: '0 to 59' },
  { name: 'hour', values: '0 to 23' },
  { name: 'day of the month', values: '1 to 31' },
  { name: 'month', values: '1 to 12 or jan to dec' },
  { name: 'day of the week', values: '0 to 7 or sun to sat' },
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
 * "CRON_TZ=Europe/Berlin 0 2 * * *". Replaces "?" by "*": they mean the same in a CronJob, but Temporal refuses "?".
 */
export const readCron = (text: string): { readonly cron: string; readonly timeZone?: string } => {
  const [, timeZone, fields = ''] = /^\s*(?:(?:CRON_)?TZ=(\S*))?\s*(.*)$/s.exec(text) ?? [];
  const cron = fields.trim().split(/\s+/).join(' ').replaceAll('?', '*');
  return { cron: SHORT_FORMS.get(cron) ?? cron, ...defined({ timeZone }) };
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
  if (cron.startsWith('@')) {
    const expected = `${EXPECTED}, or one of ${[...SHORT_FORMS.keys()].join(', ')}`;
    return { message: `has the short form ${JSON.stringify(parts[0])}, which is not supported`, expected };
  }
  if (parts.length !== FIELDS.length || cron === '') {
    const count = cron === '' ? 0 : parts.length;
    return { message: `has ${count} ${count === 1 ? 'field' : 'fields'}`, expected: EXPECTED };
  }
  for (const [index, { name, values }] of FIELDS.entries()) {
    const wrong = parts[index]?.split(',').find((part) => !isValid(part, index));
    if (wrong !== undefined) return describePart(`${name} ${JSON.stringify(wrong)}`, values);
  }
  return findLongestPause(cron) === 0 ? { message: 'never runs: none of its months has such a day', expected: EXPECTED } : undefined;
};

const describePart = (part: string, values: string): Wrong => ({
  message: `has the ${part}, which is not valid`,
  expected: `use ${values}, in lists, ascending ranges and steps, as in a CronJob`,
});

/** Matches what croner knows and Temporal does not: "L", "W", "#", "+", a step without a start, and a range that wraps around to Sunday. */
const EXTENSIONS = /[#+]|(?<![a-z])[LW](?!ed)|^\/|(?<!^sun|^0)-sun/i;

/** Checks one comma-separated part of the field at `index`. */
const isValid = (part: string, index: number): boolean => {
  if (EXTENSIONS.test(part)) return false;
  const fields = FIELDS.map(() => '*').with(index, part);
  try {
    return new CronPattern(fields.join(' '), undefined, { mode: '5-part', sloppyRanges: true }).pattern !== '';
  } catch {
    return false;
  }
};
