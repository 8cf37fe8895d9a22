import { defined } from '../defined.ts';
import type { Check, Wrong } from './wrong.ts';

type Field = {
  readonly name: string;
  readonly min: number;
  readonly max: number;
  readonly within: string;
  readonly words?: readonly string[];
};

const FIELDS: readonly Field[] = [
  { name: 'minute', min: 0, max: 59, within: 'hour' },
  { name: 'hour', min: 0, max: 23, within: 'day' },
  { name: 'day of the month', min: 1, max: 31, within: 'month' },
  {
    name: 'month',
    min: 1,
    max: 12,
    within: 'year',
    words: ['jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec'],
  },
  { name: 'day of the week', min: 0, max: 7, within: 'week', words: ['sun', 'mon', 'tue', 'wed', 'thu', 'fri', 'sat'] },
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

/** Matches three-letter abbreviations such as BST, but not those that are names in the time zone database, such as UTC and CET. */
const ABBREVIATION = /^(?!UTC|UCT|GMT|[CEMW]ET|HST|PRC|RO[CK])[A-Z]{3}$/i;

/** Checks the name of a time zone. Refuses offsets such as "+01:00", because Temporal accepts only names. */
export const checkTimeZone: Check<string> = (name) => {
  const expected = 'write one such as "Europe/Berlin" or "UTC"';
  if (!/^[A-Za-z]/.test(name) || findTimeZone(name) === undefined) return { message: 'is not the name of a time zone', expected };
  return ABBREVIATION.test(name)
    ? { message: 'is an abbreviation, which may mean several places and has no summer time', expected }
    : undefined;
};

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
  if (cron.startsWith('@')) {
    const expected = `${EXPECTED}, or one of ${[...SHORT_FORMS.keys()].join(', ')}`;
    return { message: `has the short form ${JSON.stringify(parts[0])}, which is not supported`, expected };
  }
  if (parts.length !== FIELDS.length || cron === '') {
    const count = cron === '' ? 0 : parts.length;
    return { message: `has ${count} ${count === 1 ? 'field' : 'fields'}`, expected: EXPECTED };
  }
  const wrong = readFields(cron)
    .flat()
    .find((part) => 'message' in part);
  if (wrong !== undefined) return wrong;
  const [, , [firstDay = 1] = [], months = []] = readCronFields(cron);
  // An impossible date such as 30 February is harmless if the cron expression also names weekdays, because it still runs on those.
  const comesNever = isEvery(parts[4] ?? '*') && months.every((month) => firstDay > (DAYS[month - 1] ?? 0));
  return comesNever ? { message: 'never runs: none of its months has such a day', expected: EXPECTED } : undefined;
};

/** Longest length of each month in days. February has 29, because a day that exists only in leap years is valid. */
const DAYS = [31, 29, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31];

/** True if a field of a cron expression does not restrict the time. */
export const isEvery = (field: string): boolean => field === '*' || field === '*/1';

/** Returns the values that match each of the five fields of a valid cron expression, in ascending order. */
export const readCronFields = (cron: string): readonly (readonly number[])[] =>
  readFields(cron).map((parts) => [...new Set(parts.flatMap((part) => ('message' in part ? [] : part)))].toSorted((a, b) => a - b));

/** Reads each comma-separated part of each field. */
const readFields = (cron: string) =>
  FIELDS.map((field, index) => (cron.split(' ')[index] ?? '*').split(',').map((part) => readPart(part, field)));

/** Matches "*", a value or a range, each with an optional step. */
const PART = /^(?:(\*)|(\w+)(?:-(\w+))?)(?:\/(\d+))?$/;
/** Matches Quartz's extensions for days: "2#2" (a weekday's second in the month), "L" (last), "15W" (nearest working day). */
const QUARTZ = /#|(?<=^|\d)[LW](?![a-z])|^L(?=W$)/i;

/** Returns the values that one part of a field matches, or what is wrong with it. */
const readPart = (part: string, field: Field): readonly number[] | Wrong => {
  const { name, min, max, within, words } = field;
  const wrong = (why: string, expected: string): Wrong => ({ message: `has the ${name} ${JSON.stringify(part)}${why}`, expected });
  const [extension] = QUARTZ.exec(part) ?? [];
  if (extension !== undefined) return wrong(`, but "${extension}" is not supported`, 'name days by number or weekday, as in a CronJob');
  const [whole, star, from = '', to, writtenStep] = PART.exec(part) ?? [];
  if (whole === undefined) return wrong(', which is not a value, a range or a step', EXPECTED);
  const first = star === undefined ? valueOf(from, field) : min;
  // A cron step without an end, such as "5/10", runs up to the field's largest value, as "*" does.
  const end = star === undefined && writtenStep === undefined ? first : max;
  const last = to === undefined ? end : valueOf(to, field);
  if (first === undefined || last === undefined) {
    return wrong(
      `, but its values must be within ${min} and ${max}`,
      `use ${min} to ${max}${words === undefined ? '' : `, or ${words[0]} to ${words.at(-1)}`}`,
    );
  }
  if (first > last) {
    const advice = writtenStep === undefined ? `write "${splitRange(from, to ?? '', field)}"` : 'list the values, separated by commas';
    return wrong(', but a range must ascend', advice);
  }
  const [step, size] = [Number(writtenStep ?? 1), words?.length ?? max - min + 1];
  if (step < 1 || step > size) {
    return wrong(`, but its step must be within 1 and ${size}`, `use a step in that range, because a step starts again in each ${within}`);
  }
  return Array.from({ length: Math.floor((last - first) / step) + 1 }, (_, count) => first + count * step);
};

/** Splits a range that wraps around into two that ascend: "22-4" becomes "22-23,0-4". */
const splitRange = (from: string, to: string, { min, max, words = [] }: Field): string => {
  const [lowest, highest] = words.includes(from.toLowerCase()) ? [words[0], words.at(-1)] : [min, max];
  return [
    [from, highest],
    [lowest, to],
  ]
    .map(([a, b]) => (`${a}`.toLowerCase() === `${b}`.toLowerCase() ? a : `${a}-${b}`))
    .join(',');
};

const valueOf = (text: string, { min, max, words = [] }: Field): number | undefined => {
  const word = words.indexOf(text.toLowerCase());
  if (word !== -1) return word + min;
  const value = /^\d{1,2}$/.test(text) ? Number(text) : Number.NaN;
  return value >= min && value <= max ? value : undefined;
};
