import { ApplicationFailure } from '@temporalio/common';
import { expect, test } from 'vitest';
import type { SnapshotTask } from '../../activities/entry/backup-activities.ts';
import { createBackupSchedules } from '../../activities/temporal/backup-schedules.ts';
import type { BackupResult } from '../../domain/backup/backup-view.ts';
import { backupScheduleId, type BackupInput } from '../../workflows/contracts/backup-contracts.ts';
import { controlTaskQueue, workflowTypes } from '../../workflows/contracts/contracts.ts';
import { clusterNameKey } from '../../workflows/contracts/search-attributes.ts';
import { createFakeWorld } from './fake-activities.ts';
import { useClusters } from './use-clusters.ts';

const { env, ask, startWorld } = useClusters();

/** Fake activities with which taking a backup always succeeds. */
const taking = {
  chooseSnapshotMember: async () => ({ machine: 'kept-cp', reasons: ['healthy'] }),
  takeSnapshot: async () => ({ etcd: {}, files: { bytes: 1, sha256: 'a' } }),
  uploadBackup: async ({ id }: { readonly id: string }) => ({ id }),
  discardSnapshot: async () => undefined,
};
const asking = {
  findBackupSource: async () => ({
    identity: { installation: 'test', name: 'kept', uid: 'uid-kept' },
    host: 'local',
    machines: [{ name: 'kept-cp' }],
    leaving: [],
    files: [],
  }),
  observeBackups: async () => ({ count: 1 }),
  pruneBackups: async () => {
    throw ApplicationFailure.create({ nonRetryable: true, type: 'BackupCredentialsError', message: 'may not delete' });
  },
};

test('a backup succeeds with a warning if the destination does not allow older backups to be removed', async () => {
  await using _world = await startWorld(createFakeWorld({ control: asking, host: taking }));
  const input: BackupInput = { cluster: 'kept', origin: 'scheduled', actor: 'schedule often', keep: { last: 1, hourly: 0, daily: 0 } };
  const result = await env().client.workflow.execute<(input: BackupInput) => Promise<BackupResult>>(workflowTypes.backup, {
    workflowId: 'cluster/kept/backup/1',
    taskQueue: controlTaskQueue,
    args: [input],
    typedSearchAttributes: [{ key: clusterNameKey, value: 'kept' }],
  });
  expect(result).toMatchObject({ removed: [], notRemoved: 'may not delete' });
  const start = {
    workflowType: workflowTypes.backup,
    taskQueue: controlTaskQueue,
    scheduleId: backupScheduleId,
    workflowId: (name: string) => name,
    searchAttributes: () => [],
  };
  const schedules = createBackupSchedules({ client: env().client, start });
  await expect.poll(() => schedules.findFailure('kept')).toMatchObject({ message: 'may not delete', isStored: true });
});

test('of several survivors, the one with the highest revision is backed up, one that fails is named, and no snapshot stays', async () => {
  const revisions: Readonly<Record<string, number>> = { a: 7, b: 9, c: 8 };
  const names = ['a', 'b', 'c', 'full'];
  const discarded: string[] = [];
  const host = {
    chooseSnapshotMember: async () => ({ survivors: names.map((machine) => ({ machine })) }),
    takeSnapshot: async ({ machine: { name } }: SnapshotTask) => {
      if (name === 'full') throw ApplicationFailure.create({ type: 'SnapshotFailedError', message: 'no space' });
      return { etcd: { revision: revisions[name] } };
    },
    uploadBackup: async ({ machine }: SnapshotTask) => ({ etcd: { machine: machine.name } }),
    discardSnapshot: async ({ machine }: SnapshotTask) => discarded.push(machine.name),
  };
  const findBackupSource = async () => ({ ...(await asking.findBackupSource()), machines: names.map((name) => ({ name })) });
  await using _world = await startWorld(createFakeWorld({ control: { findBackupSource }, host }));
  const result = await ask('backupForRecovery', { cluster: 'kept', of: 'survivor', actor: 'tester' });
  expect(result).toMatchObject({ backup: { etcd: { machine: 'b' } }, skipped: [expect.stringContaining('no space')] });
  expect(discarded.toSorted()).toEqual(names);
});
