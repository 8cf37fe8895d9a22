const SECOND = 1000;
const MINUTE = 60 * SECOND;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;
const YEAR = 365 * DAY;

const UNITS = { s: SECOND, m: MINUTE, h: HOUR, d: DAY, y: YEAR };

/** Units for formatting an age. The first entry whose limit `below`, in milliseconds, is greater than the age is used. */
const steps: readonly { readonly below: number; readonly units: readonly (keyof typeof UNITS)[] }[] = [
  { below: 2 * MINUTE, units: ['s'] },
  { below: 10 * MINUTE, units: ['m', 's'] },
  { below: 3 * HOUR, units: ['m'] },
  { below: 8 * HOUR, units: ['h', 'm'] },
  { below: 2 * DAY, units: ['h'] },
  { below: 8 * DAY, units: ['d', 'h'] },
  { below: 2 * YEAR, units: ['d'] },
  { below: Infinity, units: ['y', 'd'] },
];

/**
 * Formats milliseconds like kubectl's AGE column ("45s", "4m10s", "3d4h"): the larger the age, the lower the precision
 * (HumanDuration in k8s.io/apimachinery/pkg/util/duration). A negative age is "0s", because the clocks of hosts can
 * differ.
 */
export function formatAge(milliseconds: number): string {
  const age = Math.max(0, milliseconds);
  const units = steps.find((step) => age < step.below)?.units ?? [];
  let rest = age;
  const parts = units.map((unit, index) => {
    const count = Math.floor(rest / UNITS[unit]);
    rest %= UNITS[unit];
    return index === 0 || count > 0 ? `${count}${unit}` : '';
  });
  return parts.join('');
}

/** Formats a measured duration: "0.4s", "12.3s", "2m05s", "1h02m". */
export function formatDuration(milliseconds: number): string {
  const duration = Math.max(0, milliseconds);
  const tenths = Math.round(duration / 100);
  if (tenths < 600) return `${(tenths / 10).toFixed(1)}s`;
  const seconds = Math.round(duration / SECOND);
  if (seconds < 3600) return `${Math.floor(seconds / 60)}m${String(seconds % 60).padStart(2, '0')}s`;
  const minutes = Math.floor(seconds / 60);
  return `${Math.floor(minutes / 60)}h${String(minutes % 60).padStart(2, '0')}m`;
}

/** Formats epoch milliseconds to the second: "2026-11-20T12:00:00Z". */
export function formatTime(at: number): string {
  return new Date(at).toISOString().replace(/\.\d+/, '');
}
