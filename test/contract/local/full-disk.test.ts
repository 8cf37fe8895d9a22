import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, existsSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { ConflictError, NoWorkerError } from '../../../client/errors.ts';
import { explainError } from '../../../cli/explain-error.ts';
import { localHome, prepareHome } from '../../../client/local/home.ts';
import { readRecord, writeRecord } from '../../../client/local/process-record.ts';
import { settingsFile } from '../../../cli/service/service-settings.ts';
import { resultFile } from '../../../cli/service/supervise.ts';
import { scratchOfTest } from '../../scratch.ts';
import { mountSmallDisk } from './small-disk.ts';

afterEach(() => void vi.unstubAllEnvs());

test("if a full disk stops Temporal, the error names the disk, the folder and Temporal's own message", () => {
  const disk = mountSmallDisk();
  vi.stubEnv('SLIPWAY_HOME', join(disk, 'home'));
  const home = localHome();
  prepareHome(home);
  writeRecord(home, { name: 'temporal', pid: 2, identity: '', startedAt: 0, log: '', address: '127.0.0.1:7233', version: '' });
  writeFileSync(
    join(home.logs, 'temporal.log'),
    'level=ERROR msg="Operation failed with an error." error="database or disk is full (13)"\n',
  );
  const silence = new NoWorkerError({ what: 'no Slipway worker answers' });
  expect(explainError(silence)).toBe(silence);

  writeFileSync(join(disk, 'fill'), Buffer.alloc(900_000));
  const noRoom = {
    kind: 'setup',
    facts: { what: `no room is left on the disk at ${disk}`, where: home.root, evidence: "Temporal's log: database or disk is full (13)" },
  };
  expect(explainError(silence)).toMatchObject(noRoom);
  expect(explainError(new Error('ENOSPC: no space left on device, write'))).toMatchObject(noRoom);
  const other = new ConflictError({ what: 'something else' });
  expect(explainError(other)).toBe(other);
});

/** Starts Node.js with its output in a file on `disk`, after it has filled that disk. Returns a function that frees the disk. */
function startOnFullDisk(disk: string, args: readonly string[]) {
  const [log, fill] = [join(disk, 'log'), join(disk, 'fill')];
  const output = openSync(log, 'a');
  expect(() => writeFileSync(fill, Buffer.alloc(2_000_000))).toThrow('ENOSPC');
  const child = spawn(process.execPath, args, { stdio: ['pipe', output, output, 'ipc'] });
  closeSync(output);
  const ended = once(child, 'exit');
  onTestFinished(async () => {
    child.kill('SIGKILL');
    await ended;
  });
  return { child, log, free: () => rmSync(fill) };
}

const source = (path: string): string => join(import.meta.dirname, '../../..', path);

test("the worker's logger outlives a full disk, and then says how many lines are missing", async () => {
  const program = `import { createLogger } from ${JSON.stringify(source('workers/logger.ts'))};
    const logger = createLogger();
    process.on('message', (text) => { logger.warn(text); setImmediate(() => process.send('logged')); });`;
  const { child, log, free } = startOnFullDisk(mountSmallDisk(), ['--input-type=module', '--eval', program]);
  const say = async (text: string): Promise<void> => {
    child.send(text);
    expect(await Promise.race([once(child, 'message'), once(child, 'exit')])).toContain('logged');
  };
  await say('first');
  await say('second');
  free();
  await say('third');
  expect(readFileSync(log, 'utf8')).toMatch(/"lines":2\},"msg":"log lines could not be written"\}\n.*"third"/);
});

test('the service outlives a full disk, and writes its files once there is room', async () => {
  const disk = mountSmallDisk();
  const home = localHome({ SLIPWAY_HOME: join(disk, 'home') });
  prepareHome(home);
  const [program, starts] = [join(scratchOfTest(), 'up.cjs'), join(scratchOfTest(), 'starts')];
  writeFileSync(program, `require('fs').appendFileSync(${JSON.stringify(starts)}, '.'); console.error('no room'); process.exit(1);`);
  writeFileSync(settingsFile(home), JSON.stringify({ version: 1, node: process.execPath, program, variables: {} }));
  const { child, free } = startOnFullDisk(disk, [source('cli/bin.mjs'), 'up', '--supervise', home.root]);
  await expect.poll(() => child.exitCode ?? (existsSync(starts) && readFileSync(starts, 'utf8')), { timeout: 120_000 }).toBe('..');
  free();
  await expect.poll(() => existsSync(resultFile(home)) && readRecord(home, 'service')?.pid, { timeout: 120_000 }).toBe(child.pid);
});
