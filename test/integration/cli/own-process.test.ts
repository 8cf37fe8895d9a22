import { spawn, spawnSync } from 'node:child_process';
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { scratchOfFile } from '../../scratch.ts';

/** Tests CLI behaviour that needs a separate process. The other tests run the CLI inside the test's process. */

const bin = fileURLToPath(new URL('../../../cli/bin.mjs', import.meta.url));
const home = scratchOfFile();

const environment = (more: NodeJS.ProcessEnv = {}): NodeJS.ProcessEnv => {
  const { TEMPORAL_ADDRESS: _, NO_COLOR: __, FORCE_COLOR: ___, ...inherited } = process.env;
  return { ...inherited, SLIPWAY_HOME: home, ...more };
};

it('other users cannot read the files that the CLI writes', () => {
  spawnSync(process.execPath, [bin, 'down'], { env: environment() });
  expect(statSync(join(home, 'run')).mode & 0o077).toBe(0);
});

it('the CLI ends without an error when the reader of its output closes the pipe', async () => {
  const child = spawn(process.execPath, [bin, 'help', 'exit-codes'], { env: environment(), stdio: ['ignore', 'pipe', 'pipe'] });
  child.stdout.destroy();
  let stderr = '';
  child.stderr.on('data', (chunk: Buffer) => (stderr += chunk.toString()));
  expect(await new Promise((resolve) => child.once('close', resolve))).toBe(0);
  expect(stderr).toBe('');
});

it.each([
  [{ FORCE_COLOR: '1' }, true],
  [{ NO_COLOR: '1', FORCE_COLOR: '1' }, false],
])('with the variables %j, the CLI writes an error to standard error and exits with code 2 (coloured output: %s)', (more, coloured) => {
  const { status, stdout, stderr } = spawnSync(process.execPath, [bin, 'get', 'pods'], { env: environment(more), encoding: 'utf8' });
  expect({ status, stdout }).toEqual({ status: 2, stdout: '' });
  expect(stderr).toContain('does not take the kind "pods"');
  expect(stderr.includes('\u001B[31m')).toBe(coloured);
  expect(stderr).not.toContain('Warning');
});
