import { spawnSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { scratchOfTest } from '../../scratch.ts';

/** Mounts a file system of one megabyte until the test ends, and returns its path, which contains a space. */
export function mountSmallDisk(access: 'rw' | 'ro' = 'rw'): string {
  const path = join(scratchOfTest(), 'small disk');
  mkdirSync(path);
  const { status, stderr } = spawnSync('mount', ['-t', 'tmpfs', '-o', `${access},size=1m`, 'tmpfs', path], { encoding: 'utf8' });
  if (status !== 0) throw new Error(`a file system of a megabyte is needed, and root to mount it: ${stderr}`);
  onTestFinished(() => void spawnSync('umount', [path]));
  return path;
}
