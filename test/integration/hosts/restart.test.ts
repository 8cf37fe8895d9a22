import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { createHostMachines } from '../../../activities/hosts/machines.ts';
import { setPower } from '../../../activities/hosts/power.ts';
import { restartHost } from '../../../activities/hosts/restart-host.ts';
import type { CommandResult, CommandRunner } from '../../../activities/seams/command-runner.ts';
import { SshConnectionLostError } from '../../../activities/ssh/errors.ts';
import type { Host } from '../../../domain/hosts/host.ts';
import { restartScript, secondsUpScript } from '../../../domain/hosts/restart-scripts.ts';
import { createHost } from '../../unit/domain/hosts/example-facts.ts';
import { createKeyPair } from '../ssh/in-process-server.ts';
import { temporaryDirectory } from '../store/temporary-directory.ts';
import { noSoftware } from './support/no-software.ts';
import { openInventory } from './support/open-inventory.ts';

const cluster = { installation: 'i', name: 'demo', uid: 'demo-uid' };

/** Creates a log file for power commands, and functions that write to it and read it. */
async function logOfPower() {
  const log = join(await temporaryDirectory(), 'log');
  const note = (what: string, exitCode = 0): readonly string[] => ['sh', '-c', `echo ${what} >>${log}; exit ${exitCode}`];
  return { note, read: () => readFile(log, 'utf8') };
}

/** Creates a Machine on a host at whose address nothing listens. Returns a function that restarts it. */
async function unreachable(change: Partial<Host> = {}) {
  const { inventory, runner } = await openInventory();
  const keys = createKeyPair();
  await inventory.save(createHost('rack-1', { address: '127.0.0.1', port: 1, hostKey: keys.publicKey, ...change }), keys.privateKey);
  await inventory.claim('rack-1', { cluster, machine: 'demo-1' });
  const allocation = { host: 'local', loadBalancerAddress: '', apiServerHost: '', apiServerHostPort: 6443 };
  return (now = Date.now): Promise<void> => {
    const machines = createHostMachines({ inventory, runner, software: noSoftware, isDeleted: async () => false, now });
    return machines.restart({ cluster, allocation, machine: 'demo-1', machineUid: 'u', since: 0 }, AbortSignal.timeout(20_000));
  };
}

/** Returns a clock that advances by 200 s each time it is read. */
function racingClock(): () => number {
  let time = 0;
  return () => (time += 200_000);
}

test('restarting a host fails at once if the host does not answer and has no power commands', async () => {
  const restart = await unreachable();
  await expect(restart()).rejects.toThrow(/^host rack-1 does not answer, and has no power commands/);
});

test('restarting a host with power commands switches it off and on, and reports a command that fails', async () => {
  const { note, read } = await logOfPower();
  const restart = await unreachable({ power: { off: note('off'), on: note('on', 3) } });
  await expect(restart()).rejects.toThrow(/^host rack-1: its power command "on" did not work: sh ended with status 3/);
  expect(await read()).toBe('off\non\n');
});

/** A fake host that reports these uptimes in seconds, one per query. At an undefined entry it does not answer. */
function hostThatIsUp(...seconds: readonly (number | undefined)[]) {
  const commands: string[] = [];
  const left = [...seconds];
  const runner: Pick<CommandRunner, 'run'> = {
    run: async (target, script) => {
      if (script === 'true') return answer('');
      if (script !== secondsUpScript) commands.push(script);
      const up = script === secondsUpScript ? left.shift() : 0;
      if (up === undefined) throw new SshConnectionLostError({ target, reason: 'it restarts', outcome: 'unknown' });
      return answer(`${up}\n`);
    },
  };
  return { runner, commands };
}

function answer(stdout: string): CommandResult {
  return { exitCode: 0, stdout, stderr: '' };
}

test.each([
  ['a host with a long uptime is restarted, and waited for', [5000, 5001, undefined, 0], [restartScript]],
  ['a host that has already rebooted is not restarted again', [3], []],
])('%s', async (_what, seconds, expected) => {
  const { runner, commands } = hostThatIsUp(...seconds);
  const { inventory } = await openInventory();
  const host = createHost('rack-1');
  await restartHost({ runner, inventory, now: Date.now }, { host, since: Date.now() - 10_000, signal: AbortSignal.timeout(20_000) });
  expect(commands).toEqual(expected);
});

test('a host that is already booting is waited for instead of restarted, if the restart must not cut its power', async () => {
  const { note, read } = await logOfPower();
  const { runner: booted, commands } = hostThatIsUp(3);
  const runner: Pick<CommandRunner, 'run'> = {
    run: async (target, script, options) => {
      if (script === 'true') throw new SshConnectionLostError({ target, reason: 'it restarts', outcome: 'unknown' });
      return booted.run(target, script, options);
    },
  };
  const { inventory } = await openInventory();
  const host = createHost('rack-1', { power: { off: note('off'), on: note('on') } });
  await restartHost({ runner, inventory, now: () => 10_000 }, { host, since: 0, signal: AbortSignal.timeout(600_000), keepsPower: true });
  expect(commands).toEqual([]);
  await expect(read()).rejects.toThrow('ENOENT');
});

test("the uptime script prints a machine's uptime in seconds", async () => {
  const { stdout } = await promisify(execFile)('sh', ['-c', secondsUpScript]);
  expect(Number(stdout)).toBeGreaterThan(0);
});

const notAnswering = { name: 'HostPowerError', message: expect.stringContaining('does not answer 300 s after the command') };

test('if a host\'s power status is still "on" after the off command, the on command is not run, and a retry does not switch the host off again', async () => {
  const { note, read } = await logOfPower();
  const restart = await unreachable({ power: { off: note('off'), on: note('on'), status: ['echo', 'on'] } });
  for (let attempt = 0; attempt < 2; attempt += 1) {
    await expect(restart(racingClock())).rejects.toMatchObject(notAnswering);
    expect(await read()).toBe('off\n');
  }
});

test('if a host\'s power status is "off" after the off command, the on command is run', async () => {
  const { note, read } = await logOfPower();
  const restart = await unreachable({ power: { off: note('off'), on: note('on'), status: ['echo', 'off'] } });
  await expect(restart(racingClock())).rejects.toMatchObject(notAnswering);
  expect(await read()).toMatch(/^off\n(on\n)+$/);
});

test('switching a host succeeds if its command fails because the host is in that state, and fails without a command', async () => {
  const { inventory } = await openInventory();
  const cut = (power: NonNullable<Host['power']>) =>
    setPower(inventory, createHost('rack-1', { power }), 'off', AbortSignal.timeout(20_000));
  await cut({ on: ['true'], off: ['false'], status: ['echo', 'off'] });
  await expect(cut({ on: ['true'], off: ['false'], status: ['echo', 'on'] })).rejects.toThrow('false ended with status 1');
  await expect(cut({ on: ['true'] })).rejects.toThrow('the host has no such command');
});
