import { execFileSync } from 'node:child_process';
import { rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { keyFolder, listWaitingKeyFiles, prepareKeyFile } from '../../../client/backup/key-folder.ts';
import { isTemporary, localHome } from '../../../client/local/home.ts';
import { scratchOfTest } from '../../scratch.ts';

test('Git ignores a key that is handed over inside a repository, and the key is listed until its owner moves it', () => {
  const folder = scratchOfTest();
  const home = localHome({ SLIPWAY_HOME: folder });
  execFileSync('git', ['init', '--quiet'], { cwd: folder });
  const file = prepareKeyFile(home);
  writeFileSync(file, 'key');
  expect(file.startsWith(folder)).toBe(true);
  expect(execFileSync('git', ['status', '--porcelain'], { cwd: folder, encoding: 'utf8' })).toBe('');
  expect(listWaitingKeyFiles(home)).toEqual([file]);
  rmSync(file);
  expect(listWaitingKeyFiles(home)).toEqual([]);
});

test('only an installation outside the temporary folders gets a service and a key folder in the home of its user', () => {
  const roots = ['/tmp/trial', '/var/tmp/a/b', '/tmpfiles/slipway', '/home/ada/.slipway'];
  expect(roots.map((root) => isTemporary(localHome({ SLIPWAY_HOME: root })))).toEqual([true, true, false, false]);
  expect(keyFolder(localHome({ SLIPWAY_HOME: '/var/lib/slipway' }))).toBe(join(homedir(), 'slipway-backup-keys'));
});
