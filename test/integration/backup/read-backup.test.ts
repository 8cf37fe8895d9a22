import { randomBytes } from 'node:crypto';
import { describe, expect, test } from 'vitest';
import { createBackupKey } from '../../../activities/backup/backup-key.ts';
import { readBackup } from '../../../activities/backup/read-backup.ts';
import { etcdSnapshot, sampleObject, sampleSecrets, streamOf, wholeParts, type SampleParts } from './sample-backup.ts';

const key = createBackupKey(0);
const where = 'the backup';

describe('reading a backup', () => {
  test("reading a backup returns the cluster's records, and passes its etcd snapshot on", async () => {
    const parts = wholeParts(etcdSnapshot(randomBytes(512 * 700)));
    const snapshot: Buffer[] = [];
    const read = await readBackup({
      object: streamOf(await sampleObject(key, parts)),
      where,
      keys: [key],
      onSnapshot: async (chunk) => void snapshot.push(Buffer.from(chunk)),
    });
    expect(read).toMatchObject({ secrets: sampleSecrets, revisions: [], manifest: { recordVersion: 7 } });
    expect(Buffer.concat(snapshot).equals(parts['etcd-snapshot.db'])).toBe(true);
  });

  test.for<readonly [string, SampleParts]>([
    ["whose snapshot has another hash than etcd's own", wholeParts(randomBytes(512 * 8 + 32))],
    ['whose snapshot has no hash at all', wholeParts(randomBytes(512 * 8))],
    ['whose snapshot is empty', wholeParts(Buffer.alloc(0))],
    ['whose secrets are malformed', { ...wholeParts(etcdSnapshot(randomBytes(512))), 'secrets.json': Buffer.from('{}') }],
    ['whose revisions are malformed', { ...wholeParts(etcdSnapshot(randomBytes(512))), 'revisions.json': Buffer.from('{}') }],
  ])('a backup %s is refused', async ([, parts]) => {
    await expect(readBackup({ object: streamOf(await sampleObject(key, parts)), where, keys: [key] })).rejects.toMatchObject({
      name: 'BackupDamagedError',
    });
  });
});

test('an error of the reader, such as a full disk, does not make the backup count as damaged', async () => {
  const object = streamOf(await sampleObject(key, wholeParts(etcdSnapshot(randomBytes(512 * 700)))));
  const full = new Error('no space left on device');
  await expect(readBackup({ object, where, keys: [key], onSnapshot: () => Promise.reject(full) })).rejects.toBe(full);
});
