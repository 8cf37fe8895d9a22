import { join } from 'node:path';
import { MockActivityEnvironment } from '@temporalio/testing';
import { vi } from 'vitest';
import { createBackupRequestActivities } from '../../../activities/entry/backup-request-activities.ts';
import { backupKeyOf, createBackupCatalog } from '../../../activities/backup/backup-catalog.ts';
import type { BackupKey } from '../../../activities/backup/backup-key.ts';
import { createRetiredKeys } from '../../../activities/backup/retired-keys.ts';
import { createBackupKeys } from '../../../activities/backup/backup-keys.ts';
import { createDirectoryDestination } from '../../../activities/backup/directory-destination.ts';
import { createRecoveryRequestActivities } from '../../../activities/entry/recovery-request-activities.ts';
import { running } from '../../unit/domain/recovery/recoveries.ts';
import { openTestStore } from '../store/open-store.ts';
import { etcdSnapshot, sampleObject, streamOf, wholeParts } from './sample-backup.ts';
import { createBackupCopies } from '../../../activities/store/backup-copies.ts';
import { createClusterSecrets } from '../../../activities/store/cluster-secrets.ts';
import { createDrillRecords } from '../../../activities/store/drill-records.ts';

export const demo = { installation: 'test', name: 'demo', uid: 'uid-demo' };

/** Runs `work` in a mock Temporal activity context. */
export const run = <T>(work: () => Promise<T>): Promise<T> => new MockActivityEnvironment().run(work);

const now = () => 1000;

/** Substitutes for etcd's programs, all of which fail. */
const etcdTools = () => ({ etcd: '/bin/false', etcdctl: '/bin/false', etcdutl: '/bin/false' });

/** Opens a store without backup keys and an empty backup directory, with the activities that use them. Cluster "demo" exists. */
export async function openBackups() {
  const { folder, store, box } = await openTestStore();
  const destination = createDirectoryDestination({ path: join(folder, 'backups'), create: true });
  const schedules = {
    ensure: async () => undefined,
    remove: vi.fn<() => Promise<void>>(),
    find: async () => undefined,
    pause: async () => false,
    trigger: async () => false,
    findFailure: async () => undefined,
  };
  const [catalog, keys] = [createBackupCatalog(destination), createBackupKeys({ store, box, now })];
  const services = {
    box,
    destination,
    catalog,
    keys,
    retired: createRetiredKeys(store, destination),
    schedules,
    copies: createBackupCopies(store),
    drills: createDrillRecords(store),
    now,
    recorders: { flush: async () => undefined, observe: async () => ({ open: [], problem: undefined }), lookAgain: () => undefined },
    etcdTools: async () => etcdTools(),
    workerVersion: '0.0.0-test',
    records: { findByName: async () => undefined, load: async () => undefined },
    secrets: createClusterSecrets({ store, box }),
    clusters: { find: async () => running(1, 0) },
  };
  return {
    ...services,
    folder,
    activities: { ...createBackupRequestActivities(services, services.etcdTools), ...createRecoveryRequestActivities(services) },
    /** Stores a valid backup, and returns the path of its file. */
    put: async (key: BackupKey, id: string, createdAt = 0, cluster = demo): Promise<string> => {
      const object = await sampleObject(key, wholeParts(etcdSnapshot(Buffer.alloc(512 * 8, id))), { id, createdAt, cluster });
      await destination.put(backupKeyOf(cluster, id), streamOf(object), {
        signal: new AbortController().signal,
        onProgress: () => undefined,
      });
      return join(destination.location, backupKeyOf(cluster, id));
    },
  };
}
