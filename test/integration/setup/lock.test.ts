import { spawnSync } from 'node:child_process';
import { mkdir, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, describe, expect, test } from 'vitest';
import { withLock } from '../../../config/lock.mjs';
import { scratchOfTest } from '../../scratch.ts';

describe('a lock', () => {
  let folder: string;
  let path: string;

  beforeEach(() => {
    folder = scratchOfTest();
    path = join(folder, 'setup.lock');
  });

  const options = () => ({ path, waitMs: 10_000, busy: (holder: number) => new Error(`held by ${holder}`) });

  test('a lock lets only one caller work at a time, and leaves no file behind', async () => {
    let inside = 0;
    let most = 0;
    const work = async () => {
      inside += 1;
      most = Math.max(most, inside);
      await new Promise(setImmediate);
      inside -= 1;
    };
    await Promise.all([withLock(options(), work), withLock(options(), work), withLock(options(), work)]);
    expect(most).toBe(1);
    expect(await readdir(folder)).toEqual([]);
  });

  test('a lock is released after a failure', async () => {
    await expect(withLock(options(), () => Promise.reject(new Error('no')))).rejects.toThrow('no');
    expect(await withLock(options(), async () => 'yes')).toBe('yes');
  });

  test('a lock is taken over from a process that was killed', async () => {
    const child = spawnSync(process.execPath, ['-e', '']);
    await writeFile(path, JSON.stringify({ pid: child.pid, identity: '1' }));
    expect(await withLock(options(), async () => 'mine')).toBe('mine');
  });

  test('a lock is taken over from an earlier process with the same ID', async () => {
    await writeFile(path, JSON.stringify({ pid: process.pid, identity: '1' }));
    expect(await withLock(options(), async () => 'mine')).toBe('mine');
  });

  test.each(['', '{"pid":1', '\0\0\0', 'null', '{}', '{"pid":999999999}'])('a lock with the content %j is taken over', async (content) => {
    await writeFile(path, content);
    expect(await withLock(options(), async () => 'mine')).toBe('mine');
    expect(await readdir(folder)).toEqual([]);
  });

  test('a lock that cannot be read is taken over', async () => {
    await mkdir(path);
    expect(await withLock(options(), async () => 'mine')).toBe('mine');
  });

  test('a running holder makes others wait, and the error names it', async () => {
    const waited: number[] = [];
    const impatient = { ...options(), waitMs: 250, onWait: (holder: number) => waited.push(holder) };
    await expect(withLock(options(), () => withLock(impatient, async () => 'never'))).rejects.toThrow(`held by ${process.pid}`);
    expect(waited).toEqual([process.pid]);
  });
});
