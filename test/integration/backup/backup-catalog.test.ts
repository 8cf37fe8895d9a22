import { copyFile, mkdir, rename, symlink, truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, describe, expect, test } from 'vitest';
import { createBackupCatalog, type BackupCatalog } from '../../../activities/backup/backup-catalog.ts';
import { createBackupKey } from '../../../activities/backup/backup-key.ts';
import { BackupCredentialsError } from '../../../activities/backup/errors.ts';
import { scratchOfTest } from '../../scratch.ts';
import { demo, openBackups, run } from './open-backups.ts';

const { signal } = new AbortController();
const key = createBackupKey(0);
let opened: Awaited<ReturnType<typeof openBackups>>;
let folder: string;
let catalog: BackupCatalog;

const put = (id: string, createdAt: number, cluster = demo): Promise<string> => opened.put(key, id, createdAt, cluster);
const ids = async () => (await catalog.list({ name: 'demo' }, signal)).backups.map(({ id }) => id);

beforeEach(async () => {
  opened = await openBackups();
  [folder, catalog] = [opened.destination.location, opened.catalog];
});

describe('the catalog of backups', () => {
  test('the backup catalog lists the backups of a cluster name, newest first, including those of earlier clusters with that name', async () => {
    await put('20261121-100000-aaaaaa', 1);
    await put('20261121-120000-aaaaaa', 3);
    await put('20261121-110000-aaaaaa', 2, { ...demo, uid: 'uid-before' });
    await put('20261121-130000-aaaaaa', 4, { ...demo, name: 'demo-2' });
    expect(await ids()).toEqual(['20261121-120000-aaaaaa', '20261121-110000-aaaaaa', '20261121-100000-aaaaaa']);
    const { backups } = await catalog.list(demo, signal);
    expect(backups.map(({ id }) => id)).toEqual(['20261121-120000-aaaaaa', '20261121-100000-aaaaaa']);
    expect((await catalog.find('demo', '20261121-110000-aaaaaa', signal)).backup).toMatchObject({
      cluster: { uid: 'uid-before' },
      keyId: key.keyId,
    });
  });

  test('the backup catalog reports files that are not backups or have the wrong file name, and does not count them as backups', async () => {
    const good = await put('20261121-100000-aaaaaa', 1);
    await copyFile(good, good.replace('100000', '110000'));
    await writeFile(good.replace('100000', '120000'), 'something else');
    const cut = await put('20261121-130000-aaaaaa', 1);
    await truncate(cut, 40);
    await writeFile(join(folder, 'demo/uid-demo/notes.txt'), 'not even called a backup');
    const { backups, unreadable } = await catalog.list({ name: 'demo' }, signal);
    expect(backups.map(({ id }) => id)).toEqual(['20261121-100000-aaaaaa']);
    expect(unreadable.map(({ key: at, reason }) => `${at.slice(-32, -22)} ${reason}`)).toEqual(
      expect.arrayContaining([
        expect.stringContaining('belongs to backup 20261121-100000-aaaaaa of cluster demo'),
        expect.stringContaining('the file is not a Slipway backup'),
        expect.stringContaining('truncated'),
      ]),
    );
    await expect(catalog.open({ name: 'demo', id: '20261121-110000-aaaaaa' }, [key], signal)).rejects.toMatchObject({
      name: 'ForeignBackupError',
    });
  });

  test("the backup catalog finds a cluster's backups although the destination also holds copies, renamed files and other clusters' backups", async () => {
    const good = await put('20261121-100000-aaaaaa', 1);
    for (const folderOfCopy of ['demo/a-copy', 'a-cluster/uid-demo']) {
      await mkdir(join(folder, folderOfCopy), { recursive: true });
      await copyFile(good, join(folder, folderOfCopy, '20261121-100000-aaaaaa.slipway-backup'));
    }
    expect((await catalog.find('demo', '20261121-100000-aaaaaa', signal)).key).toBe('demo/uid-demo/20261121-100000-aaaaaa.slipway-backup');
    expect(await catalog.ownerOf('20261121-100000-aaaaaa', signal)).toBe('demo');
    expect(await ids()).toEqual(['20261121-100000-aaaaaa']);
  });

  test('the backup catalog finds backups that were moved to another disk and replaced with symbolic links', async () => {
    await put('20261121-100000-aaaaaa', 1);
    const other = scratchOfTest();
    await rename(join(folder, 'demo/uid-demo'), join(other, 'uid-demo'));
    await symlink(join(other, 'uid-demo'), join(folder, 'demo/uid-demo'));
    await symlink(folder, join(folder, 'demo/back'));
    expect(await ids()).toEqual(['20261121-100000-aaaaaa']);
  });

  test('the backup catalog lists the readable backups even if one is unreadable, and fails only if none can be read', async () => {
    await put('20261121-100000-aaaaaa', 1);
    await put('20261121-110000-aaaaaa', 2);
    const { destination } = opened;
    const refusing = (part: string): BackupCatalog =>
      createBackupCatalog({
        ...destination,
        readBeginning: async (at, bytes, given) => {
          if (at.includes(part)) throw new BackupCredentialsError(`may not read ${at}`);
          return destination.readBeginning(at, bytes, given);
        },
      });
    expect(await refusing('-110000-').list({ name: 'demo' }, signal)).toMatchObject({
      backups: [{ id: '20261121-100000-aaaaaa' }],
      unreadable: [{ reason: expect.stringContaining('may not read') }],
    });
    await expect(refusing('demo').list({ name: 'demo' }, signal)).rejects.toMatchObject({ name: 'BackupCredentialsError' });
  });

  test('the backup catalog finds a backup by its ID alone, in any cluster', async () => {
    await put('20261121-100000-aaaaaa', 1);
    await put('20261121-110000-aaaaaa', 2, { ...demo, name: 'demo-2' });
    expect(await catalog.ownerOf('20261121-110000-aaaaaa', signal)).toBe('demo-2');
    for (const id of ['20261121-120000-aaaaaa', '', 'demo']) {
      await expect(catalog.ownerOf(id, signal)).rejects.toMatchObject({
        name: 'BackupNotFoundError',
        message: expect.stringContaining('no cluster has a backup'),
      });
    }
  });

  test.for(['20261121-999999-aaaaaa', '', '..', '../uid-demo/20261121-100000-aaaaaa', 'uid-demo/20261121-100000-aaaaaa'])(
    'the backup catalog finds no backup with the ID %j',
    async (id) => {
      await put('20261121-100000-aaaaaa', 1);
      await expect(catalog.find('demo', id, signal)).rejects.toMatchObject({ name: 'BackupNotFoundError' });
    },
  );
});

test('a scheduled backup of a deleted cluster is refused, and does not remove the schedule of a new cluster with the same name', async () => {
  await expect(run(() => opened.activities.findBackupSource({ cluster: 'demo', uid: 'uid-before' }))).rejects.toMatchObject({
    name: 'ClusterNotFoundError',
    message: expect.stringContaining('--remove'),
  });
  expect(opened.schedules.remove).not.toHaveBeenCalled();
});
