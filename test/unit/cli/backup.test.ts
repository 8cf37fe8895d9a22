import { describe, expect, test } from 'vitest';
import { keepArgument } from '../../../cli/backup/keep-argument.ts';
import { readChange, type ScheduleFlags } from '../../../cli/backup/schedule.ts';
import { renderBackups } from '../../../cli/backup/show-backups.ts';
import { formatBytes } from '../../../cli/render/bytes.ts';
import type { ListedBackup } from '../../../domain/backup/backup-view.ts';

describe('slipway backup schedule', () => {
  test.for<readonly [string, Partial<ScheduleFlags>, object]>([
    ['without a flag, only shows the schedule', {}, { kind: 'show' }],
    ['--cron sets the schedule, with its spaces normalized', { cron: ' 0  3 * * * ' }, { kind: 'set', schedule: { cron: '0 3 * * *' } }],
    [
      'sets which backups to keep',
      { keep: { last: 1, hourly: 0, daily: 0 } },
      { kind: 'set', schedule: { keep: { last: 1, hourly: 0, daily: 0 } } },
    ],
    [
      'sets a time zone together with the schedule',
      { cron: 'CRON_TZ=Europe/Berlin @daily' },
      { kind: 'set', schedule: { cron: '0 0 * * *', timeZone: 'Europe/Berlin' } },
    ],
    ['sets only a time zone', { timeZone: 'Europe/Berlin' }, { kind: 'set', schedule: { timeZone: 'Europe/Berlin' } }],
    ['--pause pauses the schedule', { pause: true }, { kind: 'pause', paused: true }],
    ['--resume resumes the schedule', { resume: true }, { kind: 'pause', paused: false }],
    ['--trigger requests a backup now', { trigger: true }, { kind: 'trigger' }],
    ['--remove removes the schedule', { remove: true }, { kind: 'remove' }],
  ])('the CLI reads the flags of "slipway backup schedule": %s', ([, flags, change]) => {
    expect(readChange({ ...flags, output: 'table' })).toEqual(change);
  });

  test.for<readonly [string, Partial<ScheduleFlags>, string]>([
    ['giving two actions at once', { pause: true, trigger: true }, 'give only one of'],
    ['a new schedule together with --pause', { cron: '* * * * *', pause: true }, 'give only one of'],
    ['a cron expression with seconds', { cron: '* * * * * *' }, 'has 6 fields'],
    ['an unknown time zone', { timeZone: 'Berlin' }, '--time-zone "Berlin" is not the name of a time zone'],
    ['giving a time zone twice', { cron: 'TZ=UTC @daily', timeZone: 'UTC' }, 'both --cron and --time-zone name a time zone'],
    ['a maximum age of one second', { maxAge: 1000 }, '--max-age must be at least a minute'],
  ])('in "slipway backup schedule", %s is refused', ([, flags, message]) => {
    expect(() => readChange({ ...flags, output: 'table' })).toThrow(
      expect.objectContaining({ name: 'UsageError', message: expect.stringContaining(message) }),
    );
  });

  test('backup schedule --keep accepts any of last, hourly and daily', () => {
    expect(keepArgument('daily=30, last=2')).toEqual({ last: 2, hourly: 24, daily: 30 });
    expect(keepArgument('3')).toEqual({ last: 3, hourly: 0, daily: 0 });
  });

  test.each(['', '0', '-3', '1001', '3.5', 'last=0', 'last=-1', 'weekly=3', 'last', 'hourly=9999', 'last=2;daily=1', 'last=1e3'])(
    'backup schedule --keep refuses %j',
    (wrong) => {
      expect(() => keepArgument(wrong)).toThrow(/use for example|is a number from/);
    },
  );
});

test('the CLI lists backups with the facts needed to choose one', () => {
  const now = Date.UTC(2026, 10, 21, 15);
  const backup = {
    formatVersion: 1,
    id: '20261121-144055-x7k2p9',
    origin: 'scheduled',
    cluster: { installation: 'i', name: 'demo', uid: 'uid' },
    createdAt: now - 90_000,
    kubernetesVersion: 'v1.34.4',
    etcd: { version: '3.6.5', machine: 'demo-cp-1', revision: 1234, hash: 'fec1a3b2', totalKeys: 321, bytes: 5_000_000, sha256: '0' },
    writtenBy: '0.0.1',
    compression: 'zstd',
    keyId: '0123456789abcdef',
    bytes: 1_300_000,
  } as const;
  const table = (listed: ListedBackup, wide = false): string => renderBackups({ backups: [listed] }, wide, now);
  expect(table(backup)).toBe(
    'ID                       AGE   ORIGIN      KUBERNETES   REVISION   SIZE     STATE\n20261121-144055-x7k2p9   90s   scheduled   v1.34.4      1234       1.3 MB   complete\n',
  );
  expect(table({ ...backup, damaged: { at: now, reason: 'chunk 3 was altered' } })).toContain('1.3 MB   damaged');
  expect(table(backup, true)).toContain('demo-cp-1   0123456789abcdef   uid');
});

test.for<readonly [number, string]>([
  [0, '0 B'],
  [999, '999 B'],
  [1000, '1.0 kB'],
  [1_340_000, '1.3 MB'],
  [2_000_000_000_000_000, '2000.0 TB'],
])('the CLI formats %i bytes as %s', ([bytes, text]) => {
  expect(formatBytes(bytes)).toBe(text);
});
