import { readdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { Readable } from 'node:stream';
import { afterEach, expect, test, vi } from 'vitest';
import { createBackupKey } from '../../../activities/backup/backup-key.ts';
import { verifyBackup } from '../../../activities/backup/verify-backup.ts';
import { scratchOfTest } from '../../scratch.ts';
import { demo, openBackups, run } from './open-backups.ts';

const key = createBackupKey(1);
const [older, newest] = ['20261121-100000-aaaaaa', '20261121-120000-aaaaaa'] as const;

afterEach(() => void vi.unstubAllEnvs());

async function setUp() {
  const { activities, keys, put } = await openBackups();
  await keys.import([key], 'tester');
  await put(key, older, 0);
  return {
    path: await put(key, newest, 1),
    verify: (restore = false) => run(() => activities.verifyBackup({ cluster: 'demo', id: newest, restore })),
    observe: () => run(() => activities.observeBackups({ cluster: 'demo', uid: demo.uid })),
    list: () => run(() => activities.listBackups({ cluster: 'demo' })),
    remove: () => run(() => activities.deleteBackup({ cluster: 'demo', id: newest })),
    choose: () => run(() => activities.checkBackup({ cluster: 'demo' })),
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
  expect(backups).toMatchObject([{ id: newest, damaged: { at: 1000, reason: expect.stringContaining('altered') } }, { id: older }]);
  expect(unreadable).toEqual([]);
  expect(await choose()).toMatchObject({ id: older, passedOver: [newest] });

  // Replaces the damaged backup file with an intact copy, so that the next verification succeeds.
  await writeFile(path, whole);
  await verify();
  expect(await observe()).toMatchObject({ count: 2, newest: { id: newest } });
  expect(await choose()).not.toHaveProperty('passedOver');

  await writeFile(path, damaged.subarray(0, -100));
  await expect(verify()).rejects.toMatchObject({ name: expect.stringMatching(/Backup(Damaged|Truncated)Error/) });
  await remove();
  expect(await readdir(dirname(path))).toEqual([`${older}.slipway-backup`]);
});

test('a backup stays usable if its test restore could not even be started on the host', async () => {
  const { verify, observe, choose } = await setUp();
  await expect(verify(true)).rejects.toMatchObject({ name: 'RestoreNotTriedError' });
  vi.stubEnv('TMPDIR', join(scratchOfTest(), 'not-there'));
  await expect(verify(true)).rejects.toMatchObject({ name: 'RestoreNotTriedError', message: expect.stringContaining('ENOENT') });
  expect(await observe()).toMatchObject({ count: 2, newest: { id: newest } });
  expect(await choose()).toMatchObject({ id: newest });
});

test('verifying a backup closes its file if the host has no temporary folder for the test restore', async () => {
  vi.stubEnv('TMPDIR', join(scratchOfTest(), 'not-there'));
  const object = Readable.from([]);
  const request = { object, where: 'the backup', keys: [], bytes: 0, signal: new AbortController().signal, onPhase: () => undefined };
  await expect(verifyBackup({ ...request, restore: () => expect.unreachable() })).rejects.toMatchObject({ name: 'RestoreNotTriedError' });
  expect(object.destroyed).toBe(true);
});
