import { randomBytes } from 'node:crypto';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { Readable } from 'node:stream';
import { MockActivityEnvironment } from '@temporalio/testing';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { backupKeyOf, createBackupCatalog } from '../../../activities/backup/backup-catalog.ts';
import { createBackupKey } from '../../../activities/backup/backup-key.ts';
import { createBackupKeys } from '../../../activities/backup/backup-keys.ts';
import { createDirectoryDestination } from '../../../activities/backup/directory-destination.ts';
import { createBackupRequestActivities } from '../../../activities/backup-request-activities.ts';
import { verifyBackup } from '../../../activities/backup/verify-backup.ts';
import { createRecoveryRequestActivities } from '../../../activities/recovery-request-activities.ts';
import { openFileStore } from '../../../activities/store/file-store.ts';
import { createSecretBox } from '../../../activities/store/secret-box.ts';
import { loadStoreKey } from '../../../activities/store/store-key.ts';
import { scratchOfTest } from '../../scratch.ts';
import { etcdSnapshot, sampleObject, streamOf, wholeParts } from './sample-backup.ts';

const key = createBackupKey(1);
const demo = { installation: 'test', name: 'demo', uid: 'uid-demo' };
const [older, newest] = ['20261121-100000-aaaaaa', '20261121-120000-aaaaaa'] as const;
const { signal } = new AbortController();
let folder: string;

beforeEach(() => void (folder = scratchOfTest()));
afterEach(() => void vi.unstubAllEnvs());

/** Substitutes for etcd's programs, all of which fail. */
const etcdTools = () => ({ etcd: '/bin/false', etcdctl: '/bin/false', etcdutl: '/bin/false' });
const run = <T>(work: () => Promise<T>): Promise<T> => new MockActivityEnvironment().run(work);

async function setUp() {
  const box = createSecretBox(await loadStoreKey(join(folder, 'key.json')));
  const keys = createBackupKeys({ store: await openFileStore(join(folder, 'store')), box, now: () => 1000 });
  await keys.import([key], 'tester');
  const destination = createDirectoryDestination({ path: join(folder, 'backups'), create: true });
  for (const [index, id] of [older, newest].entries()) {
    const object = await sampleObject(key, wholeParts(etcdSnapshot(randomBytes(512 * 8))), { id, createdAt: index, cluster: demo });
    await destination.put(backupKeyOf(demo, id), streamOf(object), { signal, onProgress: () => undefined });
  }
  const catalog = createBackupCatalog(destination);
  const schedules = {
    ensure: async () => undefined,
    remove: async () => undefined,
    find: async () => undefined,
    pause: async () => false,
    trigger: async () => false,
    findFailure: async () => undefined,
  };
  const requests = createBackupRequestActivities({
    clusters: { find: async () => undefined },
    catalog,
    destination,
    keys,
    schedules,
    box,
    etcdTools,
    now: () => 5,
  });
  const recovery = createRecoveryRequestActivities({ catalog, destination, keys, box });
  return {
    path: join(folder, 'backups', backupKeyOf(demo, newest)),
    verify: (restore = false) => run(() => requests.verifyBackup({ cluster: 'demo', id: newest, restore })),
    observe: () => run(() => requests.observeBackups({ cluster: 'demo', uid: demo.uid })),
    list: () => run(() => requests.listBackups({ cluster: 'demo' })),
    remove: () => run(() => requests.deleteBackup({ cluster: 'demo', id: newest })),
    choose: () => run(() => recovery.checkBackup({ cluster: 'demo' })),
  };
}

test('a backup that a verification has found damaged does not count as usable until another verification succeeds', async () => {
  const { path, verify, observe, list, remove, choose } = await setUp();
  expect(await observe()).toMatchObject({ count: 2, newest: { id: newest } });
  const whole = await readFile(path);
  const damaged = Buffer.from(whole);
  damaged.writeUInt8(damaged.readUInt8(damaged.length - 20) ^ 1, damaged.length - 20);
  await writeFile(path, damaged);
  for (const _ of [1, 2]) await expect(verify()).rejects.toMatchObject({ name: 'BackupDamagedError' });

  expect(await observe()).toMatchObject({ count: 1, newest: { id: older }, damaged: [newest] });
  const { backups, unreadable } = await list();
  expect(backups).toMatchObject([{ id: newest, damaged: { at: 5, reason: expect.stringContaining('altered') } }, { id: older }]);
  expect(unreadable).toEqual([]);
  expect(await choose()).toMatchObject({ id: older, passedOver: [newest] });

  // The damaged file has been replaced with an intact copy.
  await writeFile(path, whole);
  await verify();
  expect(await observe()).toMatchObject({ count: 2, newest: { id: newest } });
  expect(await choose()).not.toHaveProperty('passedOver');

  await writeFile(path, damaged.subarray(0, -100));
  await expect(verify()).rejects.toMatchObject({ name: /Backup(Damaged|Truncated)Error/ });
  await remove();
  expect(await readdir(dirname(path))).toEqual([`${older}.slipway-backup`]);
});

test('a backup stays usable if its test restore could not even be started on the host', async () => {
  const { verify, observe, choose } = await setUp();
  await expect(verify(true)).rejects.toMatchObject({ name: 'RestoreNotTriedError' });
  vi.stubEnv('TMPDIR', join(folder, 'not-there'));
  await expect(verify(true)).rejects.toMatchObject({ name: 'RestoreNotTriedError', message: expect.stringContaining('ENOENT') });
  expect(await observe()).toMatchObject({ count: 2, newest: { id: newest } });
  expect(await choose()).toMatchObject({ id: newest });
});

test('verifying a backup closes its file if the host has no temporary folder for the test restore', async () => {
  vi.stubEnv('TMPDIR', join(folder, 'not-there'));
  const object = Readable.from([]);
  const request = { object, where: 'the backup', keys: [], bytes: 0, signal: new AbortController().signal, onPhase: () => undefined };
  await expect(verifyBackup({ ...request, restore: () => expect.unreachable() })).rejects.toMatchObject({ name: 'RestoreNotTriedError' });
  expect(object.destroyed).toBe(true);
});
