import { describe, expect, test } from 'vitest';
import { backupCondition, type BackupFacts } from '../../../../domain/backup/backup-health.ts';

const MINUTE = 60_000;
const now = Date.UTC(2026, 10, 21, 12);
const key = { keyId: '0123456789abcdef', exportedAt: now - 100 };
const schedule = { cron: '*/10 * * * *', maxAgeMs: 30 * MINUTE, paused: false, since: now - 90 * MINUTE };
const at = (minutes: number) => ({ id: '20261121-110000-abcdef', createdAt: now - minutes * MINUTE });
const failure = { at: now, message: 'the disk is full' };
const daily = { ...schedule, cron: '0 2 * * *' };
const paused = { ...schedule, paused: true };
const unexported = { keyId: key.keyId };

/** Three scheduled backups with an exported key, the newest of them this many minutes old. */
const aged = (minutes: number, facts: Partial<BackupFacts> = {}): BackupFacts => ({
  count: 3,
  newest: at(minutes),
  schedule,
  key,
  ...facts,
});

describe("the health check reports a cluster's backups as", () => {
  test.for<readonly [string, BackupFacts, string, RegExp]>([
    [
      'healthy while the newest is young enough',
      aged(29),
      'True/Fresh',
      /3 backups, the newest .* 29m old; the schedule is \*\/10 \* \* \* \* \(UTC\)$/,
    ],
    [
      'healthy 31 minutes after a daily backup, even if an earlier release stored a shorter age limit',
      aged(31, { schedule: { ...daily, timeZone: 'Europe/Berlin' } }),
      'True/Fresh',
      /31m old; the schedule is 0 2 \* \* \* \(Europe\/Berlin\)$/,
    ],
    ['of unknown age if the newest is dated ahead', aged(-120), 'False/DatedAhead', /dated 2h00m ahead.*slipway backup create/],
    ['too old if the daily backup is missing', aged(27 * 60, { schedule: daily }), 'False/TooOld', /27h00m old, the limit is 26h00m$/],
    [
      'healthy if a recent backup exists although the last attempt failed, and names that failure',
      aged(29, { failure }),
      'True/Fresh',
      /the last attempt failed: the disk is full/,
    ],
    [
      'too old if the newest is older than the age limit',
      aged(31, { failure }),
      'False/TooOld',
      /is 31m old, the limit is 30m; the last attempt failed: the disk is full$/,
    ],
    [
      'too old if the newest is past the age limit, and also says that the backup key was never exported',
      aged(91, { key: unexported }),
      'False/TooOld',
      /1h31m old.*never exported/,
    ],
    [
      'not healthy until the backup key was exported',
      aged(1, { key: unexported }),
      'False/KeyNotExported',
      /0123456789abcdef was never exported.*slipway backup key export -f FILE$/,
    ],
    ['not healthy if no key decrypts them', { count: 3, newest: at(1), schedule }, 'False/NoKey', /lacks the key/],
    ['missing if there is neither a backup nor a backup key', { count: 0 }, 'False/NoBackup', /slipway backup create/],
    ['missing if there is none yet, and names the schedule', { count: 0, schedule, key }, 'False/NoBackup', /the schedule is \*\/10/],
    [
      'missing if there is neither a backup nor a schedule, and suggests commands for both',
      { count: 0, key },
      'False/NoBackup',
      /slipway backup create cluster\/demo, .* slipway backup schedule cluster\/demo$/,
    ],
    [
      'healthy if there is no schedule and the newest is less than a day old',
      { count: 1, newest: at(23 * 60), key },
      'True/Fresh',
      /23h00m old$/,
    ],
    [
      'too old if there is no schedule and the newest is more than a day old',
      { count: 1, newest: at(25 * 60), key },
      'False/TooOld',
      /25h00m old, the limit is 24h00m/,
    ],
    ['healthy if the newest undamaged one is recent', aged(29, { damaged: ['d1'] }), 'True/Fresh', /29m old.*; damaged: d1/],
    ['too old if all recent ones are damaged', aged(31, { damaged: ['d1'] }), 'False/TooOld', /is 31m old, the limit is 30m; damaged: d1$/],
    ['missing if all are damaged', { count: 0, key, damaged: ['d1'] }, 'False/NoBackup', /no good backup.*damaged: d1/],
    [
      'healthy but paused if the schedule is paused and the newest is recent',
      aged(5, { schedule: paused }),
      'True/SchedulePaused',
      /paused/,
    ],
    [
      'too old if the newest is past the age limit, and says that the schedule is paused',
      aged(50, { schedule: paused }),
      'False/TooOld',
      /the schedule is paused/,
    ],
    [
      'healthy even if older ones could not be removed',
      { count: 9, newest: at(5), key, failure: { at: 1, message: 'may not delete', isStored: true } },
      'True/Fresh',
      /; older ones could not be removed: may not delete$/,
    ],
    [
      'not healthy while the destination does not answer',
      { count: 0, problem: 'no such bucket', schedule, key },
      'False/DestinationUnavailable',
      /no such bucket/,
    ],
  ])("a cluster's backups are reported as %s", ([, facts, expected, message]) => {
    const condition = backupCondition('demo', facts, now);
    expect(`${condition.status}/${condition.reason}`).toBe(expected);
    expect(condition.message).toMatch(message);
  });
});
