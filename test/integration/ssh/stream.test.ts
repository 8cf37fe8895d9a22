import { setTimeout as delay } from 'node:timers/promises';
import { beforeEach, expect, test } from 'vitest';
import type { CommandRunner } from '../../../activities/seams/command-runner.ts';
import { impatient, runnerFor, serverOfTest } from './connect.ts';
import type { InProcessServer } from './in-process-server.ts';

let server: InProcessServer;
let runner: CommandRunner;

beforeEach(async () => {
  server = await serverOfTest();
  runner = runnerFor(server);
});

const signal = new AbortController().signal;
const quietly = async (): Promise<void> => undefined;

test("a slow reader of an SSH command's output gets every byte, one piece at a time, without a timeout", async () => {
  const size = 12 * 1024 * 1024;
  const chunks: Uint8Array[] = [];
  let [pending, most] = [0, 0];
  const result = await runnerFor(server, impatient).stream(server.target, `echo begun >&2; head -c ${size} /dev/zero`, {
    signal,
    onChunk: async (chunk) => {
      pending += 1;
      most = Math.max(most, pending);
      chunks.push(Buffer.from(chunk));
      await delay(chunks.length === 3 ? 2500 : 1);
      pending -= 1;
    },
  });
  expect(result).toEqual({ exitCode: 0, stderr: 'begun\n' });
  expect({ isWhole: Buffer.concat(chunks).equals(Buffer.alloc(size)), most }).toEqual({ isWhole: true, most: 1 });
});

test('streaming an SSH command returns its exit code if it fails, and times out if it is silent', async () => {
  expect(await runner.stream(server.target, 'echo no >&2; exit 3', { signal, onChunk: quietly })).toEqual({ exitCode: 3, stderr: 'no\n' });
  await expect(runnerFor(server, impatient).stream(server.target, 'echo a; sleep 30', { signal, onChunk: quietly })).rejects.toMatchObject({
    name: 'SshTimeoutError',
  });
});

const full = async (): Promise<void> => {
  throw new Error('the disk is full');
};

test('streaming an SSH command ends with the error of its reader or the reason of its abort signal', async () => {
  await expect(runner.stream(server.target, 'cat /dev/zero', { signal, onChunk: full })).rejects.toThrow('the disk is full');
  const aborted = AbortSignal.timeout(200);
  await expect(runner.stream(server.target, 'cat /dev/zero', { signal: aborted, onChunk: quietly })).rejects.toMatchObject({
    name: 'TimeoutError',
  });
  await expect.poll(server.openSessions).toBe(0);
});
