import { chmod, mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { CommandResult, CommandRunner } from '../../../activities/seams/command-runner.ts';
import { DurableCommandRefusedError, FencedAttemptError } from '../../../activities/ssh/command-errors.ts';
import { createSshCommandRunner } from '../../../activities/ssh/command-runner.ts';
import { SshConnectionLostError, SshTimeoutError } from '../../../activities/ssh/errors.ts';
import { scratchOfTest } from '../../scratch.ts';
import { startInProcessServer, type InProcessServer } from './in-process-server.ts';

/** Tests Machines whose systemd, disk or shell is broken. Other tests use a real Machine that works. */
let folder: string;
let server: InProcessServer;
let runner: CommandRunner;
/**
 * A runner that times out after 1.5 s of silence. Only tests of timeouts use it, because a busy machine may be silent
 * for longer.
 */
let impatient: CommandRunner;

beforeEach(async () => {
  folder = scratchOfTest();
  await mkdir(join(folder, 'bin'));
  server = await startInProcessServer({ env: { PATH: `${folder}/bin:${process.env['PATH'] ?? ''}` } });
  const options = {
    keys: { clientKey: async () => server.clientKey.privateKey, hostKey: async () => server.hostKey.publicKey },
    operationsDirectory: join(folder, 'operations'),
  };
  [runner, impatient] = [createSshCommandRunner(options), createSshCommandRunner({ ...options, limits: { silenceMs: 1500 } })];
});
afterEach(async () => {
  await Promise.all([runner.close(), impatient.close()]);
  await server.close();
});

async function fakeProgram(name: string, script: string): Promise<void> {
  const path = join(folder, 'bin', name);
  await writeFile(path, `#!/bin/sh\n${script}\n`);
  await chmod(path, 0o755);
}

const attempt = (generation: number, by = runner): Promise<CommandResult> =>
  by.runDurable(
    server.target,
    { operation: 'kubeadm-init', generation, script: 'true', timeoutSeconds: 60 },
    { signal: new AbortController().signal, onOutput: () => undefined },
  );
const state = (path: string): string => join(folder, 'operations/kubeadm-init', path);

describe('a durable (reconnectable) command on a broken Machine', () => {
  it('reports why systemd has not started the unit, and tries to start it at the next attempt', async () => {
    await fakeProgram('systemctl', 'echo inactive');
    await fakeProgram('systemd-run', 'echo "Failed to connect to bus: no such file" >&2; exit 1');
    const first = attempt(1001);
    await expect(first).rejects.toThrow(DurableCommandRefusedError);
    await expect(first).rejects.toThrow('Failed to connect to bus');
    await expect(first).rejects.toMatchObject({ outcome: 'unknown', retryable: true });
    await expect(attempt(1002)).rejects.toThrow(DurableCommandRefusedError);
    expect(await readFile(state('1002/script'), 'utf8')).toBe('true\n');
    await expect(attempt(1001)).rejects.toThrow(FencedAttemptError);
  });

  it('does not consider a unit gone because systemd does not answer', async () => {
    await fakeProgram('systemctl', 'echo "Connection timed out" >&2; exit 1');
    await fakeProgram('systemd-run', `echo started >>${folder}/starts`);
    const first = attempt(1001, impatient);
    // The fake systemd-run succeeds, but the command never reports progress, so the attempt times out.
    await expect(first).rejects.toThrow(SshTimeoutError);
    const second = attempt(1002);
    await expect(second).rejects.toThrow(DurableCommandRefusedError);
    await expect(second).rejects.toThrow('cannot ask systemd: Connection timed out');
    await expect(second).rejects.toMatchObject({ outcome: 'unchanged' });
    expect(await readFile(join(folder, 'starts'), 'utf8')).toBe('started\n');
  });

  it('does not treat an unreadable record of the command as missing', async () => {
    await fakeProgram('systemctl', 'echo inactive');
    await fakeProgram('systemd-run', `echo started >>${folder}/starts`);
    await mkdir(state(''), { recursive: true });
    await writeFile(state('generation'), '');
    await expect(attempt(1001)).rejects.toThrow('cannot read');
    await writeFile(state('generation'), '1000');
    await writeFile(state('started'), 'nonsense');
    await expect(attempt(1001)).rejects.toThrow('cannot read');
    await writeFile(state('started'), '1000');
    await mkdir(state('1000'));
    await writeFile(state('1000/status'), '');
    await expect(attempt(1001)).rejects.toThrow('cannot read');
    await expect(readFile(join(folder, 'starts'))).rejects.toThrow('ENOENT');
  });

  it("reports that the Machine's shell does not work", async () => {
    await fakeProgram('flock', 'kill -KILL $PPID');
    const failing = attempt(1001);
    await expect(failing).rejects.toThrow(SshConnectionLostError);
    await expect(failing).rejects.toThrow("the Machine's shell ended without a result");
    await expect(failing).rejects.toMatchObject({ outcome: 'unknown' });
  });
});
