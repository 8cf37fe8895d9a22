import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdir, readFile, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import { z } from 'zod';
import { createSimulatorClient, longPoll, type SimulatorClient } from '../../../activities/simulator/client.ts';
import { scratchOfTest } from '../../scratch.ts';

const main = fileURLToPath(new URL('../../../simulator/main.ts', import.meta.url));
const access = z.object({ address: z.string(), token: z.string(), pid: z.number() });
const uid = 'uid-1';

type Home = { readonly folder: string; readonly accessFile: string; readonly stateFile: string; readonly client: SimulatorClient };

function createHome(): Home {
  const folder = scratchOfTest();
  const accessFile = join(folder, 'access.json');
  const client = createSimulatorClient({ accessFile });
  onTestFinished(client.close);
  return { folder, accessFile, stateFile: join(folder, 'state.json'), client };
}

async function start({ accessFile, stateFile }: Home): Promise<ChildProcess> {
  const child = spawn(process.execPath, [main, '--access-file', accessFile, '--state-file', stateFile, '--speed', '100'], {
    stdio: 'ignore',
  });
  onTestFinished(() => void child.kill('SIGKILL'));
  await expect.poll(() => existsSync(accessFile)).toBe(true);
  return child;
}

async function stop(child: ChildProcess): Promise<void> {
  child.kill('SIGTERM');
  await once(child, 'exit');
}

const { signal } = new AbortController();

async function allocate({ client }: Home): Promise<unknown> {
  return client.send('allocate', { cluster: uid, name: 'demo', installation: 'i', avoid: [] }, signal);
}

test("only the simulator's user can read its address and token, and no other token is accepted", async () => {
  const home = createHome();
  await start(home);
  expect((await stat(home.accessFile)).mode & 0o777).toBe(0o600);
  const { address, token } = access.parse(JSON.parse(await readFile(home.accessFile, 'utf8')));
  expect(new URL(address).hostname).toBe('127.0.0.1');
  const post = async (path: string, authorization: string, body: string) => {
    const { status } = await fetch(`${address}${path}`, { method: 'POST', headers: { authorization }, body });
    return status;
  };
  expect(await post('/v1/ping', `Bearer ${token}`, '{}')).toBe(200);
  expect(await post('/v1/ping', `Bearer ${token}x`, '{}')).toBe(401);
  expect(await post('/v1/ping', '', '{}')).toBe(401);
  expect(await post('/v1/shutDown', `Bearer ${token}`, '{}')).toBe(404);
  expect(await post('/v1/allocate', `Bearer ${token}`, '{"cluster": 1}')).toBe(400);
  expect(await post('/v1/allocate', `Bearer ${token}`, 'no JSON')).toBe(400);
});

test('the simulator keeps its clusters over a restart, and clients find the new process', async () => {
  const home = createHome();
  const first = await start(home);
  const allocated = await allocate(home);
  await home.client.send('claimPorts', { cluster: uid, names: ['a'] }, signal);
  await home.client.send('deleteCluster', { cluster: 'gone' }, signal);
  await stop(first);
  expect(existsSync(home.accessFile)).toBe(false);
  expect((await stat(home.stateFile)).mode & 0o777).toBe(0o600);

  await start(home);
  expect(await allocate(home)).toEqual(allocated);
  await expect(home.client.send('apiReady', { cluster: 'gone' }, signal)).rejects.toMatchObject({ name: 'ClusterDeletedError' });
  await expect(home.client.send('apiReady', { cluster: 'never' }, signal)).rejects.toMatchObject({ name: 'UnknownClusterError' });
});

test("without a running simulator, the client's error says how to start one", async () => {
  const home = createHome();
  await expect(allocate(home)).rejects.toMatchObject({
    name: 'SimulatorUnreachableError',
    message: expect.stringContaining('slipway up --simulator'),
  });
  const child = await start(home);
  await allocate(home);
  child.kill('SIGKILL');
  await once(child, 'exit');
  await expect(allocate(home)).rejects.toMatchObject({ name: 'SimulatorUnreachableError' });
});

test('the simulator ends when its home folder was removed, and writes nothing there', async () => {
  const home = createHome();
  const child = await start(home);
  const ended = once(child, 'exit');
  await rm(home.folder, { recursive: true });
  await ended;
  expect(existsSync(home.folder)).toBe(false);
});

test('a hanging call to the simulator ends when its caller aborts, and a delayed answer arrives later', async () => {
  const home = createHome();
  await start(home);
  await allocate(home);
  const fault = { cluster: uid, operation: 'ensureNetwork', times: 1 };
  await home.client.send('control/addFault', { ...fault, id: 'a', effect: { kind: 'hang' } }, signal);
  await expect(home.client.send('ensureNetwork', { cluster: uid }, AbortSignal.timeout(200))).rejects.toThrow(/timeout|aborted/i);
  // Simulated time is a hundred times as fast, so 30 s take 300 ms.
  await home.client.send('control/addFault', { ...fault, id: 'b', effect: { kind: 'late', milliseconds: 30_000 } }, signal);
  const startedAt = performance.now();
  await home.client.send('ensureNetwork', { cluster: uid }, signal);
  expect(performance.now() - startedAt).toBeGreaterThan(250);

  const times = { vm: { startupMilliseconds: 60_000, startupJitter: 0 } };
  const facts = { role: 'worker', owner: 'o', version: 'v1.34.4', address: '10.0.0.10', sshPort: 1, times } as const;
  await home.client.send('ensureMachine', { cluster: uid, machine: 'w', uid: 'w', ...facts }, signal);
  const poll = (waitMs: number) => home.client.send('waitForSsh', { cluster: uid, machine: 'w', waitMs }, signal);
  const wait = longPoll(poll, () => undefined);
  await home.client.send('control/advance', { milliseconds: 60_000 }, signal);
  await wait;
});

test('a simulator that cannot save its clusters keeps running until it can', async () => {
  const usual = createHome();
  const folder = join(usual.folder, 'not yet there');
  const home = { ...usual, stateFile: join(folder, 'state.json') };
  const child = await start(home);
  const allocated = await allocate(home);
  child.kill('SIGTERM');
  expect(await allocate(home)).toEqual(allocated);
  expect(await allocate(home)).toEqual(allocated);
  await mkdir(folder);
  await stop(child);
  expect([child.exitCode, existsSync(home.stateFile)]).toEqual([0, true]);
});
