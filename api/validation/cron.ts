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
const SHORT_FORMS: Readonly<Record<string, string>> = {
  '@hourly': '0 * * * *',
  '@daily': '0 0 * * *',
  '@midnight': '0 0 * * *',
  '@weekly': '0 0 * * 0',
  '@monthly': '0 0 1 * *',
  '@yearly': '0 0 1 1 *',
  '@annually': '0 0 1 1 *',
};

/**
 * Splits a schedule into its five fields, separated by single spaces, and the time zone of an optional prefix such as
 * "CRON_TZ=Europe/Berlin 0 2 * * *".
 */
export const readCron = (text: string): { readonly cron: string; readonly timeZone?: string } => {
  const [, timeZone, fields = ''] = /^\s*(?:(?:CRON_)?TZ=(\S*))?\s*(.*)$/s.exec(text) ?? [];
  const cron = fields.trim().split(/\s+/).join(' ');
  return { cron: SHORT_FORMS[cron] ?? cron, ...defined({ timeZone }) };
};

/** Checks the name of a time zone. Refuses offsets such as "+01:00", because Temporal accepts only names. */
export const checkTimeZone: Check<string> = (name) =>
  /^[A-Za-z]/.test(name) && findTimeZone(name) !== undefined
    ? undefined
    : { message: 'is not the name of a time zone', expected: 'write one such as "Europe/Berlin" or "UTC"' };

/**
 * Returns the name of a time zone with correct upper and lower case, which Temporal requires; undefined if there is no
 * such zone.
 */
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
    return { message: `has ${cron === '' ? 0 : parts.length} fields`, expected: EXPECTED };
  }
  for (const [index, field] of FIELDS.entries()) {
    const message = findWrongField(parts[index] ?? '', field);
    if (message !== undefined) return { message, expected: EXPECTED };
  }
  return comesNever(parts) ? { message: 'never runs: none of its months has such a day', expected: EXPECTED } : undefined;
};

/** Longest length of each month in days. February has 29, because a day that exists only in leap years is valid. */
const DAYS = [31, 29, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31];

/** Returns whether a cron expression never runs, as for 30 February. One that names weekdays always runs, because they match as well. */
const comesNever = ([, , days = '', months = '', weekdays = '']: readonly string[]): boolean => {
  if (weekdays !== '*') return false;
  const [, , dayField, monthField] = FIELDS;
  if (dayField === undefined || monthField === undefined) return false;
  const first = Math.min(...firstValues(days, dayField));
  return DAYS.every((length, index) => first > length || !includes(months, index + 1, monthField));
};

const firstValues = (text: string, field: Field): readonly number[] => text.split(',').map((part) => rangeOf(part, field).first);

/** Returns the values that match a field of a valid cron expression. `index` is the position of the field: 0 for minutes. */
export const valuesOf = (text: string, index: 0 | 1 | 2 | 3 | 4): readonly number[] => {
  const field = FIELDS[index];
  if (field === undefined) return [];
  return Array.from({ length: field.max + 1 }, (_, value) => value).filter((value) => value >= field.min && includes(text, value, field));
};

const includes = (text: string, value: number, field: Field): boolean =>
  text.split(',').some((part) => {
    const { first, last, step } = rangeOf(part, field);
    return value >= first && value <= last && (value - first) % step === 0;
  });

/** Returns first value, last value and step of one part of a cron field. "5/10" runs from 5 to the field's largest value. */
const rangeOf = (part: string, field: Field): { readonly first: number; readonly last: number; readonly step: number } => {
  const [range = '', step] = part.split('/');
  const [from = '', to] = range === '*' ? [String(field.min), String(field.max)] : range.split('-');
  const first = valueOf(from, field) ?? field.min;
  const last = to === undefined ? (step === undefined ? first : field.max) : (valueOf(to, field) ?? field.max);
  return { first, last, step: step === undefined ? 1 : Number(step) };
};

const findWrongField = (text: string, field: Field): string | undefined => {
  const wrong = text.split(',').find((part) => !isPart(part, field));
  return wrong === undefined ? undefined : `the ${field.name} must be within ${field.min} and ${field.max}, and is ${JSON.stringify(text)}`;
};

const isPart = (part: string, field: Field): boolean => {
  const [range = '', step, ...more] = part.split('/');
  if (more.length > 0 || (step !== undefined && !isStep(step, field))) return false;
  if (range === '*') return true;
  const [from = '', to, ...rest] = range.split('-');
  const [first, last] = [valueOf(from, field), to === undefined ? undefined : valueOf(to, field)];
  if (rest.length > 0 || first === undefined || (to !== undefined && last === undefined)) return false;
  return last === undefined || first <= last;
};

const isStep = (text: string, { max }: Field): boolean => /^\d{1,2}$/.test(text) && Number(text) >= 1 && Number(text) <= max;

const valueOf = (text: string, { min, max, words = [] }: Field): number | undefined => {
  const word = words.indexOf(text.toLowerCase());
  if (word !== -1) return word + min;
  const value = /^\d{1,2}$/.test(text) ? Number(text) : Number.NaN;
  return value >= min && value <= max ? value : undefined;
};
