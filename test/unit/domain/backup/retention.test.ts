import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { backupsToRemove, type KeptBackup } from '../../../../domain/backup/retention.ts';
import { nextSequence, sortNewestFirst } from '../../../../domain/backup/backup-order.ts';
import { isBackupId, makeBackupId } from '../../../../domain/backup/backup-id.ts';
import type { BackupRetention } from '../../../../api/backup-schedule.ts';

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;
const noon = Date.UTC(2026, 10, 21, 12);

const backup = (createdAt: number, origin: KeptBackup['origin'] = 'scheduled'): KeptBackup => ({
  id: makeBackupId({ at: createdAt, random: 'abcdef' }),
  createdAt,
  origin,
});
/** Returns `count` backups taken `period` milliseconds apart, the newest at noon. */
const every = (period: number, count: number): readonly KeptBackup[] =>
  Array.from({ length: count }, (_, index) => backup(noon - index * period));
function keep(all: readonly KeptBackup[], rule: BackupRetention, now = noon): readonly KeptBackup[] {
  const removed = backupsToRemove(all, rule, now);
  return all.filter((each) => !removed.includes(each));
}

describe('retention of backups', () => {
  const rule = { last: 4, hourly: 24, daily: 7 };

  test('of two weeks with a backup every ten minutes, default retention keeps the newest 4, 24 hourly and 7 daily ones', () => {
    const kept = keep(every(10 * MINUTE, 14 * 144), rule).map(({ createdAt }) => (noon - createdAt) / MINUTE);
    // The retention rules overlap: 2 of the 24 hourly backups are among the newest four, and 2 of the 7 daily ones among the hourly ones.
    const hourly = Array.from({ length: 22 }, (_, hour) => 70 + hour * 60);
    const daily = Array.from({ length: 5 }, (_, day) => 730 + (day + 1) * 24 * 60);
    expect(kept).toEqual([0, 10, 20, 30, ...hourly, ...daily]);
  });

  test('backup retention keeps the old backups of a cluster that had no new ones for a month', () => {
    const old = every(DAY, 5).map(({ createdAt }) => backup(createdAt - 30 * DAY));
    expect(backupsToRemove([...old, backup(noon)], rule, noon)).toEqual([]);
  });

  test('backup retention keeps manual backups of any age, and does not count them', () => {
    const all = [backup(noon - 400 * DAY, 'manual'), ...every(MINUTE, 20)];
    expect(keep(all, { last: 2, hourly: 0, daily: 0 })).toEqual(all.slice(0, 3));
  });

  test('backup retention keeps as many intact backups as the rule says, in addition to damaged ones', () => {
    const all = every(MINUTE, 10).map((one, index) => (index < 3 ? { ...one, damaged: { at: 0, reason: 'cut' } } : one));
    expect(keep(all, { last: 2, hourly: 0, daily: 0 })).toEqual([0, 1, 3, 4].map((index) => all[index]));
  });

  test('backup retention removes the oldest backups first', () => {
    const all = every(MINUTE, 10);
    expect(backupsToRemove(all, { last: 1, hourly: 0, daily: 0 }, noon)).toEqual(all.slice(1).toReversed());
  });
});

const backups = fc.uniqueArray(
  fc
    .record({ minutes: fc.nat(60 * 24 * 20), origin: fc.constantFrom<KeptBackup['origin']>('scheduled', 'manual') })
    .map(({ minutes, origin }) => backup(noon - minutes * MINUTE, origin)),
  { selector: ({ id }) => id, maxLength: 60 },
);
const rules = fc.record({ last: fc.integer({ min: 1, max: 10 }), hourly: fc.nat(30), daily: fc.nat(10) });

test('backup retention removes only scheduled backups, never the newest one, respects its limits and is idempotent', async () => {
  await fc.assert(
    fc.property(backups, rules, (all, rule) => {
      const [removed, kept] = [backupsToRemove(all, rule, noon), keep(all, rule)];
      const newest = Math.max(...all.map(({ createdAt }) => createdAt));
      expect(removed.length + kept.length).toBe(all.length);
      expect(removed.every(({ origin, createdAt }) => origin === 'scheduled' && createdAt < newest)).toBe(true);
      expect(kept.filter(({ origin }) => origin === 'scheduled').length).toBeLessThanOrEqual(rule.last + rule.hourly + rule.daily + 1);
      expect(backupsToRemove(kept, rule, noon)).toEqual([]);
    }),
  );
});

const take = (stored: readonly KeptBackup[], now: number): KeptBackup => ({ ...backup(now), sequence: nextSequence(stored, now, now) });

describe('a wrong clock', () => {
  const two = { last: 2, hourly: 0, daily: 0 };

  test('backups dated ahead neither displace others nor count as the newest', () => {
    const all = [...every(MINUTE, 2), backup(noon + 366 * DAY), backup(noon + 365 * DAY)];
    expect(keep(all, two)).toEqual(all);
    expect(sortNewestFirst(all.toReversed(), noon)).toEqual(all);
  });

  test('a clock that jumps a year ahead expires no history', () => {
    const all = every(DAY, 6);
    expect(backupsToRemove([...all, take(all, noon + 365 * DAY)], { last: 1, hourly: 0, daily: 7 }, noon + 365 * DAY)).toEqual([]);
  });

  test('a backup that began earlier and ended later is not the newest', () => {
    expect(nextSequence([take([], noon)], noon - MINUTE, noon + MINUTE)).toBe(noon - MINUTE);
  });

  test('however the clock jumps, the last two backups stay, and the last one is the newest at any time', async () => {
    const clock = fc.integer({ min: -400, max: 400 }).map((days) => noon + days * DAY);
    await fc.assert(
      fc.property(fc.uniqueArray(clock, { maxLength: 12 }), clock, (times, later) => {
        let stored: readonly KeptBackup[] = [];
        for (const [index, now] of times.entries()) {
          stored = keep([...stored, take(stored, now)], two, now);
          const newest = sortNewestFirst(stored, later).slice(0, 2);
          expect(newest.map(({ createdAt }) => createdAt)).toEqual(
            times
              .slice(0, index + 1)
              .slice(-2)
              .toReversed(),
          );
        }
      }),
    );
  });
});

describe('IDs of backups', () => {
  test('makeBackupId begins with the time in UTC, and isBackupId refuses every other format', () => {
    const id = makeBackupId({ at: Date.UTC(2026, 10, 21, 14, 40, 55, 999), random: '7f3a-91c0-2' });
    expect(id).toBe('20261121-144055-7f3a91');
    expect(isBackupId(id)).toBe(true);
    const others = ['', '..', `../${id}`, `${id}/x`, `${id} `, id.toUpperCase(), `${id}\n`];
    expect(others.filter(isBackupId)).toEqual([]);
  });
});
