import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { lookAtUsedHosts } from '../../../activities/hosts/look-at-used-hosts.ts';
import { stateOfHost } from '../../../domain/hosts/host-state.ts';
import { temporaryDirectory } from '../store/temporary-directory.ts';
import { createBalancerHosts } from './balancer-hosts.ts';
import { openInventory } from './support/open-inventory.ts';

const cluster = { installation: 'i', name: 'demo', uid: 'demo-uid' };
const made = { uid: 'u', role: 'worker', owner: 'demo-md-0', version: 'v1.34.4' } as const;
const { signal } = new AbortController();
const inAnHour = (): number => Date.now() + 3_600_000;

test('a load balancer host that does not work is reported, and switched on if it is off', async () => {
  const { inventory } = await openInventory();
  const hosts = createBalancerHosts(['lb-1', 'lb-2']);
  const log = join(await temporaryDirectory(), 'log');
  const power = { on: ['sh', '-c', `echo on >>${log}`], status: ['echo', 'power is off'] };
  for (const name of ['lb-1', 'lb-2']) {
    await inventory.save({ name, pool: 'default', address: name, port: 22, user: 'root', hostKey: '', labels: {}, power });
    await inventory.claim(name, { cluster });
    hosts.get(name).isRunning = true;
  }
  const look = async (now = inAnHour) => {
    await lookAtUsedHosts({ inventory, runner: hosts.runner, signal, now });
    return (await inventory.list()).map(stateOfHost);
  };
  expect(await look()).toEqual([{ state: 'in use' }, { state: 'in use' }]);
  hosts.get('lb-2').isOff = true;
  // An unreachable load balancer host is not reported shortly after its setup, because it may still be starting.
  expect(await look(Date.now)).toEqual([{ state: 'in use' }, { state: 'in use' }]);
  expect(await look()).toEqual([{ state: 'in use' }, { state: 'in use', reason: 'it does not answer by SSH' }]);
  expect(await readFile(log, 'utf8')).toBe('on\non\n');
  hosts.get('lb-2').isOff = false;
  hosts.get('lb-2').isRunning = false;
  expect((await look())[1]?.reason).toContain('does not run there');
  hosts.get('lb-2').isRunning = true;
  expect(await look()).toEqual([{ state: 'in use' }, { state: 'in use' }]);
});

test("a Machine's host that does not answer is reported, and left to the remediation of its Machine", async () => {
  const { inventory } = await openInventory();
  const hosts = createBalancerHosts(['a', 'b']);
  const log = join(await temporaryDirectory(), 'log');
  await writeFile(log, '');
  const power = { on: ['sh', '-c', `echo on >>${log}`], status: ['echo', 'power is off'] };
  for (const name of ['a', 'b']) {
    await inventory.save({ name, pool: 'default', address: name, port: 22, user: 'root', hostKey: '', labels: {}, power });
    await inventory.claim(name, { cluster, machine: `demo-${name}` });
    hosts.get(name).isOff = true;
  }
  await inventory.noteMade('a', { cluster, machine: 'demo-a' }, made);
  await lookAtUsedHosts({ inventory, runner: hosts.runner, signal, now: inAnHour });
  // Only the silent host is reported, because the other one has no Machine yet.
  expect((await inventory.list()).map(stateOfHost)).toEqual([
    { state: 'in use', reason: 'it does not answer by SSH' },
    { state: 'in use' },
  ]);
  expect(await readFile(log, 'utf8')).toBe('');
});
