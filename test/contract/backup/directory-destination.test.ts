import { randomBytes } from 'node:crypto';
import { mkdirSync, readdirSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { describe, expect, test } from 'vitest';
import { createDirectoryDestination } from '../../../activities/backup/directory-destination.ts';
import { scratchOfFile, scratchOfTest } from '../../scratch.ts';
import { mountSmallDisk } from '../local/small-disk.ts';
import { describeDestination } from './destination.contract.ts';
import { mkdir, rename, writeFile } from 'node:fs/promises';
import { openFileStore } from '../../../activities/store/file-store.ts';

const { signal } = new AbortController();
const quiet = { signal, onProgress: (): void => undefined };
const root = scratchOfFile();
const object = (bytes = 1000) => Readable.from([randomBytes(bytes)]);

describe('backups in a directory', () => {
  describeDestination(async () => createDirectoryDestination({ path: join(root, 'contract'), create: true }));

  test('backups in a directory are readable only by their owner', async () => {
    const path = join(root, 'private');
    await createDirectoryDestination({ path, create: true }).put('demo/uid/1', object(), quiet);
    const modes = [path, join(path, 'demo'), join(path, 'demo/uid/1')].map((part) => (statSync(part).mode & 0o777).toString(8));
    expect(modes).toEqual(['700', '700', '600']);
  });

  test('using a backup directory that has disappeared causes an error, instead of creating the directory again', async () => {
    const path = join(root, 'mounted');
    mkdirSync(path);
    const destination = createDirectoryDestination({ path, create: false });
    await destination.put('demo/uid/1', object(), quiet);
    rmSync(path, { recursive: true });
    for (const attempt of [
      () => destination.put('demo/uid/2', object(), quiet),
      () => destination.list('demo/', signal),
      () => destination.open('demo/uid/1', signal),
    ]) {
      await expect(attempt()).rejects.toMatchObject({ name: 'BackupDestinationMissingError', message: expect.stringContaining(path) });
    }
    expect(readdirSync(root)).not.toContain('mounted');
  });

  test('listing a backup directory leaves out unfinished files, and old unfinished files are removed', async () => {
    const path = join(root, 'abandoned');
    const destination = createDirectoryDestination({ path, create: true });
    await destination.put('demo/uid/1', object(), quiet);
    const [old, young] = [join(path, '.incomplete/old'), join(path, '.incomplete/young')];
    for (const file of [old, young]) writeFileSync(file, 'half');
    utimesSync(old, 1, 1);
    expect(await destination.removeAbandoned(Date.now() - 60_000, signal)).toBe(1);
    expect(readdirSync(join(path, '.incomplete'))).toEqual(['young']);
    expect((await destination.list('', signal)).map(({ key }) => key)).toEqual(['demo/uid/1']);
  });

  test('a backup to a full disk fails without leaving a partial file, and the previous backup stays', async () => {
    const path = mountSmallDisk();
    const destination = createDirectoryDestination({ path, create: false });
    await destination.put('demo/uid/1', object(300_000), quiet);
    await expect(
      destination.put('demo/uid/2', Readable.from(Array.from({ length: 20 }, () => randomBytes(100_000))), quiet),
    ).rejects.toMatchObject({
      name: 'BackupDestinationFullError',
      message: expect.stringContaining('unharmed'),
    });
    expect(await destination.list('demo/', signal)).toEqual([{ key: 'demo/uid/1', bytes: 300_000 }]);
    expect(readdirSync(join(path, '.incomplete'))).toEqual([]);
  });

  test('backups can be read from a read-only file system, and writing one there fails with the reason', async () => {
    const path = mountSmallDisk('ro');
    const destination = createDirectoryDestination({ path, create: false });
    await expect(destination.put('demo/uid/1', object(), quiet)).rejects.toMatchObject({ name: 'BackupCredentialsError' });
    expect(await destination.list('demo/', signal)).toEqual([]);
  });
});

test('the empty mount point of a disk that has had backups is refused, until a person marks it', async () => {
  const folder = scratchOfTest();
  const path = join(folder, 'mnt');
  await mkdir(path);
  const destination = createDirectoryDestination({ path, create: false, store: await openFileStore(join(folder, 'store')) });
  const put = () => destination.put('a', Readable.from([Buffer.from('a')]), { signal, onProgress: () => undefined });
  await put();
  await rename(path, join(folder, 'disk'));
  await mkdir(path);
  for (const work of [put, () => destination.list('', signal)]) await expect(work()).rejects.toThrow('Mount the disk');
  await writeFile(join(path, '.slipway-backups'), '');
  expect([await put(), await destination.list('', signal)]).toEqual([true, [{ key: 'a', bytes: 1 }]]);
});
