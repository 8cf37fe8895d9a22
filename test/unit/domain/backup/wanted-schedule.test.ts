import { expect, test } from 'vitest';
import { HOSTS_BACKUP_SCHEDULE, type BackupSchedule } from '../../../../api/backup-schedule.ts';
import { defined } from '../../../../api/defined.ts';
import { generateManifest } from '../../../../api/generate/manifest.ts';
import { parseManifest } from '../../../../api/read/parse-manifest.ts';
import { versions } from '../../../../api/versions.mjs';
import type { ScheduleRequest } from '../../../../domain/backup/backup-view.ts';
import { isBackupExpected, wantedSchedule, warnOfKeptSchedule } from '../../../../domain/backup/wanted-schedule.ts';
import { resultOf } from '../../../../domain/commands/command.ts';
import { schedule } from '../../../../domain/commands/schedule.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import { mapOwners } from '../../../../domain/state/owner.ts';
import { recovering, running } from '../recovery/recoveries.ts';
import { accepted, now } from '../support/clusters.ts';
import { actor, applying } from '../support/commands.ts';

const inDocker = running(1, 1);
const onHosts = (backupSchedule?: BackupSchedule): ClusterState => ({
  ...inDocker,
  desired: {
    ...mapOwners(inDocker.desired, (wanted) => ({ ...wanted, infrastructure: { extraMounts: [], ssh: {} } })),
    ...defined({ backupSchedule }),
  },
});
const forYears = { ...HOSTS_BACKUP_SCHEDULE, name: 'long', keep: { last: 4, hourly: 24, daily: 1000 } };
const command = (state: ClusterState, change: ScheduleRequest) => accepted(schedule(state, { change, actor }, now));

test('a cluster on hosts without a schedule gets the one that generate writes, and a cluster in Docker gets none', () => {
  const options = { name: 'default', kubernetesVersion: versions.kubernetes, controlPlaneMachineCount: 1, workerMachineCount: 0 };
  const generated = parseManifest(generateManifest({ ...options, infrastructure: 'ssh' }));
  expect(generated).toMatchObject({ cluster: { backupSchedule: wantedSchedule(onHosts())?.schedule ?? 'none' } });
  expect(wantedSchedule(inDocker)).toBeUndefined();
});

test('a removed default stays removed, and a paused one paused, until a command takes that back', () => {
  const removed = command(onHosts(), { kind: 'remove' });
  expect(wantedSchedule(removed)).toBeUndefined();
  expect(wantedSchedule(command(removed, { kind: 'remove' }))).toBeUndefined();
  expect(wantedSchedule(command(removed, { kind: 'set', schedule: {} }))?.schedule.drillEveryMs).toBe(168 * 3_600_000);
  expect(resultOf(applying(removed, onHosts(forYears).desired))).toBe('started');
  const paused = command(onHosts(), { kind: 'pause', paused: true });
  expect(wantedSchedule(paused)?.schedule.paused).toBe(true);
  expect(wantedSchedule(command(paused, { kind: 'pause', paused: false }))?.schedule).toEqual(HOSTS_BACKUP_SCHEDULE);
});

test('a schedule that leaves the manifest goes on without its pause, the plan says so, and a later manifest may replace it', () => {
  const before = onHosts({ ...forYears, paused: true });
  const after = accepted(applying(before, onHosts().desired));
  expect(wantedSchedule(after)?.schedule).toEqual(forYears);
  expect(warnOfKeptSchedule(before, after)).toEqual([expect.stringMatching(/keeps its backup schedule .* --remove$/)]);
  expect(resultOf(applying(after, onHosts(HOSTS_BACKUP_SCHEDULE).desired))).toBe('started');
});

test('a backup is expected once a cluster on hosts is created or its creation is Blocked, but not during a recovery', () => {
  const creating = accepted(applying(undefined, onHosts().desired));
  const serving = { ...creating, machines: inDocker.machines };
  const blocked = { ...serving, operations: creating.operations.map((operation) => ({ ...operation, phase: 'Blocked' as const })) };
  const restoring = { ...recovering(inDocker), desired: onHosts().desired };
  expect([onHosts(), blocked].map(isBackupExpected)).toEqual([true, true]);
  expect([inDocker, creating, serving, restoring].map(isBackupExpected)).toEqual([false, false, false, false]);
});
