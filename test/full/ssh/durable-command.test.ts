import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import type { CommandResult, CommandRunner, DurableCommand } from '../../../activities/seams/command-runner.ts';
import { DurableCommandVanishedError, FencedAttemptError } from '../../../activities/ssh/command-errors.ts';
import { SshConnectionLostError } from '../../../activities/ssh/errors.ts';
import { eventually, startMachine, type TestMachine } from './machine.ts';

let machine: TestMachine;
let runner: CommandRunner;
let count = 0;
let operation: string;

beforeAll(async () => {
  machine = await startMachine();
  await machine.waitUntilUp();
});
afterAll(() => machine[Symbol.asyncDispose]());

beforeEach(() => {
  runner = machine.makeRunner();
  count += 1;
  operation = `operation-${count}`;
});
afterEach(() => runner.close());

type Attempt = Partial<DurableCommand> & { readonly by?: CommandRunner; readonly signal?: AbortSignal; readonly lines?: string[] };

function attempt({ by = runner, signal = new AbortController().signal, lines = [], ...command }: Attempt): Promise<CommandResult> {
  return by.runDurable(
    machine.target,
    { operation, generation: 1001, script: 'true', timeoutSeconds: 60, ...command },
    { signal, onOutput: (line) => lines.push(line) },
  );
}

/** Returns a script that appends a line to a file each time it runs, so that the test can count its runs. */
const counting = (rest: string): string => `echo run >>/root/${operation}.count; ${rest}`;
const executions = async (): Promise<number> => Number(await machine.look(`cat /root/${operation}.count 2>/dev/null | grep -c run; true`));
const running = (generation: number): Promise<void> =>
  eventually(async () => {
    const state = await machine.look(`systemctl is-active slipway-${operation}-${generation}.service; true`);
    expect(state.trim()).toBe('active');
  });

