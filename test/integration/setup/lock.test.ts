import { spawnSync } from 'node:child_process';
import { readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, describe, expect, test } from 'vitest';
import { withLock } from '../../../setup/lock.mjs';
import { exitCodes } from '../../../setup/problems.mjs';
import { scratchOfTest } from '../../scratch.ts';

describe("the lock of set-up's cache", () => {
  let folder: string;
  let path: string;

  beforeEach(() => {
    folder = scratchOfTest();
    path = join(folder, 'setup.lock');
  });

  const options = () => ({ path, waitMs: 10_000, onWait: () => undefined });

  test("the lock of set-up's cache lets only one caller work at a time, and leaves no file behind", async () => {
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

  test("the lock of set-up's cache is released after a failure", async () => {
    await expect(withLock(options(), () => Promise.reject(new Error('no')))).rejects.toThrow('no');
    expect(await withLock(options(), async () => 'yes')).toBe('yes');
  });

  test("the lock of set-up's cache is taken over from a process that was killed", async () => {
    const child = spawnSync(process.execPath, ['-e', '']);
    await writeFile(path, JSON.stringify({ pid: child.pid, startedAt: '1' }));
    expect(await withLock(options(), async () => 'mine')).toBe('mine');
  });

  test.runIf(process.platform === 'linux')('set-up takes over a cache lock left by an earlier process with the same ID', async () => {
    await writeFile(path, JSON.stringify({ pid: process.pid, startedAt: '1' }));
    expect(await withLock(options(), async () => 'mine')).toBe('mine');
  });

  test("a running process that holds the lock of set-up's cache makes others wait, and the error names that process", async () => {
    const waited: number[] = [];
    const outcome = withLock(options(), () => withLock({ path, waitMs: 0, onWait: (holder) => waited.push(holder) }, async () => 'never'));
    await expect(outcome).rejects.toMatchObject({
      code: exitCodes.busy,
      message: expect.stringContaining(`process ${process.pid}`),
    });
  });
});
