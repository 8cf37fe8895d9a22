import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { buildTarArchive } from '../../../activities/docker/tar-archive.ts';

test('tar lists the entries of an archive that Slipway has built with their modes, owners and sizes', async () => {
  const archive = await buildTarArchive([
    { path: '/root/.ssh', mode: 0o700 },
    { path: '/root/.ssh/authorized_keys', mode: 0o600, content: 'key\n' },
    { path: '/run/shared', mode: 0o1777 },
  ]);
  const lines = execFileSync('tar', ['-tvf', '-', '--numeric-owner', '--utc', '--full-time'], { input: archive }).toString('utf8');
  expect(lines.split('\n').map((line) => line.replaceAll(/\s+/g, ' '))).toEqual([
    'drwx------ 0/0 0 1970-01-01 00:00:00 root/.ssh/',
    '-rw------- 0/0 4 1970-01-01 00:00:00 root/.ssh/authorized_keys',
    'drwxrwxrwt 0/0 0 1970-01-01 00:00:00 run/shared/',
    '',
  ]);
});

test('tar extracts a file with a long path and characters beyond ASCII unchanged', async () => {
  const [name, content] = [`${'x'.repeat(101)}/a`, 'é'.repeat(257)];
  const input = await buildTarArchive([{ path: `/${name}`, mode: 0o644, content }]);
  expect(execFileSync('tar', ['-xOf', '-', name], { input }).toString('utf8')).toBe(content);
});
