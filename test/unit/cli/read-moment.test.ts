import { expect, test } from 'vitest';
import { readMoment } from '../../../cli/backup/read-moment.ts';

const now = Date.parse('2027-01-09T13:30:10Z');

test.for([
  ['10m ago', '2027-01-09T13:20:10Z'],
  ['1h30m ago', '2027-01-09T12:00:10Z'],
  ['1 day ago', '2027-01-08T13:30:10Z'],
  ['2027-01-09 12:00:05 UTC', '2027-01-09T12:00:05Z'],
  ['2027-01-09T12:00:05.250+02:00', '2027-01-09T10:00:05.250Z'],
  ['Sat Jan  9 05:49:43 UTC 2027', '2027-01-09T05:49:43Z'],
  ['yesterday noon Europe/Berlin', '2027-01-08T11:00:00Z'],
  ['2026-07-01 12:00 Europe/Berlin', '2026-07-01T10:00:00Z'],
  ['09.01.2027 12:00 UTC', '2027-01-09T12:00:00Z'],
  ['1/9/2027 12:00 UTC', '2027-01-09T12:00:00Z'],
  ['15:00 UTC', '2027-01-08T15:00:00Z'],
  ['Dec 31 23:00 UTC', '2026-12-31T23:00:00Z'],
  ['@1799496000', '2027-01-09T12:00:00Z'],
] as const)('"%s" is %s', ([text, moment]) => {
  expect(readMoment(text, now)).toBe(Date.parse(moment));
});

test('a time without a zone is local', () => {
  expect(readMoment(' 2026-07-01 12:00 ', now)).toBe(new Date(2026, 6, 1, 12).getTime());
});

test.for(['', '10m', '2027-01-09', '2027-02-30 12:00', '12:00 Mars/Base', 'about 12:00 or so', '12:00 - 13:00'])(
  '"%s" is no moment',
  (text) => {
    expect(readMoment(text, now)).toBeUndefined();
  },
);
