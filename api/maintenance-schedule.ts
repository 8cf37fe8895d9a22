/** Days of the week, in the order of `Date.getUTCDay`. */
export const WEEKDAYS = ['sun', 'mon', 'tue', 'wed', 'thu', 'fri', 'sat'] as const;

export type MaintenanceWindow = {
  /** Days on which the window starts, in the order of `WEEKDAYS`. */
  readonly days: readonly (typeof WEEKDAYS)[number][];
  /** Time of day, such as "22:00". */
  readonly start: string;
  /** Time of day, up to "24:00". If it is before `start`, the window ends on the next day. */
  readonly end: string;
};

/** Days without a window, such as "2026-12-24". Both ends are included. */
export type Blackout = { readonly from: string; readonly to: string };

/** When rollouts, host patches and renewals of certificates may begin a Machine. */
export type MaintenanceSchedule = {
  /** Time zone of all times and dates, such as "Europe/Berlin"; undefined: UTC. */
  readonly timeZone?: string;
  /** Undefined: all the time, except during `blackouts`. */
  readonly windows?: readonly MaintenanceWindow[];
  readonly blackouts?: readonly Blackout[];
};

/** A period in epoch milliseconds, without its end. `end` is Infinity if the period lasts for more than a year. */
export type Period = { readonly start: number; readonly end: number };

const MINUTE = 60_000;
const DAY = 24 * 60 * MINUTE;

/** Number of days without a blackout that are searched for a window. */
const SEARCHED_DAYS = 370;

/** Work that begins this soon after a window has opened counts as begun at its start, because no timer fires on the millisecond. */
const TIMER_DELAY_MS = MINUTE;

/**
 * Returns the current or next window in which work that takes `neededMs` can begin, not before `now`, and end. Windows that touch or
 * overlap count as one. Undefined: no window is long enough.
 */
export const findWindow = (schedule: MaintenanceSchedule, now: number, neededMs = 0): Period | undefined => {
  const { timeZone } = schedule;
  // Starts a day early, so that the start of a window that is open now is not mistaken for midnight.
  for (const local of localWindows(schedule, startOfDay(toLocal(now, timeZone)) - DAY)) {
    if (local.end - local.start < neededMs) continue;
    const [start, end] = [toInstant(local.start, timeZone), toInstant(local.end, timeZone)];
    const begin = now - start < TIMER_DELAY_MS ? start : now;
    if (end > Math.max(start, now) && end - begin >= neededMs) return { start, end };
  }
  return undefined;
};

/** Writes a time as a clock in the schedule's time zone shows it, for example "2026-03-07 22:00 Europe/Berlin". */
export const describeLocalTime = (at: number, { timeZone }: MaintenanceSchedule): string =>
  `${new Date(toLocal(at, timeZone)).toISOString().slice(0, 16).replace('T', ' ')} ${timeZone ?? 'UTC'}`;

/** Yields the merged windows from the day `first` on, in local time (see {@link toLocal}). */
function* localWindows({ windows, blackouts = [] }: MaintenanceSchedule, first: number): Generator<Period> {
  const closed = blackouts.map(({ from, to }) => ({ start: Date.parse(from), end: Date.parse(to) + DAY }));
  let open: Period | undefined;
  let day = first;
  for (let searched = 0; searched < SEARCHED_DAYS;) {
    const today = day;
    const blackout = closed.find(({ start, end }) => start <= today && today < end);
    day = blackout?.end ?? today + DAY;
    if (blackout !== undefined) continue;
    searched += 1;
    for (const part of windows === undefined ? [{ start: today, end: day }] : partsOnDay(windows, today)) {
      if (open !== undefined && part.start > open.end) yield open;
      open = open === undefined || part.start > open.end ? part : { start: open.start, end: Math.max(open.end, part.end) };
    }
  }
  if (open !== undefined) yield open.end === day ? { ...open, end: Number.POSITIVE_INFINITY } : open;
}

/** Returns the parts of windows that lie on one day, earliest first. They include the rest of windows that started the day before. */
const partsOnDay = (windows: readonly MaintenanceWindow[], day: number): readonly Period[] =>
  [day - DAY, day]
    .flatMap((first) =>
      windows
        .filter(({ days }) => days.some((name) => name === WEEKDAYS[new Date(first).getUTCDay()]))
        .map(({ start, end }) => ({
          start: Math.max(day, first + sinceMidnight(start)),
          end: Math.min(day + DAY, first + sinceMidnight(end) + (end < start ? DAY : 0)),
        })),
    )
    .filter(({ start, end }) => start < end)
    .toSorted((a, b) => a.start - b.start);

const sinceMidnight = (time: string): number => (Number(time.slice(0, 2)) * 60 + Number(time.slice(3))) * MINUTE;

const startOfDay = (local: number): number => Math.floor(local / DAY) * DAY;

/** Formatters by time zone. Creating one takes far longer than using it. */
const formats = new Map<string, Intl.DateTimeFormat>();

/** Converts epoch milliseconds to local time: the epoch milliseconds at which a clock in UTC shows the same date and time. */
const toLocal = (at: number, timeZone: string | undefined): number => {
  if (timeZone === undefined) return at;
  const format = formats.get(timeZone) ?? new Intl.DateTimeFormat('en', { timeZone, timeZoneName: 'longOffset' });
  formats.set(timeZone, format);
  const [, sign, offset = '00:00'] = /GMT([+-])(\d\d:\d\d)/.exec(format.format(at)) ?? [];
  return at + (sign === '-' ? -1 : 1) * sinceMidnight(offset);
};

/**
 * Returns when clocks first reach a local time, in epoch milliseconds. For a time that summer time skips, that is the moment of the change.
 * For a time that occurs twice, it is the first one.
 */
const toInstant = (local: number, timeZone: string | undefined): number => {
  if (!Number.isFinite(local)) return local;
  // The offsets from UTC on the day before and on the day after differ only if the clocks change in between.
  const candidates = [local - DAY, local + DAY].map((near) => local - (toLocal(near, timeZone) - near));
  let at = Math.min(...candidates);
  while (toLocal(at, timeZone) < local) at += MINUTE;
  return at;
};
