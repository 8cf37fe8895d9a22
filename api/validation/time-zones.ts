import type { Check } from './wrong.ts';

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
