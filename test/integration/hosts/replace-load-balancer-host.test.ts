import { expect, test } from 'vitest';
import { createHostInfrastructure } from '../../../activities/hosts/infrastructure.ts';
import { requireHosts } from '../../../activities/hosts/order-hosts.ts';
import { PROVISIONER_API_VERSION } from '../../../api/provisioner-protocol.ts';
import type { Order } from '../../../domain/hosts/order.ts';
import { createHost, storedFacts } from '../../unit/domain/hosts/example-facts.ts';
import { poolOf } from '../provisioner/pool-of.ts';
import { createBalancerHosts } from './balancer-hosts.ts';
import { noSoftware } from './support/no-software.ts';
import { openInventory } from './support/open-inventory.ts';

const { signal } = new AbortController();
const cluster = { installation: 'i', name: 'demo', uid: 'demo-uid' };
const backends = [{ name: 'cp', address: '10.0.0.21', port: 6443 }];

/** Starts a load balancer on machines of a pool. The test plays the provisioner, which delivers lb-1, lb-2, lb-0 and lb-3 in this order. */
async function start({ replicas = 2, maxMachines = 10 } = {}) {
  const { inventory } = await openInventory();
  const unused = ['lb-1', 'lb-2', 'lb-0', 'lb-3'];
  const hosts = createBalancerHosts([...unused, 'cp']);
  const deps = { inventory, runner: hosts.runner, host: 'local', software: noSoftware, isDeleted: async () => false, serveTimeoutMs: 0 };
  const { endpoint, addresses } = createHostInfrastructure(deps);
  const orders = async (): Promise<readonly Order[]> => (await inventory.pools.list())[0]?.orders ?? [];
  const coming = async () => (await orders()).filter(({ phase }) => phase === 'ordered');
  const deliver = async (): Promise<void> => {
    for (const order of await coming()) {
      const id = unused.shift() ?? '';
      const ordered = { spec: order.spec.hash, cluster: cluster.name, machineId: id, since: 0, nodeLabels: {} };
      await inventory.save(createHost(id, { pool: 'cloud', ordered, facts: { ...storedFacts, nodeAddress: hosts.get(id).address } }));
      await inventory.pools.saveOrder({ ...order, id, phase: 'ready' });
    }
  };

  await inventory.pools.save(poolOf('', { maxMachines }));
  const address = { host: '192.0.2.1', virtualAddress: '10.0.0.100' };
  await inventory.pools.saveUse('cloud', {
    cluster,
    prepared: { apiVersion: PROVISIONER_API_VERSION, kind: 'PrepareAnswer', endpoint: address },
  });
  const wanted = { cluster, names: [], endpoint: { port: 6443, ordered: { pool: 'cloud', replicas } } };
  await expect(addresses.claimPlaces(wanted)).rejects.toThrow('is making');
  await deliver();
  await addresses.claimPlaces(wanted);
  const scope = { cluster, allocation: await addresses.allocate({ ...wanted, avoid: [], apiServerPort: 6443 }, signal) };
  await inventory.save(createHost('cp'));
  await inventory.claim('cp', { cluster, machine: 'cp' });
  await inventory.noteMade('cp', { cluster, machine: 'cp' }, { uid: 'u', role: 'control-plane', owner: 'demo', version: 'v1.37.0' });
  const repair = async (): Promise<void> => {
    await endpoint.ensure({ ...scope, apiServerPort: 6443 }, signal);
    await endpoint.setBackends(scope, backends, signal);
  };
  await repair();

  const noteOutage = (name: string, minutes = 6) =>
    inventory.update(name, (host) => ({ ...host, outage: { at: Date.now() - minutes * 60_000, actor: 'slipway', reason: 'silent' } }));
  return {
    inventory,
    hosts,
    coming,
    deliver,
    repair,
    noteOutage,
    /** Switches a host off, and lets keepalived move the address. */
    fail: async (name: string, minutes?: number): Promise<void> => {
      Object.assign(hosts.get(name), { isOff: true, holds: false });
      const next = ['lb-1', 'lb-2'].map(hosts.get).find(({ isOff, isRunning }) => isRunning && !isOff);
      if (next !== undefined) next.holds = true;
      await noteOutage(name, minutes);
    },
    unlist: (...missing: readonly string[]) => inventory.pools.saveListing('cloud', { at: 0, unknown: [], missing }),
    check: async () => endpoint.checkHosts?.(scope, signal),
    listBackends: () => endpoint.listBackends(scope, signal),
    restoreClaims: () => addresses.restoreClaims({ ...scope, places: {} }, signal),
    carriers: async () =>
      (await inventory.listOf(cluster)).flatMap(({ host, claim }) => (claim?.machine === undefined ? host.name : [])).toSorted(),
  };
}
type World = Awaited<ReturnType<typeof start>>;

test('a load balancer host that stays down is released only after its replacement serves, and its peer is configured first', async () => {
  const { inventory, hosts, fail, check, repair, coming, deliver, carriers, listBackends, restoreClaims } = await start();
  expect(await check()).toBeUndefined();
  await fail('lb-1');
  expect(await check()).toEqual({ action: 'repair', reasons: ['host lb-1 of the load balancer stays down, so another is ordered'] });
  await repair();
  await repair();
  expect([await coming(), await carriers(), await check()]).toMatchObject([
    [{ spec: { role: 'load-balancer' } }],
    ['lb-1', 'lb-2'],
    { action: 'wait' },
  ]);

  await deliver();
  expect(await check()).toMatchObject({ action: 'repair' });
  hosts.get('lb-0').reaches = false;
  await expect(repair()).rejects.toThrow('lb-0 cannot connect');
  expect(hosts.configured.slice(-2)).toEqual(['lb-2', 'lb-0'].map((name) => hosts.get(name).address));
  expect(await carriers()).toEqual(['lb-0', 'lb-1', 'lb-2']);
  hosts.get('lb-0').reaches = true;
  await repair();
  expect([await carriers(), await coming(), await check()]).toEqual([['lb-0', 'lb-2'], [], undefined]);
  expect((await inventory.find('lb-1')).host.quarantined).toBeDefined();
  expect(await listBackends()).toEqual([{ ...backends[0], state: 'up' }]);

  await inventory.forget('lb-1', 'cloud');
  await expect(restoreClaims()).resolves.toBeUndefined();
});

