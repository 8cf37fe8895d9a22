import { expect, test } from 'vitest';
import { requireHostOf } from '../../../activities/hosts/host-of-machine.ts';
import { createHostInfrastructure } from '../../../activities/hosts/infrastructure.ts';
import { createHostMachines } from '../../../activities/hosts/machines.ts';
import { beingCleaned, quarantineActor, setQuarantine } from '../../../activities/hosts/quarantine.ts';
import { maintainHosts } from '../../../activities/hosts/maintain-hosts.ts';
import type { CommandRunner } from '../../../activities/seams/command-runner.ts';
import { sealText } from '../../../api/secrets/sealed-text.ts';
import { stateOfHost } from '../../../domain/hosts/host-state.ts';
import { createKeyPair } from '../ssh/in-process-server.ts';
import { lendHost, type LentHost } from './support/lent-host.ts';
import { noSoftware, softwareFile } from './support/no-software.ts';
import { openInventory, type OpenInventory } from './support/open-inventory.ts';

const cluster = { installation: 'test', name: 'demo', uid: 'uid-demo' };
const machine = {
  cluster,
  machine: 'demo-md-0-x',
  machineUid: 'uid-x',
  allocation: { host: 'local', loadBalancerAddress: '192.0.2.9', apiServerHostPort: 6443 },
};

async function open() {
  const [{ inventory, runner, box, run }, host] = [await openInventory(), await lendHost()];
  const key = sealText(box.publicKey, host.clientKey.privateKey, 'host-key');
  await run((activities) =>
    activities.addHost({ address: '127.0.0.1', name: 'one', port: host.port, user: 'admin', key, trustOnFirstUse: true }),
  );
  const software = { ...noSoftware, open: async () => softwareFile('v1.34.4-1', Buffer.alloc(0)) };
  const infrastructure = createHostInfrastructure({ inventory, host: 'local', runner, software, isDeleted: async () => false });
  const claim = () => infrastructure.addresses.claimPlaces({ cluster, names: [machine.machine] });
  const state = async () => stateOfHost(await inventory.find('one'));
  return { inventory, runner, run, host, infrastructure, claim, state };
}

const quickly = { everyMs: 1, forgetNode: async () => undefined, warn: () => undefined };

test('a host whose cleaning was interrupted is given to no Machine until another cleaning has succeeded', async () => {
  const { inventory, host, runner, infrastructure, claim, state } = await open();
  const { signal } = new AbortController();
  await claim();
  await host.cutClean(async () => void (await infrastructure.machines.delete(machine, signal)));
  expect(await state()).toEqual({
    state: 'quarantined',
    reason: expect.stringMatching(/^the host could not be cleaned, so its old Pods may still run: /),
  });
  await expect(claim()).rejects.toThrow('of 1 host 1 is in quarantine');
  const tending = new AbortController();
  const warned = Promise.withResolvers<string>();
  const ended = maintainHosts({ ...quickly, inventory, runner, signal: tending.signal, warn: warned.resolve });
  expect(await warned.promise).toBe('a host answers again, was cleaned, and is free');
  tending.abort();
  await ended;
  expect([await host.cleaned(), await state()]).toEqual([2, { state: 'free' }]);
});

test.each([
  ['leaves a host alone that is being cleaned', Date.now, 0],
  ['repeats a cleaning that was abandoned', () => 0, 1],
])('the periodic check of hosts %s', async (_, since, cleans) => {
  const { inventory, host, runner } = await open();
  await setQuarantine(inventory, 'one', { at: since(), actor: quarantineActor, reason: beingCleaned });
  const tending = new AbortController();
  let lists = 0;
  const list: typeof inventory.list = () => {
    lists += 1;
    if (lists > 4) tending.abort();
    return inventory.list();
  };
  await maintainHosts({ ...quickly, inventory: { ...inventory, list }, runner, signal: tending.signal });
  expect(await host.cleaned()).toBe(cleans);
});

test('a host that joins another cluster in its quarantine is not cleaned, and is not tried again', async () => {
  const { inventory, host, runner, state } = await open();
  await setQuarantine(inventory, 'one', { at: 0, actor: quarantineActor, reason: 'off', was: { cluster, machine: machine.machine } });
  await host.become({ 'occupant-node': 'db-1' });
  const tending = new AbortController();
  await maintainHosts({ ...quickly, inventory, runner, signal: tending.signal, warn: () => tending.abort() });
  expect([await host.cleaned(), (await state()).reason]).toEqual([
    0,
    expect.stringContaining('Node db-1 on host one is not Machine demo-md-0-x'),
  ]);
  expect((await inventory.find('one')).host.quarantined?.isReused).toBe(true);
});

