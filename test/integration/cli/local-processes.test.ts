import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { z } from 'zod';
import { SetupError, UsageError } from '../../../client/errors.ts';
import { localHome, prepareHome, type LocalHome } from '../../../client/local/home.ts';
import { withHomeLock } from '../../../client/local/lock.ts';
import { parsePort, rememberedPorts, rememberPorts, requireFreePorts } from '../../../cli/local/ports.ts';
import { processIdentity } from '../../../config/process-identity.mjs';
import { isRunning, readRecord, runningRecord, writeRecord, type ProcessRecord } from '../../../client/local/process-record.ts';
import { lastLogLines } from '../../../client/local/read-files.ts';
import { startProcess, type StartedProcess } from '../../../client/local/start-process.ts';
import { stopRecorded } from '../../../cli/local/stop-process.ts';
import { listen } from '../../listen.ts';
import { scratchOfTest } from '../../scratch.ts';

let home: LocalHome;
const started: Pick<StartedProcess, 'pid' | 'identity'>[] = [];

beforeEach(() => {
  home = localHome({ SLIPWAY_HOME: scratchOfTest() });
  prepareHome(home);
});

afterEach(() => {
  for (const { pid, identity } of started.splice(0)) {
    if (processIdentity(pid) === identity) process.kill(pid, 'SIGKILL');
  }
});

const logFile = (): string => join(home.logs, 'worker.log');
const node = (script: string) => ({ command: process.execPath, args: ['-e', script], cwd: home.root, log: logFile() });

async function run(script: string): Promise<ProcessRecord> {
  const { pid, identity } = await startProcess({ ...node(script), env: process.env });
  started.push({ pid, identity });
  return { name: 'worker', pid, identity, startedAt: Date.now(), log: logFile(), address: '127.0.0.1:7233', version: '0.0.1' };
}

describe("Slipway's home folder", () => {
  it('the CLI makes the path of the store absolute, because the worker runs in another folder, but keeps a URL', () => {
    expect(localHome({ SLIPWAY_HOME: '/h' }).store).toBe('/h/store');
    expect(localHome({ SLIPWAY_HOME: '/h', SLIPWAY_STORE: 'mine' }).store).toBe(join(process.cwd(), 'mine'));
    expect(localHome({ SLIPWAY_HOME: '/h', SLIPWAY_STORE: 'postgres://db/x' }).store).toBe('postgres://db/x');
  });

  it("the folders in Slipway's home folder are created so that only the user can read them", () => {
    expect(statSync(home.run).mode & 0o777).toBe(0o700);
  });
});

describe('a background process that the CLI has recorded', () => {
  it('a background process that the CLI has recorded is found again, and stopped with SIGTERM', async () => {
    const record = await run(
      'process.on("SIGTERM", () => { console.log("bye"); process.exit(0); }); console.log("up"); setInterval(() => {}, 1000)',
    );
    writeRecord(home, record);
    await expect.poll(() => lastLogLines(record.log, 1), { timeout: 10_000 }).toBe('up');
    expect(runningRecord(home, 'worker')).toEqual(record);
    expect(statSync(join(home.run, 'worker.json')).mode & 0o777).toBe(0o600);
    expect(statSync(record.log).mode & 0o777).toBe(0o600);
    await expect(stopRecorded({ home, name: 'worker', graceMs: 10_000 })).resolves.toBe('stopped');
    expect(lastLogLines(record.log, 1)).toBe('bye');
    expect(readRecord(home, 'worker')).toBeUndefined();
  });

  it('a background process that the CLI has recorded is killed if it has not ended in time', async () => {
    const record = await run('process.on("SIGTERM", () => {}); console.log("up"); setInterval(() => {}, 1000)');
    writeRecord(home, record);
    await expect.poll(() => lastLogLines(record.log, 1), { timeout: 10_000 }).toBe('up');
    await expect(stopRecorded({ home, name: 'worker', graceMs: 200 })).resolves.toBe('killed');
    expect(isRunning(record)).toBe(false);
  });

  it('a background process that the CLI has recorded is never confused with another process that has the same ID now', async () => {
    const record = await run('setInterval(() => {}, 1000)');
    writeRecord(home, { ...record, identity: `${record.identity}0` });
    expect(runningRecord(home, 'worker')).toBeUndefined();
    await expect(stopRecorded({ home, name: 'worker', graceMs: 200 })).resolves.toBe('not running');
    expect(isRunning(record)).toBe(true);
  });

  it.each(['', '{', '{}', '{"name":"worker","pid":"1"}', '{"name":"temporal"}'])(
    'a background process counts as unknown if its record file has the invalid content %j',
    (content) => {
      writeFileSync(join(home.run, 'worker.json'), content);
      expect(readRecord(home, 'worker')).toBeUndefined();
    },
  );
});

