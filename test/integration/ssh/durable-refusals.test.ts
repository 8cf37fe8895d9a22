import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import type { CommandResult } from '../../../activities/seams/command-runner.ts';
import { DurableCommandRefusedError, FencedAttemptError } from '../../../activities/ssh/command-errors.ts';
import { SshConnectionLostError, SshTimeoutError } from '../../../activities/ssh/errors.ts';
import { fakePrograms } from '../../fake-programs.ts';
import { scratchOfTest } from '../../scratch.ts';
import { impatient, runnerFor, serverOfTest } from './connect.ts';
import type { InProcessServer } from './in-process-server.ts';

/** Tests Machines whose systemd, disk or shell is broken. Other tests use a real Machine that works. */
let folder: string;
let server: InProcessServer;

beforeEach(async () => {
  folder = scratchOfTest();
  server = await serverOfTest({ env: fakePrograms({}, folder) });
});

const attempt = (generation: number, options = {}): Promise<CommandResult> =>
  runnerFor(server, { operationsDirectory: join(folder, 'operations'), ...options }).runDurable(
    server.target,
    { operation: 'kubeadm-init', generation, script: 'true', timeoutSeconds: 60 },
    { signal: new AbortController().signal, onOutput: () => undefined },
  );
const state = (path: string): string => join(folder, 'operations/kubeadm-init', path);

describe('a durable (reconnectable) command on a broken Machine', () => {
  it('a durable (reconnectable) SSH command reports why systemd has not started the unit, and tries to start it at the next attempt', async () => {
    fakePrograms({ systemctl: 'echo inactive', 'systemd-run': 'echo "Failed to connect to bus: no such file" >&2; exit 1' }, folder);
    const first = attempt(1001);
    await expect(first).rejects.toThrow(DurableCommandRefusedError);
    await expect(first).rejects.toThrow('Failed to connect to bus');
    await expect(first).rejects.toMatchObject({ outcome: 'unknown', isFinal: false });
    await expect(attempt(1002)).rejects.toThrow(DurableCommandRefusedError);
    expect(await readFile(state('1002/script'), 'utf8')).toBe('true\n');
    await expect(attempt(1001)).rejects.toThrow(FencedAttemptError);
  });

  it('a durable (reconnectable) SSH command is not started a second time just because systemd does not answer', async () => {
    fakePrograms({ systemctl: 'echo "Connection timed out" >&2; exit 1', 'systemd-run': `echo started >>${folder}/starts` }, folder);
    const first = attempt(1001, impatient);
    // The fake systemd-run succeeds, but the command never reports progress, so the attempt times out.
    await expect(first).rejects.toThrow(SshTimeoutError);
    const second = attempt(1002);
    await expect(second).rejects.toThrow(DurableCommandRefusedError);
    await expect(second).rejects.toThrow('cannot ask systemd: Connection timed out');
    await expect(second).rejects.toMatchObject({ outcome: 'unchanged' });
    expect(await readFile(join(folder, 'starts'), 'utf8')).toBe('started\n');
  });

  it('a durable (reconnectable) SSH command does not treat its unreadable record on the Machine as missing', async () => {
    fakePrograms({ systemctl: 'echo inactive', 'systemd-run': `echo started >>${folder}/starts` }, folder);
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

  it("a durable (reconnectable) SSH command reports that the Machine's shell does not work", async () => {
    fakePrograms({ flock: 'kill -KILL $PPID' }, folder);
    const failing = attempt(1001);
    await expect(failing).rejects.toThrow(SshConnectionLostError);
    await expect(failing).rejects.toThrow("the Machine's shell ended without a result");
    await expect(failing).rejects.toMatchObject({ outcome: 'unknown' });
  });
});
