import { describe, expect, test } from 'vitest';
import { DEFAULT_BACKUP_SCHEDULE, type BackupSchedule } from '../../../../api/backup-schedule.ts';
import { wantedSchedule } from '../../../../domain/backup/wanted-schedule.ts';
import { schedule as scheduleCommand } from '../../../../domain/commands/schedule.ts';
import type { ScheduleRequest } from '../../../../domain/backup/backup-view.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import { userSettingsOf, standingOf } from '../../../../domain/state/standing.ts';
import { recovering, running } from '../recovery/recoveries.ts';
import { resultOf } from '../../../../domain/commands/command.ts';
import { accepted } from '../support/clusters.ts';
import type { CommandedSchedule } from '../../../../domain/state/schedules.ts';
import { applying } from '../support/commands.ts';

const schedule = (cron: string, more: Partial<BackupSchedule> = {}): BackupSchedule => ({
  ...DEFAULT_BACKUP_SCHEDULE,
  name: 'command',
  cron,
  ...more,
});
const kept: CommandedSchedule = { schedule: schedule('5 * * * *'), actor: 'ada@laptop', at: 1 };
const plain = running(1, 1);
const commanded: ClusterState = { ...plain, backupSchedule: kept };
const inManifest = (state: ClusterState, cron: string): ClusterState => ({
  ...state,
  desired: { ...state.desired, backupSchedule: schedule(cron, { name: 'often' }) },
});

const decide = (state: ClusterState, change: ScheduleRequest, at = 1) => scheduleCommand(state, { change, actor: 'ada@laptop' }, at);
const set = (cron: string): ScheduleRequest => ({ kind: 'set', schedule: schedule(cron) });
const pause = (paused: boolean): ScheduleRequest => ({ kind: 'pause', paused });

describe('a backup schedule that is set by a CLI command, not by the manifest', () => {
  test.each<[string, ClusterState, ScheduleRequest, object]>([
    ['is stored', plain, set('5 * * * *'), { state: { backupSchedule: kept } }],
    ['replaces the previous one', commanded, set('6 * * * *'), { state: { backupSchedule: { schedule: schedule('6 * * * *') } } }],
    ['is unchanged if it is set again', commanded, set('5 * * * *'), { answer: { result: 'unchanged' } }],
    [
      'can be removed',
      commanded,
      { kind: 'remove' },
      { answer: { result: 'changed', message: 'the backup schedule is removed; existing backups are kept' } },
    ],
    ['a command to remove it changes nothing if none is set', plain, { kind: 'remove' }, { answer: { result: 'unchanged' } }],
    ['can be paused', commanded, pause(true), { state: { backupSchedule: { schedule: schedule('5 * * * *', { paused: true }) } } }],
    ['is unchanged by a resume if it is not paused', commanded, pause(false), { answer: { result: 'unchanged' } }],
    [
      "cannot replace the manifest's schedule",
      inManifest(plain, '7 * * * *'),
      set('5 * * * *'),
      { action: 'refuse', reasons: [expect.stringContaining('from its manifest (BackupSchedule often)')] },
    ],
    ["cannot remove the manifest's schedule", inManifest(plain, '7 * * * *'), { kind: 'remove' }, { action: 'refuse' }],
    ["is not created by pausing the manifest's schedule", inManifest(plain, '7 * * * *'), pause(true), { answer: { result: 'unchanged' } }],
    [
      'is refused while the cluster is being deleted',
      { ...plain, phase: 'Deleting' },
      set('5 * * * *'),
      { action: 'refuse', refusal: 'Conflict' },
    ],
  ])('a backup schedule from a CLI command %s', (_what, state, changeRequest, expected) => {
    expect(decide(state, changeRequest)).toMatchObject(expected);
  });

  test('pausing backups keeps their schedule, which continues afterwards', () => {
    const paused = accepted(decide(commanded, pause(true)));
    expect(accepted(decide(paused, pause(false))).backupSchedule).toEqual(kept);
  });

  test('a backup schedule set by a CLI command is used as long as the manifest defines none', () => {
    expect(wantedSchedule(plain)).toBeUndefined();
    expect(wantedSchedule(commanded)).toEqual({ schedule: kept.schedule, source: 'command', actor: 'ada@laptop' });
    expect(wantedSchedule(inManifest(commanded, '7 * * * *'))).toMatchObject({ source: 'manifest', schedule: { cron: '7 * * * *' } });
    const state = accepted(decide(plain, { kind: 'set', schedule: kept.schedule }));
    expect(state).not.toBe(plain);
    expect(userSettingsOf(standingOf(state))).toEqual({ backupSchedule: kept });
    expect(accepted(decide(state, { kind: 'remove' }, 2))).not.toHaveProperty('backupSchedule');
    expect(recovering(state).backupSchedule).toEqual(kept);
  });
});