describe('starting a background process', () => {
  it('the exit status of a background process that ends early is reported', async () => {
    const child = await startProcess({ ...node('process.exit(3)'), env: process.env });
    await expect(child.exited).resolves.toBe('exit status 3');
  });

  it('the CLI can exit while a background process that it has started is still running', () => {
    const request = node('setTimeout(() => undefined, 60_000)');
    const program = new URL('../../../client/local/start-process.ts', import.meta.url).href;
    const starter = `const { startProcess } = await import('${program}');
      const { pid, identity } = await startProcess({ env: process.env, ...${JSON.stringify(request)} });
      console.log(JSON.stringify({ pid, identity }));
      process.exitCode = 5;`;
    const ended = spawnSync(process.execPath, ['--input-type=module', '-e', starter], { timeout: 10_000, encoding: 'utf8' });
    const child = z.object({ pid: z.number(), identity: z.string() }).parse(JSON.parse(ended.stdout));
    started.push(child);
    expect(ended).toMatchObject({ status: 5, signal: null });
    expect(processIdentity(child.pid)).toBe(child.identity);
  });

  it('the CLI refuses to start a background program that cannot be executed', async () => {
    const request = { command: join(home.root, 'nothing'), args: [], env: process.env, cwd: home.root, log: join(home.logs, 'x') };
    await expect(startProcess(request)).rejects.toThrow(SetupError);
  });
});

describe("ports of Temporal's server", () => {
  it('the error for a port in use names its purpose, and says how to choose another', async () => {
    const server = createServer();
    const port = await listen(server);
    const use = { port, purpose: "Temporal's server", flag: '--port', variable: 'SLIPWAY_TEMPORAL_PORT' };
    try {
      const error = await requireFreePorts([use]).catch((reason: unknown) => reason);
      expect(error).toBeInstanceOf(SetupError);
      expect(JSON.stringify(error)).toContain(
        `port ${port} of 127.0.0.1, needed for Temporal's server, is in use by ${process.platform === 'linux' ? `process ${process.pid} (` : 'another process'}`,
      );
      expect(JSON.stringify(error)).toContain('SLIPWAY_TEMPORAL_PORT');
      const free = Number(/slipway up --port (\d+)/.exec(JSON.stringify(error))?.[1]);
      await expect(requireFreePorts([{ ...use, port: free }])).resolves.toBeUndefined();
    } finally {
      server.close();
    }
    await expect(requireFreePorts([use])).resolves.toBeUndefined();
  });

  it.runIf(process.platform === 'linux')(
    'the error for a port in use names the listening process, and suggests killing it if its working folder no longer exists',
    async () => {
      const folder = scratchOfTest();
      const listener = "require('node:net').createServer().listen(0, '127.0.0.1', function () { console.log(this.address().port); });";
      const child = spawn(process.execPath, ['-e', listener], { cwd: folder, stdio: ['ignore', 'pipe', 'inherit'] });
      try {
        const [line]: unknown[] = await once(child.stdout, 'data');
        const port = Number(String(line));
        const use = { port, purpose: "Temporal's server", flag: '--port', variable: 'SLIPWAY_TEMPORAL_PORT' };
        const refusal = async (): Promise<string> => JSON.stringify(await requireFreePorts([use]).catch((reason: unknown) => reason));
        expect(await refusal()).toContain(`process ${child.pid} (node)`);
        expect(await refusal()).not.toContain(`kill ${child.pid}`);
        rmSync(folder, { recursive: true });
        expect(await refusal()).toContain(`kill ${child.pid}   (its working folder no longer exists), then slipway up`);
      } finally {
        child.kill();
      }
    },
  );

  it("the ports chosen for Temporal's server are stored for the next start", () => {
    expect(rememberedPorts(home)).toBeUndefined();
    rememberPorts(home, { port: 7300, uiPort: 8300 });
    expect(rememberedPorts(home)).toEqual({ port: 7300, uiPort: 8300 });
  });

  it.each(['0', '65536', 'abc', '-1', '80.5', ''])('"%s" is refused as a port number', (text) => {
    expect(() => parsePort(text, '--port')).toThrow(UsageError);
  });
});

describe("the lock on Slipway's home folder", () => {
  it("the lock on Slipway's home folder lets only one process work at a time", async () => {
    const events: string[] = [];
    const work = async (name: string): Promise<void> => {
      await withHomeLock(home, async () => {
        events.push(`${name} in`);
        await delay(150);
        events.push(`${name} out`);
      });
    };
    await Promise.all([work('a'), work('b')]);
    expect(events.map((event) => event.slice(2))).toEqual(['in', 'out', 'in', 'out']);
  });

  it("the lock on Slipway's home folder is taken over from a process that is gone", async () => {
    writeFileSync(join(home.run, 'lock'), JSON.stringify({ pid: 999_999_999, identity: 'long ago' }));
    await expect(withHomeLock(home, async () => readFileSync(join(home.run, 'lock'), 'utf8'))).resolves.toContain(String(process.pid));
  });
});
