import { createHash } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { CommandRunner } from '../../../activities/seams/command-runner.ts';
import { createSshCommandRunner } from '../../../activities/ssh/command-runner.ts';
import { startInProcessServer, type InProcessServer } from './in-process-server.ts';

let server: InProcessServer;
let runner: CommandRunner;
/**
 * A runner that times out after 1.5 s of silence. Only tests of timeouts use it, because a busy machine may be silent
 * for longer.
 */
let impatient: CommandRunner;

beforeEach(async () => {
  server = await startInProcessServer();
  const keys = { clientKey: async () => server.clientKey.privateKey, hostKey: async () => server.hostKey.publicKey };
  [runner, impatient] = [createSshCommandRunner({ keys }), createSshCommandRunner({ keys, limits: { silenceMs: 1500 } })];
});
afterEach(async () => {
  await Promise.all([runner.close(), impatient.close()]);
  await server.close();
});

const signal = new AbortController().signal;
const quietly = async (): Promise<void> => undefined;

test("a slow reader of an SSH command's output gets every byte, one piece at a time, without a timeout", async () => {
  const megabytes = 12;
  const hash = createHash('sha256');
  let [bytes, pending, most, chunks] = [0, 0, 0, 0];
  const result = await impatient.stream(server.target, `echo begun >&2; head -c ${megabytes * 1024 * 1024} /dev/zero`, {
    signal,
    onChunk: async (chunk) => {
      pending += 1;
      most = Math.max(most, pending);
      hash.update(chunk);
      bytes += chunk.length;
      chunks += 1;
      await delay(chunks === 3 ? 2500 : 1);
      pending -= 1;
    },
  });
  expect(result).toEqual({ exitCode: 0, stderr: 'begun\n' });
  expect({ bytes, most }).toEqual({ bytes: megabytes * 1024 * 1024, most: 1 });
  expect(hash.digest('hex')).toBe(
    createHash('sha256')
      .update(Buffer.alloc(megabytes * 1024 * 1024))
      .digest('hex'),
  );
});

test('streaming an SSH command returns its exit code if it fails, and times out if it is silent', async () => {
  expect(await runner.stream(server.target, 'echo no >&2; exit 3', { signal, onChunk: quietly })).toEqual({ exitCode: 3, stderr: 'no\n' });
  await expect(impatient.stream(server.target, 'echo a; sleep 30', { signal, onChunk: quietly })).rejects.toMatchObject({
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