describe('a command that gives only some settings of a backup schedule', () => {
  const usual = {
    name: 'command',
    cron: '*/10 * * * *',
    keep: { last: 4, hourly: 24, daily: 7 },
    maxAgeMs: 1_800_000,
    catchupWindowMs: 600_000,
  };
  const daily = { ...usual, cron: '0 3 * * *', maxAgeMs: 26 * 3_600_000, catchupWindowMs: 24 * 3_600_000 };
  const hourly = { ...usual, cron: '0 * * * *', catchupWindowMs: 3_600_000 };
  const paused = { ...usual, cron: '0 3 * * *', paused: true } as const;
  const inBerlin = { ...usual, timeZone: 'Europe/Berlin' };

  test.each<[string, BackupSchedule | undefined, Partial<BackupSchedule>, BackupSchedule]>([
    ['gives a new schedule the defaults', undefined, { cron: '0 3 * * *' }, daily],
    ['keeps the other settings, and a pause', paused, { maxAgeMs: 60_000 }, { ...paused, maxAgeMs: 60_000 }],
    [
      'adapts the default maxAge and catch-up window to a new cron expression',
      usual,
      { cron: '0 * * * *' },
      { ...hourly, maxAgeMs: 80 * 60_000 },
    ],
    ['keeps a maxAge that the user has set', { ...usual, maxAgeMs: 7_200_000 }, { cron: '0 * * * *' }, { ...hourly, maxAgeMs: 7_200_000 }],
    ['keeps the time zone if none is given', inBerlin, { keep: usual.keep }, inBerlin],
    ['replaces the time zone if one is given', inBerlin, { timeZone: 'UTC' }, usual],
  ])('setting only some fields of a backup schedule %s', (_what, before, given, expected) => {
    const state = before === undefined ? plain : { ...plain, backupSchedule: { ...kept, schedule: before } };
    expect(accepted(decide(state, { kind: 'set', schedule: given })).backupSchedule?.schedule).toEqual(expected);
  });

  test('two commands that change different settings of a backup schedule both take effect', () => {
    const first = accepted(decide(commanded, { kind: 'set', schedule: { timeZone: 'Europe/Berlin' } }));
    const second = accepted(decide(first, { kind: 'set', schedule: { maxAgeMs: 60_000 } }));
    expect(second.backupSchedule?.schedule).toEqual({ ...kept.schedule, timeZone: 'Europe/Berlin', maxAgeMs: 60_000 });
  });
});

const apply = (state: ClusterState, cron: string, flags = {}) => applying(state, inManifest(plain, cron).desired, flags);

describe('a manifest with a backup schedule', () => {
  test('an apply refuses to overwrite a backup schedule that a command has set, unless --force is given', () => {
    expect(apply(commanded, '7 * * * *')).toEqual({
      action: 'refuse',
      refusal: 'Conflict',
      reasons: [
        'BackupSchedule often: ada@laptop set another schedule of backups since the last apply (5 * * * *; they differ in cron); --force overrides that',
      ],
    });
    expect(resultOf(apply(commanded, '7 * * * *', { force: true }))).toBe('started');
    expect(resultOf(apply(commanded, '5 * * * *'))).toBe('started');
    expect(resultOf(apply(plain, '7 * * * *'))).toBe('started');
  });

  test('if a manifest defines the same backup schedule as an earlier CLI command, the schedule then belongs to the manifest', () => {
    const state = accepted(apply(commanded, '5 * * * *'));
    expect(state).not.toHaveProperty('backupSchedule');
    expect(wantedSchedule(state)).toMatchObject({ source: 'manifest', schedule: { name: 'often' } });
  });

  test('a manifest without a backup schedule keeps the one that a command has set', () => {
    expect(resultOf(applying(commanded, plain.desired))).toBe('unchanged');
  });
});
