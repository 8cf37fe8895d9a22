import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { decideRetention, type KeptBackup } from '../../../../domain/backup/retention.ts';
import { isBackupId, makeBackupId } from '../../../../domain/backup/backup-id.ts';

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;
const noon = Date.UTC(2026, 10, 21, 12);

const backup = (createdAt: number, origin: KeptBackup['origin'] = 'scheduled'): KeptBackup => ({
  id: makeBackupId({ at: createdAt, random: 'abcdef' }),
  createdAt,
  origin,
});
/** `count` backups with this period in milliseconds between them, the newest at noon. */
const every = (period: number, count: number): readonly KeptBackup[] =>
  Array.from({ length: count }, (_, index) => backup(noon - index * period));
const hours = (ids: readonly { readonly id: string }[], from: readonly KeptBackup[]) =>
  ids.map(({ id }) => (noon - (from.find((one) => one.id === id)?.createdAt ?? 0)) / HOUR);

describe('retention of backups', () => {
  const rule = { last: 4, hourly: 24, daily: 7 };

  test('of two weeks with a backup every ten minutes, the default rule keeps the newest 4, 24 hourly and 7 daily ones', () => {
    const all = every(10 * MINUTE, 14 * 144);
    const { keep, remove } = decideRetention(all, rule);
    expect(keep.length + remove.length).toBe(all.length);
    const kept = hours(keep, all).map((age) => Math.round(age * 6));
    expect(kept.slice(0, 4)).toEqual([0, 1, 2, 3]);
    // The retention rules overlap: two of the 24 hourly backups are among the newest four. The daily backups of today and yesterday are
    // also hourly ones.
    expect(keep).toHaveLength(4 + 22 + 5);
    expect(keep.at(-1)?.reasons).toEqual(['the newest backup of its day']);
  });

  test('keeps the old backups of a cluster that had no new ones for a month', () => {
    const old = every(DAY, 5).map(({ createdAt }) => backup(createdAt - 30 * DAY));
    expect(decideRetention([...old, backup(noon)], rule).remove).toEqual([]);
  });

  test('keeps manual backups of any age, and does not count them', () => {
    const asked = backup(noon - 400 * DAY, 'manual');
    const all = [asked, ...every(MINUTE, 20)];
    const { keep } = decideRetention(all, { last: 2, hourly: 0, daily: 0 });
    expect(keep).toEqual([
      expect.objectContaining({ id: all[1]?.id }),
      expect.objectContaining({ id: all[2]?.id }),
      { id: asked.id, reasons: ['it was taken on request'] },
    ]);
  });

  test('keeps as many intact backups as the rule says, in addition to damaged ones', () => {
    const all = every(MINUTE, 10).map((one, index) => (index < 3 ? { ...one, damaged: {} } : one));
    const { keep } = decideRetention(all, { last: 2, hourly: 0, daily: 0 });
    expect(keep.map(({ id }) => id)).toEqual([0, 1, 3, 4].map((index) => all[index]?.id));
  });

  test('removes the oldest backups first', () => {
    const { remove } = decideRetention(every(MINUTE, 10), { last: 1, hourly: 0, daily: 0 });
    expect(remove.map(({ id }) => id)).toEqual(remove.map(({ id }) => id).toSorted());
    expect(remove[0]?.reasons).toEqual(['newer ones are complete, and the newest 1, 0 hourly and 0 daily are kept']);
  });
});

const backups = fc.uniqueArray(
  fc
    .record({ minutes: fc.nat(60 * 24 * 20), origin: fc.constantFrom<KeptBackup['origin']>('scheduled', 'manual') })
    .map(({ minutes, origin }) => backup(noon - minutes * MINUTE, origin)),
  { selector: ({ id }) => id, maxLength: 60 },
);
const rules = fc.record({ last: fc.integer({ min: 1, max: 10 }), hourly: fc.nat(30), daily: fc.nat(10) });

test('any rule decides on each backup once, keeps the newest and all manual ones, and removes only older ones', () => {
  fc.assert(
    fc.property(backups, rules, (all, rule) => {
      const { keep, remove } = decideRetention(all, rule);
      expect([...keep, ...remove].map(({ id }) => id).toSorted()).toEqual(all.map(({ id }) => id).toSorted());
      expect(keep.every(({ reasons }) => reasons.length > 0)).toBe(true);
      const newest = all.toSorted((a, b) => b.createdAt - a.createdAt)[0];
      expect(newest === undefined || keep.some(({ id }) => id === newest.id)).toBe(true);
      const gone = all.filter(({ id }) => remove.some((one) => one.id === id));
      expect(gone.every(({ origin, createdAt }) => origin === 'scheduled' && createdAt < (newest?.createdAt ?? 0))).toBe(true);
      const scheduled = keep.filter(({ id }) => all.find((one) => one.id === id)?.origin === 'scheduled');
      expect(scheduled.length).toBeLessThanOrEqual(rule.last + rule.hourly + rule.daily + 1);
    }),
  );
});

test('applying the same rule again to the kept backups removes nothing', () => {
  fc.assert(
    fc.property(backups, rules, (all, rule) => {
      const { keep } = decideRetention(all, rule);
      const kept = all.filter(({ id }) => keep.some((one) => one.id === id));
      expect(decideRetention(kept, rule).remove).toEqual([]);
    }),
  );
});

describe('IDs of backups', () => {
  test('makeBackupId begins with the time in UTC, and isBackupId refuses every other format', () => {
    const id = makeBackupId({ at: Date.UTC(2026, 10, 21, 14, 40, 55, 999), random: '7f3a-91c0-2' });
    expect(id).toBe('20261121-144055-7f3a91');
    expect(isBackupId(id)).toBe(true);
    for (const other of [
      '',
      '..',
      '../20261121-144055-7f3a91',
      `${id}/x`,
      `${id} `,
      id.toUpperCase(),
      '20261121-144055-7F3A91',
      `${id}\n`,
    ]) {
      expect(isBackupId(other)).toBe(false);
    }
  });
});
