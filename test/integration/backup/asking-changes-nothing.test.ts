import { join } from 'node:path';
import { MockActivityEnvironment } from '@temporalio/testing';
import { expect, test, vi } from 'vitest';
import { createBackupCatalog } from '../../../activities/backup/backup-catalog.ts';
import { createBackupKey } from '../../../activities/backup/backup-key.ts';
import { createBackupKeys } from '../../../activities/backup/backup-keys.ts';
import { createDirectoryDestination } from '../../../activities/backup/directory-destination.ts';
import { createBackupRequestActivities } from '../../../activities/backup-request-activities.ts';
import { openFileStore } from '../../../activities/store/file-store.ts';
import { createSecretBox } from '../../../activities/store/secret-box.ts';
import { loadStoreKey } from '../../../activities/store/store-key.ts';
import { scratchOfTest } from '../../scratch.ts';
import { running } from '../../unit/domain/recovery/recoveries.ts';

const run = <T>(work: () => Promise<T>): Promise<T> => new MockActivityEnvironment().run(work);

const etcdTools = () => ({ etcd: '', etcdctl: '', etcdutl: '' });

async function setUp() {
  const folder = scratchOfTest();
  const box = createSecretBox(await loadStoreKey(join(folder, 'key.json')));
  const keys = createBackupKeys({ store: await openFileStore(join(folder, 'store')), box, now: () => 1 });
  const destination = createDirectoryDestination({ path: join(folder, 'backups'), create: true });
  const remove = vi.fn<() => Promise<void>>();
  const schedules = {
    ensure: async () => undefined,
    remove,
    find: async () => undefined,
    pause: async () => false,
    trigger: async () => false,
    findFailure: async () => undefined,
  };
  const cluster = running(1, 0);
  const clusters = { find: async () => cluster };
  const activities = createBackupRequestActivities({
    clusters,
    catalog: createBackupCatalog(destination),
    destination,
    keys,
    schedules,
    box,
    etcdTools,
    now: () => 1,
  });
  return { activities, keys, schedules, identity: cluster.identity };
}

test('listing backups creates no backup key, so a key imported later seals the next backup', async () => {
  const { activities, keys, identity } = await setUp();
  expect(await run(() => activities.observeBackups({ cluster: identity.name, uid: identity.uid }))).toEqual({ count: 0 });
  expect(await keys.list()).toEqual([]);
  const given = createBackupKey(0);
  await keys.import([given], 'somebody');
  expect(await keys.ensureCurrent()).toEqual(given);
});

test("a backup request from the schedule of an earlier cluster with the same name does not change the new cluster's schedule", async () => {
  const { activities, schedules, identity } = await setUp();
  await expect(run(() => activities.findBackupSource({ cluster: identity.name, uid: 'uid-before' }))).rejects.toMatchObject({
    name: 'ClusterNotFoundError',
    message: expect.stringContaining('--remove'),
  });
  expect(schedules.remove).not.toHaveBeenCalled();
});
