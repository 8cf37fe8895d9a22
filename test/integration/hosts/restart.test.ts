import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { HostPowerError } from '../../../activities/hosts/errors.ts';
import { createHostMachines } from '../../../activities/hosts/machines.ts';
import { restartHost } from '../../../activities/hosts/restart-host.ts';
import type { CommandResult, CommandRunner } from '../../../activities/seams/command-runner.ts';
import { SshConnectionLostError } from '../../../activities/ssh/errors.ts';
import { restartScript, secondsUpScript } from '../../../domain/hosts/restart-scripts.ts';
import type { HostPower } from '../../../api/host-pool.ts';
import { createSshCommandRunner } from '../../../activities/ssh/command-runner.ts';
import { createKeyPair } from '../ssh/in-process-server.ts';
import { temporaryDirectory } from '../store/temporary-directory.ts';
import { noSoftware } from './support/no-software.ts';
import { openInventory } from './support/open-inventory.ts';

const cluster = { installation: 'i', name: 'demo', uid: 'demo-uid' };

/** Creates a log file for power commands, and functions that write to it and read it. */
async function logOfPower() {
  const log = join(await temporaryDirectory(), 'log');
  return { note: (what: string): readonly string[] => ['sh', '-c', `echo ${what} >>${log}`], read: () => readFile(log, 'utf8') };
}

/** Restarts a host at whose address nothing listens. */
async function restartUnreachable(power?: HostPower, now = Date.now): Promise<void> {
  const { inventory } = await openInventory();
  const keys = createKeyPair();
  await inventory.save(
    {
      name: 'rack-1',
      pool: 'default',
      address: '127.0.0.1',
      port: 1,
      user: 'root',
      hostKey: keys.publicKey,
      labels: {},
      ...(power === undefined ? {} : { power }),
    },
    keys.privateKey,
  );
  await inventory.claim('rack-1', { cluster, machine: 'demo-1' });
  const runner = createSshCommandRunner({ keys: { clientKey: async () => keys.privateKey, hostKey: async () => keys.publicKey } });
  const machines = createHostMachines({ inventory, runner, software: noSoftware, isDeleted: async () => false, now });
  const allocation = { host: 'local', loadBalancerAddress: '', apiServerHost: '', apiServerHostPort: 6443 };
  try {
    await machines.restart({ cluster, allocation, machine: 'demo-1', machineUid: 'u', since: Date.now() }, AbortSignal.timeout(20_000));
  } finally {
    await runner.close();
  }
}

test('restarting a host fails at once if the host does not answer and has no power commands', async () => {
  await expect(restartUnreachable()).rejects.toThrow(/^host rack-1 does not answer, and has no power commands/);
});

test('restarting a host with power commands switches it off and on, and reports a command that fails', async () => {
  const log = join(await temporaryDirectory(), 'log');
  const power = { off: ['sh', '-c', `echo off >>${log}`], on: ['sh', '-c', `echo on >>${log}; exit 3`] };
  await expect(restartUnreachable(power)).rejects.toThrow(/^host rack-1: its power command "on" did not work: sh ended with status 3/);
  expect(await readFile(log, 'utf8')).toBe('off\non\n');
});

/** A host that reports these uptimes one by one; undefined means that it does not answer. */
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
  const host = { name: 'rack-1', pool: 'default', address: 'rack-1', port: 22, user: 'admin', hostKey: '', labels: {} };
  await restartHost({ runner, inventory, now: Date.now }, { host, since: Date.now() - 10_000, signal: AbortSignal.timeout(20_000) });
  expect(commands).toEqual(expected);
});

test('a restart without a power cycle waits for a host that is already booting', async () => {
  const { note, read } = await logOfPower();
  const { runner: booted, commands } = hostThatIsUp(3);
  const runner: Pick<CommandRunner, 'run'> = {
    run: async (target, script, options) => {
      if (script === 'true') throw new SshConnectionLostError({ target, reason: 'it restarts', outcome: 'unknown' });
      return booted.run(target, script, options);
    },
  };
  const { inventory } = await openInventory();
  const power = { off: note('off'), on: note('on') };
  const host = { name: 'rack-1', pool: 'default', address: 'rack-1', port: 22, user: 'admin', hostKey: '', labels: {}, power };
  await restartHost({ runner, inventory, now: () => 10_000 }, { host, since: 0, signal: AbortSignal.timeout(600_000), keepsPower: true });
  expect(commands).toEqual([]);
  await expect(read()).rejects.toThrow('ENOENT');
});

test("the uptime script prints a machine's uptime in seconds", async () => {
  const { stdout } = await promisify(execFile)('sh', ['-c', secondsUpScript]);
  expect(Number(stdout)).toBeGreaterThan(0);
});

test('a host that was switched off and on a moment ago gets time to start', async () => {
  const { note, read } = await logOfPower();
  const { inventory } = await openInventory();
  const keys = createKeyPair();
  const host = {
    name: 'rack-1',
    pool: 'default',
    address: '127.0.0.1',
    port: 1,
    user: 'root',
    hostKey: keys.publicKey,
    labels: {},
    power: { off: note('off'), on: note('on'), status: ['echo', 'on'] },
  };
  await inventory.save(host, keys.privateKey);
  const runner = createSshCommandRunner({ keys: { clientKey: async () => keys.privateKey, hostKey: async () => keys.publicKey } });
  onTestFinished(() => runner.close());
  const since = 1_000_000;
  for (let attempt = 0; attempt < 2; attempt += 1) {
    let time = since;
    const { host: known } = await inventory.find('rack-1');
    await expect(
      restartHost({ runner, inventory, now: () => (time += 200_000) }, { host: known, since, signal: AbortSignal.timeout(20_000) }),
    ).rejects.toThrow(HostPowerError);
    expect(await read()).toBe('off\n');
  }
});

test.each([
  ['on', 'off\n'],
  ['off', 'off\non\n'],
])('a host that is %s after the power cycle is switched on only if necessary', async (position, commands) => {
  const { note, read } = await logOfPower();
  let time = 0;
  const power = { off: note('off'), on: note('on'), status: ['echo', position] };
  await expect(restartUnreachable(power, () => (time += 200_000))).rejects.toThrow(/does not answer 300 s after the command/);
  expect((await read()).replace(/(on\n)+$/, 'on\n')).toBe(commands);
});
