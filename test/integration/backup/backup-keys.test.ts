import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createBackupKey, type BackupKey } from '../../../activities/backup/backup-key.ts';
import { seal } from '../../../api/secrets/sealed-box.ts';
import { demo, openBackups, run } from './open-backups.ts';
import { sampleId } from './sample-backup.ts';

test('simultaneous requests for the first backup key get the same one, and a rotation creates another', async () => {
  const { keys } = await openBackups();
  const asked = await Promise.all(Array.from({ length: 8 }, () => keys.ensureCurrent()));
  expect(new Set(asked.map(({ keyId }) => keyId)).size).toBe(1);
  const next = await keys.rotate();
  expect(next.keyId).not.toBe(asked[0]?.keyId);
  expect((await keys.ensureCurrent()).keyId).toBe(next.keyId);
  expect((await keys.list()).map(({ keyId }) => keyId)).toEqual([next.keyId, asked[0]?.keyId]);
});

test('exporting the backup keys returns all of them, and they are marked as exported only once the export is confirmed', async () => {
  const { keys } = await openBackups();
  const first = await keys.ensureCurrent();
  const exported = await keys.export();
  expect(exported.keys).toEqual([first]);
  expect((await keys.view())[0]?.exported).toBeUndefined();
  await keys.markExported([first.keyId, 'ffffffffffffffff'], 'somebody');
  await keys.markExported([first.keyId], 'somebody else');
  expect(await keys.view()).toEqual([{ keyId: first.keyId, createdAt: 1000, isCurrent: true, exported: { at: 1000, actor: 'somebody' } }]);
  await keys.rotate();
  expect((await keys.view()).map(({ isCurrent, exported: out }) => [isCurrent, out === undefined])).toEqual([
    [true, true],
    [false, false],
  ]);
});

test('private backup keys are stored encrypted', async () => {
  const { keys, folder } = await openBackups();
  const { privateKey } = await keys.ensureCurrent();
  const files = await readdir(folder, { recursive: true, withFileTypes: true });
  const texts = await Promise.all(
    files.filter((file) => file.isFile() && file.name !== 'key.json').map((file) => readFile(join(file.parentPath, file.name))),
  );
  expect(texts.length).toBeGreaterThan(1);
  expect(texts.some((bytes) => bytes.includes(privateKey) || bytes.includes(Buffer.from(privateKey, 'base64')))).toBe(false);
});

test('listing backups creates no backup key, so a key imported later encrypts the next backup', async () => {
  const { activities, keys } = await openBackups();
  expect(await run(() => activities.observeBackups({ cluster: demo.name, uid: demo.uid }))).toEqual({ count: 0 });
  expect(await keys.list()).toEqual([]);
  const given = createBackupKey(0);
  await keys.import([given], 'somebody');
  expect(await keys.ensureCurrent()).toEqual(given);
});

const mine = createBackupKey(1);
/** Backup key of another installation. It is newer than the test's own key, so storing it by mistake would make new backups use it. */
const anothers = createBackupKey(2);

/** Creates a store that has no backup key, and a backup encrypted with the key `mine`. */
async function setUp() {
  const { activities, keys, box, put } = await openBackups();
  await put(mine, sampleId);
  const fileOf = (key: BackupKey): string =>
    seal(box.publicKey, JSON.stringify({ kind: 'SlipwayBackupKeys', schemaVersion: 1, installation: 'before', keys: [key] }), 'backup-key');
  const check = (key?: BackupKey, more: { readonly mayBeOlder?: true } = {}) =>
    run(() => activities.checkBackup({ cluster: 'demo', ...more, ...(key === undefined ? {} : { key: fileOf(key), actor: 'somebody' }) }));
  return { keys, check, put };
}

test('a backup key that is both stored and supplied is named once', async () => {
  const { keys, check } = await setUp();
  await keys.import([anothers], 'somebody');
  await expect(check(anothers)).rejects.toThrow(`available keys: ${anothers.keyId}. `);
});

test('after a rotation, an exported key gets an adoption its newest backup, and a recovery the advice to choose it', async () => {
  const { check, put } = await setUp();
  const newer = '20261122-000000-abcdef';
  await put(anothers, newer, 1);
  await expect(check(mine)).rejects.toMatchObject({ name: 'BackupKeyError', message: expect.stringContaining(`--backup ${sampleId}`) });
  expect(await check(mine, { mayBeOlder: true })).toMatchObject({ id: sampleId, passedOver: [newer] });
});

test('a user-supplied backup key is stored and used for later backups if it decrypts the given backup', async () => {
  const { keys, check } = await setUp();
  await expect(check(mine)).resolves.toMatchObject({ id: sampleId });
  expect(await keys.view()).toMatchObject([{ keyId: mine.keyId, isCurrent: true, exported: { actor: 'somebody' } }]);
  await expect(check()).resolves.toMatchObject({ id: sampleId });
});

test('a user-supplied backup key that does not decrypt the given backup is named in the error and not stored', async () => {
  const { keys, check } = await setUp();
  await expect(check(anothers)).rejects.toMatchObject({
    name: 'BackupKeyError',
    message: expect.stringMatching(new RegExp(`encrypted with backup key ${mine.keyId}; available keys: ${anothers.keyId}`)),
  });
  await expect(check()).rejects.toMatchObject({ message: expect.stringContaining('available keys: none') });
  await check(mine);
  expect((await keys.ensureCurrent()).keyId).toBe(mine.keyId);
});
