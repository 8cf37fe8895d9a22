import { checkThat, type Check } from './wrong.ts';

const UNITS: Readonly<Record<string, number>> = {
  ns: 1e-6,
  us: 1e-3,
  µs: 1e-3,
  μs: 1e-3,
  ms: 1,
  s: 1000,
  m: 60_000,
  h: 3_600_000,
};
const PARTS = /(\d+(?:\.\d*)?|\.\d+)(ns|us|µs|μs|ms|s|m|h)/gy;
const YEAR = 365 * 24 * 3_600_000;

/** Parses a duration in Go's format ("1h30m", "0.5s", "0") to milliseconds; undefined if it is not valid or is negative. */
export const parseDuration = (text: string): number | undefined => {
  if (text === '0') return 0;
  if (text === '' || text.replace(PARTS, '') !== '') return undefined;
  return [...text.matchAll(PARTS)].reduce((total, [, amount, unit = '']) => total + Number(amount) * (UNITS[unit] ?? 0), 0);
};

/** Returns seconds as a short duration: "90s", "10m", "1h". */
export const writeSeconds = (seconds: number): string => {
  const [size, unit] = seconds > 0 && seconds % 3600 === 0 ? [3600, 'h'] : seconds > 0 && seconds % 60 === 0 ? [60, 'm'] : [1, 's'];
  return `${seconds / size}${unit}`;
};

/** Returns a check that refuses durations outside a range, such as from "1s" to "24h". */
export const checkBetween = (least: string, most: string): Check<string> =>
  checkThat(
    (text) => {
      const [ms = 0, min = 0, max = 0] = [text, least, most].map((each) => parseDuration(each));
      return ms >= min && ms <= max;
    },
    { message: 'is out of range', expected: `use from ${least} to ${most}` },
  );

/** Returns a check that refuses durations below `milliseconds`. `least` is that minimum as text for the error message. */
export const checkAtLeast = (milliseconds: number, least: string, example: string): Check<string> =>
  checkThat((text) => (parseDuration(text) ?? 0) >= milliseconds, {
    message: `must be at least ${least}`,
    expected: `write a duration such as "${example}"`,
  });

export const checkDuration: Check<string> = (text) => {
  const duration = parseDuration(text);
  const expected = 'write a duration such as "90s", "10m" or "1h30m"';
  if (duration === undefined) return { message: 'must be a duration that is not negative', expected };
  return duration > YEAR ? { message: 'must be at most one year', expected } : undefined;
};
