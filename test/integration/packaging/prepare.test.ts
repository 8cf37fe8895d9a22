import { execFile } from 'node:child_process';
import { copyFile, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { temporaryDirectory } from '../store/temporary-directory.ts';

test.each([
  { command: 'exec slipway', runs: 'slipway.mjs' },
  { command: 'install', runs: 'checkout-programs.mjs' },
  { command: 'pack', runs: 'build.mjs' },
])('npm $command in a checkout runs only $runs', async ({ command, runs }) => {
  const [cwd, cache] = [await temporaryDirectory(), await temporaryDirectory()];
  const manifest = { name: 'slipway', version: '1.0.0', bin: 'slipway.mjs', scripts: { prepare: 'node prepare.mjs' } };
  await writeFile(join(cwd, 'package.json'), JSON.stringify(manifest));
  await copyFile(new URL('../../../packaging/prepare.mjs', import.meta.url), join(cwd, 'prepare.mjs'));
  for (const name of ['slipway.mjs', 'checkout-programs.mjs', 'build.mjs']) {
    await writeFile(join(cwd, name), `#!/usr/bin/env node\n(await import('node:fs')).appendFileSync('ran', '${name}');`);
  }
  await promisify(execFile)('npm', ['--offline', '--cache', cache, ...command.split(' ')], { cwd, env: { PATH: process.env['PATH'] } });
  expect(await readFile(join(cwd, 'ran'), 'utf8')).toBe(runs);
});
