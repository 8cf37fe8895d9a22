/** Computes when a valid cron expression runs. Workflows call this, so it uses no library, which would enlarge their bundle. */

const MINUTE = 60_000;
const DAY = 24 * 60 * MINUTE;
/**
 * Days to search for the longest gap between two runs of a cron expression. Nine years suffice, because leap days are at most eight years
 * apart.
 */
const DAYS = 9 * 366;
const FIRST_DAY = Date.UTC(2096, 0, 1);

/**
 * Converts a cron expression for a Temporal schedule. If it sets both day of month and weekday, it is split in two, because cron runs when
 * either matches, while Temporal requires both to match.
 */
export const toTemporalCron = (cron: string): readonly string[] => {
  const [minute = '*', hour = '*', day = '*', month = '*', weekday = '*'] = cron.split(' ');
  if (isEvery(day) || isEvery(weekday)) return [cron];
  return [`${minute} ${hour} ${day} ${month} *`, `${minute} ${hour} * ${month} ${weekday}`];
};

/** Returns the longest time between two runs of a cron expression, in milliseconds; 0 if it never runs. */
export const findLongestPause = (cron: string): number => {
  const times = readTimes(cron);
  const runsOn = readDays(cron);
  let longest = 0;
  let before: number | undefined;
  for (let day = FIRST_DAY; day < FIRST_DAY + DAYS * DAY; day += DAY) {
    if (!runsOn(day)) continue;
    // A cron expression runs at the same times on every matching day, so the gaps within a day are measured only for the first day.
    for (const time of before === undefined ? times : times.slice(0, 1)) {
      longest = Math.max(longest, day + time - (before ?? day + time));
      before = day + time;
    }
    before = day + (times.at(-1) ?? 0);
  }
  return longest;
};

/** Returns the times of a day at which a cron expression runs, in milliseconds after midnight. */
const readTimes = (cron: string): readonly number[] => {
  const [minutes = [], hours = []] = readCronFields(cron);
  return hours.flatMap((hour) => minutes.map((minute) => (hour * 60 + minute) * MINUTE));
};

/** Returns a function that says whether a cron expression runs on a day, given in epoch milliseconds. */
const readDays = (cron: string): ((day: number) => boolean) => {
  const alternatives = toTemporalCron(cron).map(readCronFields);
  return (day) => {
    const date = new Date(day);
    return alternatives.some(
      ([, , days = [], months = [], weekdays = []]) =>
        days.includes(date.getUTCDate()) &&
        months.includes(date.getUTCMonth() + 1) &&
        weekdays.some((weekday) => weekday % 7 === date.getUTCDay()),
    );
  };
};

/** True if a field of a cron expression does not restrict the time. */
const isEvery = (field: string): boolean => field === '*' || field === '*/1';

const NAMES = ['jan feb mar apr may jun jul aug sep oct nov dec', 'sun mon tue wed thu fri sat'].map((names) => names.split(' '));
const FIELDS = [
  { min: 0, max: 59 },
  { min: 0, max: 23 },
  { min: 1, max: 31 },
  { min: 1, max: 12, names: NAMES[0] },
  { min: 0, max: 7, names: NAMES[1] },
];

/** Returns the values that match each of the five fields, in ascending order. */
const readCronFields = (cron: string): readonly (readonly number[])[] =>
  FIELDS.map(({ min, max, names = [] }, index) => {
    const toNumber = (value: string): number => (names.includes(value) ? names.indexOf(value) + min : Number(value));
    const matches = (part: string, value: number): boolean => {
      const [range = '', step] = part.split('/');
      const [first = min, last = step === undefined ? first : max] = range === '*' ? [min, max] : range.split('-').map(toNumber);
      return value >= first && value <= last && (value - first) % Number(step ?? 1) === 0;
    };
    const parts = (cron.toLowerCase().split(' ')[index] ?? '*').split(',');
    const values = Array.from({ length: max - min + 1 }, (_, offset) => min + offset);
    return values.filter((value) => parts.some((part) => matches(part, value)));
  });
