import { expect, test } from 'vitest';
import { findNextTime } from '../../../api/cron-times.ts';

test.each([
  ['is never the start time itself', '0 3 * * *', 'UTC', '2027-01-04T03:00Z', '2027-01-05T03:00Z'],
  ['a weekday', '30 3 * * sat', 'UTC', '2027-01-04T00:00Z', '2027-01-09T03:30Z'],
  ['a day of the month or a weekday, whichever comes first', '0 0 6 * sat', 'UTC', '2027-01-04T00:00Z', '2027-01-06T00:00Z'],
  ['29 February', '0 0 29 2 *', 'UTC', '2027-01-04T00:00Z', '2028-02-29T00:00Z'],
  ['a zone in which it is tomorrow', '0 3 * * sat', 'Asia/Kolkata', '2027-01-04T00:00Z', '2027-01-08T21:30Z'],
  ['a zone in which it is still yesterday', '0 22 * * sun', 'America/New_York', '2027-01-04T01:00Z', '2027-01-04T03:00Z'],
  ['a time that summer time skips', '30 2 * * *', 'Europe/Berlin', '2027-03-27T12:00Z', '2027-03-28T01:30Z'],
  ['the first of a time that exists twice', '30 2 * * *', 'Europe/Berlin', '2027-10-30T12:00Z', '2027-10-31T00:30Z'],
  ['not the second of a time that exists twice', '30 2 * * *', 'Europe/Berlin', '2027-10-31T01:10Z', '2027-11-01T01:30Z'],
])('the next time of a cron schedule: %s', (_what, cron, timeZone, after, expected) => {
  expect(new Date(findNextTime({ cron, timeZone }, Date.parse(after)))).toEqual(new Date(expected));
});
