import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { lookAtUsedHosts } from '../../../activities/hosts/look-at-used-hosts.ts';
import { stateOfHost } from '../../../domain/hosts/host-state.ts';
import { createHost } from '../../unit/domain/hosts/example-facts.ts';
import { temporaryDirectory } from '../store/temporary-directory.ts';
import { createBalancerHosts } from './balancer-hosts.ts';
import { openInventory } from './support/open-inventory.ts';

const cluster = { installation: 'i', name: 'demo', uid: 'demo-uid' };
const made = { uid: 'u', role: 'worker', owner: 'demo-md-0', version: 'v1.34.4' } as const;
const { signal } = new AbortController();
const inAnHour = (): number => Date.now() + 3_600_000;

/** Creates hosts whose status command says that they are off. `switched` returns a line for each call of their power-on command. */
async function open(names: readonly string[]) {
  const { inventory } = await openInventory();
  const hosts = createBalancerHosts(names);
  const log = join(await temporaryDirectory(), 'log');
  await writeFile(log, '');
  const power = { on: ['sh', '-c', `echo on >>${log}`], status: ['echo', 'power is off'] };
  for (const name of names) await inventory.save(createHost(name, { power }));
  const look = async (now = inAnHour) => {
    await lookAtUsedHosts({ inventory, runner: hosts.runner }, signal, now);
    return (await inventory.list()).map(stateOfHost);
  };
  return { inventory, hosts, look, switched: () => readFile(log, 'utf8') };
}

test('a load balancer host that does not work is reported, and switched on if it is off', async () => {
  const { inventory, hosts, look, switched } = await open(['lb-1', 'lb-2']);
  for (const name of ['lb-1', 'lb-2']) {
    await inventory.claim(name, { cluster });
    hosts.get(name).isRunning = true;
  }
  expect(await look()).toEqual([{ state: 'in use' }, { state: 'in use' }]);
  hosts.get('lb-2').isOff = true;
  // An unreachable load balancer host is not reported shortly after its setup, because it may still be starting.
  expect(await look(Date.now)).toEqual([{ state: 'in use' }, { state: 'in use' }]);
  expect(await look()).toEqual([{ state: 'in use' }, { state: 'in use', reason: 'it does not answer by SSH' }]);
  expect(await switched()).toBe('on\non\n');
  hosts.get('lb-2').isOff = false;
  hosts.get('lb-2').isRunning = false;
  expect((await look())[1]?.reason).toContain('does not run there');
  hosts.get('lb-2').isRunning = true;
  expect(await look()).toEqual([{ state: 'in use' }, { state: 'in use' }]);
});

test("the periodic host check reports a Machine's unreachable host, but leaves switching it on to the Machine's remediation", async () => {
  const { inventory, hosts, look, switched } = await open(['a', 'b']);
  for (const name of ['a', 'b']) {
    await inventory.claim(name, { cluster, machine: `demo-${name}` });
    hosts.get(name).isOff = true;
  }
  await inventory.noteMade('a', { cluster, machine: 'demo-a' }, made);
  // Both hosts are off, but only "a" is reported, because the Machine on "b" has not been created yet.
  expect(await look()).toEqual([{ state: 'in use', reason: 'it does not answer by SSH' }, { state: 'in use' }]);
  expect(await switched()).toBe('');
});