describe('a durable command, which runs on a Machine independently of its SSH connection', () => {
  it('a durable (reconnectable) SSH command returns its result, and returns it again without a second execution', async () => {
    const lines: string[] = [];
    const script = counting('echo one; echo two >&2; printf "%s" three');
    const first = await attempt({ script, lines });
    expect(first).toEqual({ exitCode: 0, stdout: 'one\nthree', stderr: 'two\n' });
    expect(lines.toSorted()).toEqual(['one', 'three', 'two']);
    await expect(attempt({ script, generation: 1002 })).resolves.toEqual(first);
    await expect(attempt({ script, generation: 2001 })).resolves.toEqual(first);
    expect(await executions()).toBe(1);
  });

  it('a durable (reconnectable) SSH command returns its stored failure when Temporal retries the activity, and runs again only when the workflow repeats the step', async () => {
    const script = counting(`[ -e /root/${operation}.mended ] || { echo no >&2; exit 9; }`);
    await expect(attempt({ script })).resolves.toMatchObject({ exitCode: 9, stderr: 'no\n' });
    await expect(attempt({ script })).resolves.toMatchObject({ exitCode: 9 });
    await expect(attempt({ script, generation: 1002 })).resolves.toMatchObject({ exitCode: 9 });
    expect(await executions()).toBe(1);
    await machine.look(`touch /root/${operation}.mended`);
    await expect(attempt({ script, generation: 2001 })).resolves.toMatchObject({ exitCode: 0 });
    expect(await executions()).toBe(2);
  });

  it('a durable (reconnectable) SSH command can run again after a reset, but a stale attempt from before the reset is refused', async () => {
    const script = counting('true');
    await attempt({ script, generation: 1001 });
    await attempt({ operation: `${operation}-reset`, script: 'true', undoes: [operation, 'never-run'] });
    await expect(attempt({ script, generation: 1000 })).rejects.toThrow(FencedAttemptError);
    expect(await executions()).toBe(1);
    await expect(attempt({ script, generation: 2001 })).resolves.toMatchObject({ exitCode: 0 });
    expect(await executions()).toBe(2);
    // A repeated reset only returns its stored result, so the command that it once undid must not run a third time.
    await attempt({ operation: `${operation}-reset`, script: 'true', undoes: [operation], generation: 1002 });
    await attempt({ script, generation: 3001 });
    expect(await executions()).toBe(2);
  });

  it('a durable (reconnectable) SSH command refuses an attempt with a lower attempt number (generation) than the one recorded on the Machine', async () => {
    await attempt({ script: 'exit 1', generation: 3002 });
    const late = attempt({ script: counting('true'), generation: 3001 });
    await expect(late).rejects.toThrow(FencedAttemptError);
    await expect(late).rejects.toMatchObject({ recorded: 3002, generation: 3001, isFinal: true });
    expect(await executions()).toBe(0);
  });

  it('a durable (reconnectable) SSH command runs once for several attempts at the same time', async () => {
    const runners = Array.from({ length: 6 }, () => machine.makeRunner());
    const script = counting('sleep 1; echo done');
    const results = await Promise.all(runners.map((by) => attempt({ by, script })));
    expect(results.map(({ stdout }) => stdout)).toEqual(Array.from({ length: 6 }, () => 'done\n'));
    expect(await executions()).toBe(1);
    await Promise.all(runners.map((by) => by.close()));
  });

  it('a durable (reconnectable) SSH command keeps running if its connection is cut, and the next attempt gets its output and result', async () => {
    const script = counting('for n in 1 2 3 4; do echo "line $n"; sleep 0.7; done');
    const lost = attempt({ script });
    lost.catch(() => undefined);
    await running(1001);
    await machine.look('pkill -KILL -f "sshd: [r]oot@notty"');
    await expect(lost).rejects.toThrow(SshConnectionLostError);
    await expect(lost).rejects.toMatchObject({ outcome: 'unknown', isFinal: false });
    const lines: string[] = [];
    const result = await attempt({ script, generation: 1002, lines });
    expect(result).toEqual({ exitCode: 0, stdout: 'line 1\nline 2\nline 3\nline 4\n', stderr: '' });
    expect(lines).toHaveLength(4);
    expect(await executions()).toBe(1);
    // The Machine refuses the interrupted attempt, because a newer attempt has superseded it.
    await expect(attempt({ script })).rejects.toThrow(FencedAttemptError);
  });

  it('a durable (reconnectable) SSH command keeps running if its caller aborts, and no helper process is left behind', async () => {
    const controller = new AbortController();
    const script = counting('sleep 6; echo survived');
    const aborted = attempt({ script, signal: controller.signal });
    aborted.catch(() => undefined);
    await running(1001);
    controller.abort(new Error('cancelled'));
    await expect(aborted).rejects.toThrow('cancelled');
    await expect(attempt({ script, generation: 1002 })).resolves.toMatchObject({ stdout: 'survived\n' });
    expect(await executions()).toBe(1);
    await eventually(async () => {
      expect((await machine.look('pgrep -fc "slipway [0-9]+ 0$"; true')).trim()).toBe('0');
    });
  });

  it('a durable (reconnectable) SSH command is stopped with all its processes after its timeout', async () => {
    const script = counting('sleep 300 & echo before; sleep 301');
    const result = await attempt({ script, timeoutSeconds: 1 });
    expect(result).toMatchObject({ exitCode: 124, stdout: 'before\n' });
    expect(result.stderr).toContain('timed out: stopped with all its processes after 1 s');
    expect((await machine.look('pgrep -fc "^sleep 30[01]$"; true')).trim()).toBe('0');
  });

  it('a durable command goes on while it prints, and is stopped with its processes when it stays silent', async () => {
    const result = await attempt({ script: 'for n in 1 2 3 4 5 6 7 8; do printf $n; sleep 1; done; sleep 302', silenceSeconds: 4 });
    expect(result).toEqual({ exitCode: 124, stdout: '12345678', stderr: expect.stringContaining('after 4 s without output') });
    expect((await machine.look('pgrep -fc "^sleep 302$"; true')).trim()).toBe('0');
    await expect(attempt({ generation: 2001, silenceSeconds: 4 })).resolves.toEqual({ exitCode: 0, stdout: '', stderr: '' });
  });

  it('a durable (reconnectable) SSH command fails if a person has stopped it', async () => {
    const stopped = attempt({ script: 'sleep 300' });
    await running(1001);
    await machine.look(`systemctl stop slipway-${operation}-1001.service`);
    await expect(stopped).resolves.toMatchObject({ exitCode: 143, stderr: 'slipway: killed by SIGTERM\n' });
  });

  it('a durable (reconnectable) SSH command reports the signal that has killed it', async () => {
    const killed = attempt({ script: 'sleep 300' });
    await running(1001);
    await machine.look(`systemctl kill --signal=KILL slipway-${operation}-1001.service`);
    await expect(killed).resolves.toMatchObject({ exitCode: 137 });
  });

  it('a durable (reconnectable) SSH command starts again if it has disappeared without an exit code', async () => {
    const script = counting('sleep 2');
    const vanished = attempt({ script });
    vanished.catch(() => undefined);
    await running(1001);
    // Simulates a power failure after which the Machine has lost its record of the running command.
    await machine.look(`rm /var/lib/slipway/operations/${operation}/1001/record`);
    await expect(vanished).rejects.toThrow(DurableCommandVanishedError);
    await expect(attempt({ script, generation: 1002 })).resolves.toMatchObject({ exitCode: 0 });
    expect(await executions()).toBe(2);
  });

  it('a durable (reconnectable) SSH command returns the last part of a long output without changing a byte', async () => {
    const lines: string[] = [];
    const script = 'i=0; while [ $i -lt 20000 ]; do i=$((i+1)); echo "line $i äöü"; done; printf "\\377\\000x" >&2';
    const result = await attempt({ script, lines });
    expect(result.stdout.endsWith('line 19999 äöü\nline 20000 äöü\n')).toBe(true);
    expect(Buffer.byteLength(result.stdout)).toBeLessThanOrEqual(65_536);
    expect(result.stderr).toBe('\uFFFD\0x');
    expect(lines).toContain('line 20000 äöü');
  });

  it('a durable (reconnectable) SSH command removes secrets from its progress messages', async () => {
    const lines: string[] = [];
    await attempt({ script: 'echo "token abcdef.0123456789abcdef"', lines });
    expect(lines).toEqual(['token [removed: bootstrap token]']);
  });

  it('a durable (reconnectable) SSH command starts again after a crash of the machine', async () => {
    const script = counting('[ "$(grep -c run </root/$OPERATION.count)" -gt 1 ] || sleep 300').replace('$OPERATION', operation);
    const cut = attempt({ script });
    cut.catch(() => undefined);
    await running(1001);
    await machine.container.kill();
    await expect(cut).rejects.toThrow(SshConnectionLostError);
    await machine.container.start();
    await machine.waitUntilUp();
    await expect(attempt({ script, generation: 1002 })).resolves.toMatchObject({ exitCode: 0 });
    expect(await executions()).toBe(2);
  });
});
