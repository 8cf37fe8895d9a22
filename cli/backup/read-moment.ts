import { en } from 'chrono-node';

/** A zone's name at the end of a text. chrono knows only abbreviations and offsets. */
const ZONE = /[\s[]+([a-z]+(?:\/[a-z_+-]+)+)\]?$/i;

/**
 * Reads a moment as people type it: "10m ago", "yesterday 12:00", "2027-01-09 12:00:05 UTC", "9 Jan 12:00 Europe/Berlin". Without a zone
 * it is local time. Returns epoch milliseconds, or undefined if the text is no moment. Of two readings, returns the last that has passed.
 */
export function readMoment(given: string, now: number): number | undefined {
  if (/^@?\d{10}$/.test(given)) return Number(given.slice(-10)) * 1000;
  const [named = '', zone = Temporal.Now.timeZoneId()] = ZONE.exec(given.trim()) ?? [];
  const text = given.trim().slice(0, named === '' ? undefined : -named.length);
  try {
    const today = Temporal.Instant.fromEpochMilliseconds(now).toZonedDateTimeISO(zone);
    // A time or weekday alone may be one of the days before, and a date without a year one of the last year.
    const readings = [en.casual, en.GB].flatMap((parser) => {
      const [found] = parser.parse(text, { instant: new Date(now), timezone: today.offsetNanoseconds / 60e9 });
      if (found?.text !== text || found.end || !(found.start.isCertain('hour') || /ago$/i.test(text))) return [];
      const { start } = found;
      const part = (name: Parameters<typeof start.get>[0]): number => start.get(name) ?? 0;
      const date = { year: part('year'), month: part('month'), day: part('day') };
      const time = { hour: part('hour'), minute: part('minute'), second: part('second'), millisecond: part('millisecond') };
      const at = start.isCertain('timezoneOffset')
        ? Temporal.Instant.fromEpochMilliseconds(start.date().getTime()).toZonedDateTimeISO('UTC')
        : Temporal.ZonedDateTime.from({ ...date, ...time, timeZone: zone });
      const step = start.isCertain('day') ? { years: 1 } : { days: start.isCertain('weekday') ? 7 : 1 };
      return (start.isCertain('year') ? [at] : [at, at.subtract(step)]).map(({ epochMilliseconds }) => epochMilliseconds);
    });
    const sorted = readings.toSorted((a, b) => a - b);
    return sorted.findLast((at) => at <= now) ?? sorted[0];
  } catch (error) {
    if (error instanceof RangeError) return undefined;
    throw error;
  }
}
