import { expect, test } from 'vitest';
import { findNextTime } from '../../../api/cron-times.ts';

test.each([
  ['is strictly after the time at which the search starts', '0 3 * * *', 'UTC', '2027-01-04T03:00Z', '2027-01-05T03:00Z'],
  ['falls on the weekday that the schedule names', '30 3 * * sat', 'UTC', '2027-01-04T00:00Z', '2027-01-09T03:30Z'],
  [
    'is the named day of the month or the named weekday, whichever comes first',
    '0 0 6 * sat',
    'UTC',
    '2027-01-04T00:00Z',
    '2027-01-06T00:00Z',
  ],
  ['is in the next leap year for 29 February', '0 0 29 2 *', 'UTC', '2027-01-04T00:00Z', '2028-02-29T00:00Z'],
  [
    'uses the local weekday of a time zone that is already a day ahead of UTC',
    '0 3 * * sat',
    'Asia/Kolkata',
    '2027-01-04T00:00Z',
    '2027-01-08T21:30Z',
  ],
  [
    'uses the local weekday of a time zone that is still a day behind UTC',
    '0 22 * * sun',
    'America/New_York',
    '2027-01-04T01:00Z',
    '2027-01-04T03:00Z',
  ],
  [
    'is an hour later on the clock if daylight saving time skips the scheduled time',
    '30 2 * * *',
    'Europe/Berlin',
    '2027-03-27T12:00Z',
    '2027-03-28T01:30Z',
  ],
  [
    'is the first occurrence of a time that the end of daylight saving time repeats',
    '30 2 * * *',
    'Europe/Berlin',
    '2027-10-30T12:00Z',
    '2027-10-31T00:30Z',
  ],
  [
    'is never the second occurrence of a time that the end of daylight saving time repeats',
    '30 2 * * *',
    'Europe/Berlin',
    '2027-10-31T01:10Z',
    '2027-11-01T01:30Z',
  ],
])('the next run of a cron schedule %s', (_what, cron, timeZone, after, expected) => {
  expect(new Date(findNextTime({ cron, timeZone }, Date.parse(after)))).toEqual(new Date(expected));
});
