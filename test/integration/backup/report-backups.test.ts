import { writeFile } from 'node:fs/promises';
import { expect, test, vi } from 'vitest';
import { createBackupKey } from '../../../activities/backup/backup-key.ts';
import { createBackupReportActivities } from '../../../activities/entry/backup-report-activities.ts';
import { recordOf } from '../../../stored/cluster-record.ts';
import { HOSTS_BACKUP_SCHEDULE as usual } from '../../../api/backup-schedule.ts';
import { backupRows } from '../../../cli/local/backup-status.ts';
import { makeBackupId } from '../../../domain/backup/backup-id.ts';
import type { ClusterState } from '../../../domain/state/cluster-state.ts';
import { mapOwners } from '../../../domain/state/owner.ts';
import { running } from '../../unit/domain/recovery/recoveries.ts';
import { demo, openBackups, run } from './open-backups.ts';

const key = createBackupKey(1);

function onHosts(controlPlanes = 3): ClusterState {
  const state = running(controlPlanes, 0);
  const desired = mapOwners(state.desired, (wanted) => ({ ...wanted, infrastructure: { extraMounts: [], ssh: {} } }));
  return { ...state, identity: demo, desired };
}

const withSlipway = ({ machines, ...state }: ClusterState): ClusterState => ({
  ...state,
  machines: machines.map((machine, index) => (index === 0 ? { ...machine, runsSlipway: true } : machine)),
});

async function setUp() {
  const backups = await openBackups();
  await backups.keys.import([key], 'tester');
  const report = (state: ClusterState) =>
    run(() =>
      createBackupReportActivities({ ...backups, now: Date.now, records: { list: async () => [recordOf(state)] } }).reportBackups(),
    );
  return {
    ...backups,
    report,
    judge: async (state: ClusterState) =>
      (await report(state)).findings.map(({ reason, isUsable }) => `${reason}${isUsable ? ', usable' : ''}`),
    backUp: (minutesAgo: number, withKey = key) => {
      const at = Date.now() - minutesAgo * 60_000;
      return backups.put(withKey, makeBackupId({ at, random: 'abcdef12-3456' }), at);
    },
  };
}

test('a cluster on hosts has a usable backup only if one is recent, readable, and opens with a key of this installation', async () => {
  const { judge, backUp, destination } = await setUp();
  expect([await judge(onHosts()), await judge(running(1, 0))]).toEqual([['NoBackup'], []]);
  await backUp(-600);
  expect(await judge(onHosts())).toEqual(['DatedAhead']);
  await backUp(40);
  await writeFile(await backUp(20), 'no backup');
  await writeFile(`${await backUp(15)}.damaged`, JSON.stringify({ at: 1, reason: 'altered' }));
  expect(await judge(onHosts())).toEqual(['TooOld']);
  await backUp(10, createBackupKey(2));
  expect(await judge(onHosts())).toEqual(['NoKey']);
  await backUp(5);
  const read = vi.spyOn(destination, 'readBeginning');
  expect(await judge(onHosts())).toEqual([]);
  expect(read).toHaveBeenCalledTimes(2);
  read.mockRejectedValue(new Error('the disk is gone'));
  expect(await judge(onHosts())).toEqual(['DestinationUnavailable']);
});

test('declining backups lifts the age limit but not the need for one, and a pause by command lifts neither', async () => {
  const { judge, backUp } = await setUp();
  const stored = { schedule: usual, actor: 'ada', at: 1 };
  const states: readonly ClusterState[] = [
    { ...onHosts(), backupSchedule: { ...stored, isRemoved: true } },
    { ...onHosts(), desired: { ...onHosts().desired, backupSchedule: { ...usual, paused: true } } },
    { ...onHosts(), backupSchedule: { ...stored, schedule: { ...usual, paused: true } } },
  ];
  expect((await Promise.all(states.map(judge))).flat()).toEqual(['NoBackup', 'NoBackup', 'NoBackup']);
  await backUp(10_000);
  expect((await Promise.all(states.map(judge))).flat()).toEqual(['Declined, usable', 'Declined, usable', 'TooOld']);
});

test("a backup on one of the cluster's hosts needs a copy, unless the cluster has no other host", async () => {
  const { judge, backUp, copies } = await setUp();
  await backUp(1);
  expect([await judge(withSlipway(onHosts())), await judge(withSlipway(onHosts(1)))]).toEqual([['OnOwnHost'], ['OnOwnHost, usable']]);
  await copies.save(demo.uid, { id: 'ID', machines: ['cp-2'] });
  expect(await judge(withSlipway(onHosts()))).toEqual([]);
  await copies.save(demo.uid, { id: 'ID', machines: [], problem: 'cp-2: no answer' });
  expect(await judge(withSlipway(onHosts()))).toEqual(['OnOwnHost']);
});

test('status names the cluster and the command, fails for a key that was never exported, and recalls a key file that waits', async () => {
  const { report, backUp, keys } = await setUp();
  expect(backupRows(await report(onHosts()), [])).toMatchObject([
    { name: 'backups/demo', healthy: false, next: 'slipway backup create cluster/demo' },
  ]);
  await backUp(1);
  expect(backupRows(await report(onHosts()), ['/keys/a.json'])).toMatchObject([
    { healthy: true, state: expect.stringContaining('a.json') },
  ]);
  await keys.rotate();
  expect(backupRows(await report(onHosts()), [])).toMatchObject([{ name: 'backup key', healthy: false }]);
  expect(backupRows(await report(running(1, 0)), [])).toEqual([]);
});