test('a host that runs another Node gets no Machine, and is neither installed anew nor cleaned with its cluster', async () => {
  const { inventory, host, infrastructure, claim, state } = await open();
  const { signal } = new AbortController();
  await inventory.update('one', (before) => ({ ...before, reinstall: { command: ['false'], timeoutMs: 1 } }));
  await claim();
  await host.become({ 'occupant-node': 'db-1' });
  const place = {
    address: '192.0.2.1',
    sshPort: 22,
    serviceSubnets: [],
    sshAuthorizedKey: 'key',
    sshHostKey: '',
    spec: { extraMounts: [] },
  };
  await expect(
    infrastructure.machines.ensure({ ...machine, ...place, role: 'worker', owner: 'md', version: 'v1.34.4' }, signal),
  ).rejects.toThrow('Node db-1 on host one is not Machine demo-md-0-x');
  expect(await infrastructure.machines.setHostAside?.({ ...machine, hostFate: 'reinstall' }, signal)).toBeUndefined();
  expect((await infrastructure.deleteCluster(cluster, signal)).left).toEqual([
    expect.stringMatching(/^host one is in quarantine: Node db-1/),
  ]);
  expect([await host.cleaned(), (await state()).state]).toEqual([0, 'quarantined']);
});

type Fault = {
  readonly name: string;
  readonly check: string;
  readonly strike: (host: LentHost, inventory: OpenInventory['inventory']) => Promise<unknown>;
};

test.each<Fault>([
  {
    name: 'shows another host key',
    check: 'host-key',
    strike: (_, inventory) => inventory.update('one', (before) => ({ ...before, hostKey: createKeyPair().publicKey })),
  },
  { name: 'has a full disk', check: 'disk', strike: (host) => host.become({ 'disk-kib': '0' }) },
  { name: 'has a sudo that asks for a password', check: 'sudo', strike: (host) => host.lockSudo() },
])('the check of a free host finds that it $name, and the host is given to no Machine', async ({ check, strike }) => {
  const { inventory, host, run, claim, state } = await open();
  await strike(host, inventory);
  expect(await run((activities) => activities.checkHosts({ names: ['one'] }))).toMatchObject([
    { host: { findings: [{ check, severity: 'failure' }] } },
  ]);
  expect(await state()).toMatchObject({ state: 'quarantined' });
  await expect(claim()).rejects.toThrow('of 1 host 1 is in quarantine');
});

test('a host whose key has changed since it was claimed receives no commands', async () => {
  const { inventory, host, infrastructure, claim } = await open();
  await claim();
  await inventory.update('one', (before) => ({ ...before, hostKey: createKeyPair().publicKey }));
  const { signal } = new AbortController();
  await expect(infrastructure.machines.install?.({ ...machine, version: 'v1.34.4', onProgress: () => undefined }, signal)).rejects.toThrow(
    'another host key',
  );
  await infrastructure.machines.delete(machine, signal);
  expect(await host.cleaned()).toBe(0);
  expect((await inventory.find('one')).host.quarantined?.reason).toContain('another host key');
});

test('a host that does not answer in time, or whose power command fails, is listed as unknown without affecting other hosts', async () => {
  const { inventory, host, runner } = await open();
  const { host: one } = await inventory.find('one');
  await inventory.save({ ...one, name: 'slow' }, host.clientKey.privateKey);
  await inventory.save({ ...one, name: 'away', power: { on: ['true'], off: ['true'], status: ['false'] } }, host.clientKey.privateKey);
  for (const name of ['away', 'one', 'slow']) {
    await inventory.claim(name, { cluster, machine: name });
    await inventory.noteMade(name, { cluster, machine: name }, { uid: name, role: 'worker', owner: 'md', version: 'v1.34.4' });
  }
  await host.leave();
  const run: CommandRunner['run'] = async (target, script, options) => {
    if (target.machine === 'one') return { exitCode: 0, stdout: '', stderr: '' };
    const timedOut = AbortSignal.abort(new DOMException('timeout', 'TimeoutError'));
    return runner.run(target, script, target.machine === 'slow' ? { ...options, signal: timedOut } : options);
  };
  const deps = { inventory, runner: { ...runner, run }, software: noSoftware, isDeleted: async () => false, now: Date.now };
  const machines = createHostMachines(deps);
  expect((await machines.list(cluster, new AbortController().signal)).map(({ state, unknown }) => [state, unknown])).toEqual([
    ['running', expect.stringContaining('host away: its power command "status" did not work')],
    ['running', undefined],
    ['running', 'host slow did not answer SSH within 5 s'],
  ]);
});

test('the error for a Machine that has no host names the Machine', async () => {
  await expect(requireHostOf((await openInventory()).inventory, cluster, 'demo-md-0-x')).rejects.toThrow(
    'no host of the inventory is assigned to Machine demo-md-0-x of cluster demo.',
  );
});

test('a Machine gets the host that its plan has named, or none', async () => {
  const { infrastructure, state } = await open();
  const claim = (host: string) =>
    infrastructure.addresses.claimPlaces({
      cluster,
      names: [machine.machine],
      hosts: { [machine.machine]: { requirements: {}, planned: host } },
    });
  await expect(claim('two')).rejects.toThrow('names host two');
  expect(await state()).toMatchObject({ state: 'free' });
  await claim('one');
  expect(await state()).toMatchObject({ state: 'in use' });
});