test.each<[string, (world: World) => Promise<unknown>]>([
  ['has been down for only a minute', ({ fail }) => fail('lb-1', 1)],
  ['answers again', ({ noteOutage }) => noteOutage('lb-1')],
  ['answers although the provisioner does not list it', ({ unlist }) => unlist('lb-1')],
  ['is down together with its peer', ({ fail }) => fail('lb-1').then(() => fail('lb-2'))],
  [
    'is cordoned',
    ({ fail, inventory }) =>
      fail('lb-1').then(() => inventory.update('lb-1', (host) => ({ ...host, cordoned: { at: 0, actor: 'ann', reason: '' } }))),
  ],
  [
    'is reached by its peer but not by the worker',
    ({ hosts, noteOutage }) => ((hosts.get('lb-1').cutOffBy = 'network'), noteOutage('lb-1')),
  ],
  ['is behind a jump host that is down', ({ hosts, fail }) => ((hosts.get('lb-1').cutOffBy = 'jump host'), fail('lb-1'))],
])('a load balancer host is kept if it %s', async (_, happen) => {
  const world = await start();
  await happen(world);
  expect(await world.check()).toBeUndefined();
});

test('the only host of a load balancer is kept while the worker reaches no host, and replaced once a control plane confirms its failure', async () => {
  const { hosts, fail, check, repair, coming, deliver, carriers } = await start({ replicas: 1 });
  await fail('lb-1');
  hosts.get('cp').cutOffBy = 'network';
  expect(await check()).toBeUndefined();
  hosts.get('cp').cutOffBy = undefined;
  const repairing = repair();
  await expect.poll(coming).toHaveLength(1);
  await deliver();
  await repairing;
  expect([await carriers(), hosts.get('lb-2').holds]).toEqual([['lb-2'], true]);
});

test('two load balancer hosts that are both gone are replaced one after the other', async () => {
  const { fail, unlist, repair, coming, deliver, carriers } = await start();
  await fail('lb-1', 0);
  await fail('lb-2', 0);
  await unlist('lb-1', 'lb-2');
  const repairing = repair();
  await expect.poll(coming).toHaveLength(1);
  await deliver();
  await repairing;
  expect(await carriers()).toEqual(['lb-0', 'lb-2']);
  await repair();
  await deliver();
  await repair();
  expect(await carriers()).toEqual(['lb-0', 'lb-3']);
});

test('a cloud that refuses the replacement of a load balancer host blocks no repair, and the failed host is kept', async () => {
  const { inventory, fail, check, repair, coming, carriers } = await start();
  await fail('lb-1');
  await repair();
  const setback = { at: Date.now(), since: 0, times: 1, message: 'no capacity', isUndone: true } as const;
  for (const order of await coming()) await inventory.pools.saveOrder({ ...order, setback });
  await repair();
  expect([await check(), await carriers()]).toEqual([{ action: 'wait', reasons: ['no capacity'] }, ['lb-1', 'lb-2']]);
});

test('at maxMachines, a failed load balancer host is released first, and another is ordered when it is gone', async () => {
  const { inventory, fail, check, repair, deliver, carriers } = await start({ maxMachines: 2 });
  await fail('lb-1');
  expect(await check()).toMatchObject({ action: 'repair' });
  await repair();
  const failed = (await inventory.pools.list()).flatMap(({ orders }) => orders.filter(({ id }) => id === 'lb-1'));
  for (const order of failed) await inventory.pools.saveOrder({ ...order, phase: 'leaving' });
  expect([await carriers(), await check()]).toMatchObject([['lb-2'], { action: 'wait' }]);
  for (const order of failed) await inventory.pools.removeOrder(order);
  await inventory.forget('lb-1', 'cloud');
  expect(await check()).toEqual({ action: 'repair', reasons: ['the load balancer lacks a host, so another is ordered'] });
  await repair();
  await deliver();
  await repair();
  expect(await carriers()).toEqual(['lb-0', 'lb-2']);
});

test('at maxMachines, an idle machine of the cluster makes room for the replacement of a load balancer host', async () => {
  const { inventory, fail, check, repair, deliver } = await start({ maxMachines: 3 });
  await expect(requireHosts(inventory, cluster, [{ machine: 'spare', requirements: { pool: 'cloud' } }])).rejects.toThrow('is making');
  await deliver();
  await fail('lb-1');
  expect(await check()).toMatchObject({ action: 'repair' });
  await repair();
  expect((await inventory.list()).flatMap(({ host }) => (host.quarantined === undefined ? [] : host.name))).toEqual(['lb-0']);
});

test('a failed load balancer host is released first if the new machine has got its address, and its peer is left as it is', async () => {
  const { inventory, hosts, fail, check, repair, coming, carriers } = await start();
  await fail('lb-1');
  await repair();
  const machine = { id: 'new', address: (await inventory.find('lb-1')).host.address, port: 22, at: 0 };
  for (const order of await coming()) await inventory.pools.saveOrder({ ...order, phase: 'made', machine });
  expect(await check()).toMatchObject({ action: 'repair' });
  const before = [...hosts.configured];
  await repair();
  expect([await carriers(), hosts.configured]).toEqual([['lb-2'], before]);
});
