import { expect, test } from 'vitest';
import { createHostInfrastructure } from '../../../activities/hosts/infrastructure.ts';
import type { Host } from '../../../domain/hosts/host.ts';
import { createHost, storedFacts } from '../../unit/domain/hosts/example-facts.ts';
import { createBalancerHosts } from './balancer-hosts.ts';
import { noSoftware } from './support/no-software.ts';
import { openInventory } from './support/open-inventory.ts';

const { signal } = new AbortController();
const cluster = { installation: 'i', name: 'demo', uid: 'demo-uid' };
const other = { installation: 'i', name: 'other', uid: 'other-uid' };
const loadBalancer = { hosts: ['lb-1', 'lb-2'], virtualRouterID: 51 };
const allocation = { host: 'local', loadBalancerAddress: '10.0.0.100', loadBalancer, apiServerHost: '10.0.0.100', apiServerHostPort: 6443 };
const scope = { cluster, allocation };
const request = { ...scope, apiServerPort: 6443 };
const backend = (last: number) => ({ name: `cp-${last}`, address: `10.0.0.${last}`, port: 6443 });

async function start({ change = {}, isDeleted = false }: { readonly change?: Partial<Host>; readonly isDeleted?: boolean } = {}) {
  const { inventory } = await openInventory();
  const hosts = createBalancerHosts(['lb-1', 'lb-2', 'node-1']);
  for (const name of ['lb-1', 'lb-2', 'node-1']) {
    const facts = { ...storedFacts, nodeAddress: hosts.get(name).address };
    await inventory.save(createHost(name, { facts, ...(name === 'lb-2' && change) }));
  }
  const { endpoint, addresses, deleteCluster } = createHostInfrastructure({
    inventory,
    runner: hosts.runner,
    host: 'local',
    software: noSoftware,
    isDeleted: async () => isDeleted,
    serveTimeoutMs: 0,
  });
  const claims = async () =>
    Object.fromEntries(
      (await inventory.list()).flatMap(({ host, claim }) =>
        claim === undefined ? [] : [[host.name, claim.machine ?? claim.cluster.name]],
      ),
    );
  return { inventory, hosts, endpoint, addresses, deleteCluster, claims };
}

test('the hosts of a load balancer are claimed, set up one after the other, and forward to the API servers', async () => {
  const { endpoint, hosts, claims } = await start();
  await endpoint.ensure(request, signal);
  expect(await claims()).toEqual({ 'lb-1': 'demo', 'lb-2': 'demo' });
  expect([hosts.get('lb-1').log, hosts.get('lb-2').log]).toEqual([
    ['look', 'install', 'ask for the address', 'configure'],
    ['look', 'install', 'configure'],
  ]);
  expect(await endpoint.listBackends(scope, signal)).toEqual([]);
  await endpoint.setBackends(scope, [backend(21), backend(22)], signal);
  await endpoint.ensure(request, signal);
  expect(await endpoint.listBackends(scope, signal)).toEqual([21, 22].map((last) => ({ ...backend(last), state: 'up' })));
  expect(hosts.get('node-1').log).toEqual([]);
});

test('a new cluster reserves the hosts for its load balancer first, so that its Machines cannot take them', async () => {
  const { addresses, claims } = await start();
  const endpoint = { host: '10.0.0.100', port: 6443, loadBalancer };
  expect(Object.keys(await addresses.claimPlaces({ cluster, names: ['cp-1'], endpoint }))).toEqual(['cp-1']);
  expect(await claims()).toEqual({ 'lb-1': 'demo', 'lb-2': 'demo', 'node-1': 'cp-1' });
});

const note = { at: 0, actor: 'anna', reason: 'new disk' };
test.each<[string, Partial<Host>, RegExp]>([
  [
    'is cordoned',
    { cordoned: note },
    /^cluster demo: host lb-2 cannot run its load balancer, because it is cordoned\. Nothing was changed\./,
  ],
  ['is in quarantine', { quarantined: note }, /it is in quarantine/],
])('a load balancer claims none of its hosts if one of them %s', async (_, change, expected) => {
  const { endpoint, hosts, claims } = await start({ change });
  await expect(endpoint.ensure(request, signal)).rejects.toThrow(expected);
  expect([await claims(), hosts.get('lb-1').log]).toEqual([{}, []]);
});

test('a load balancer claims no host if one belongs to another cluster or is not in the inventory, or the cluster was deleted', async () => {
  const { endpoint, inventory, claims, hosts } = await start();
  await inventory.claim('lb-2', { cluster: other });
  await expect(endpoint.ensure(request, signal)).rejects.toThrow(/^host lb-2 is the endpoint of cluster other\. Nothing was changed\./);
  expect([await claims(), hosts.get('lb-1').log]).toEqual([{ 'lb-2': 'other' }, []]);
  const unknown = { ...allocation, loadBalancer: { ...loadBalancer, hosts: ['lb-1', 'lb-9'] } };
  await expect(endpoint.ensure({ ...request, allocation: unknown }, signal)).rejects.toThrow(/^the inventory has no host lb-9\./);
  expect(await claims()).toEqual({ 'lb-2': 'other' });
  const deleted = await start({ isDeleted: true });
  await expect(deleted.endpoint.ensure(request, signal)).rejects.toThrow(/has been deleted/);
  expect(await deleted.claims()).toEqual({});
});

test("a load balancer's virtual address that is in use or in another network is refused before anything is started", async () => {
  const { endpoint, hosts } = await start();
  hosts.get('lb-1').neighbour = '02:42:ac:1c:4d:15\n';
  await expect(endpoint.ensure(request, signal)).rejects.toThrow(
    /^the address 10\.0\.0\.100 is already in use by the device with the MAC address 02:42:ac:1c:4d:15, as seen from host lb-1\./,
  );
  const elsewhere = { ...allocation, apiServerHost: '192.0.2.1', loadBalancerAddress: '192.0.2.1' };
  await expect(endpoint.ensure({ ...request, allocation: elsewhere }, signal)).rejects.toThrow(
    /^host lb-1 cannot run the load balancer: 192\.0\.2\.1 is in none of its networks \(10\.0\.0\.11\/24 on eth0\)/,
  );
  expect([hosts.get('lb-1').isRunning, hosts.get('lb-2').isRunning]).toEqual([false, false]);
});

test('two load balancer hosts that both hold the virtual address are reported, during the set-up and later', async () => {
  const { endpoint, hosts } = await start();
  hosts.get('lb-2').holds = true;
  hosts.get('lb-1').holds = true;
  await expect(endpoint.ensure(request, signal)).rejects.toThrow(
    /^lb-1 and lb-2 have the address 10\.0\.0\.100 at the same time.*VRRP \(IP protocol 112\)/,
  );
  await expect(endpoint.listBackends(scope, signal)).rejects.toThrow(/^lb-1 and lb-2 have the address/);
});

test('setting up a load balancer needs all its hosts, but later changes skip an unreachable host and update it when it returns', async () => {
  const { endpoint, hosts } = await start();
  hosts.get('lb-2').isOff = true;
  await expect(endpoint.ensure(request, signal)).rejects.toThrow(/lb-2.*cannot be reached/);
  expect(hosts.get('lb-1').log).toEqual(['look']);

  hosts.get('lb-2').isOff = false;
  await endpoint.ensure(request, signal);
  await endpoint.setBackends(scope, [backend(21), backend(22)], signal);
  hosts.get('lb-2').isOff = true;
  await endpoint.setBackends(scope, [backend(21)], signal);
  await endpoint.ensure(request, signal);
  hosts.get('lb-2').isOff = false;
  expect(await endpoint.listBackends(scope, signal)).toEqual([
    { ...backend(21), state: 'up' },
    { ...backend(22), state: 'maintenance', missingOn: ['lb-1'] },
  ]);
  await endpoint.setBackends(scope, [backend(21)], signal);
  expect(await endpoint.listBackends(scope, signal)).toEqual([{ ...backend(21), state: 'up' }]);

  hosts.get('lb-1').isOff = true;
  hosts.get('lb-2').isOff = true;
  await expect(endpoint.setBackends(scope, [backend(22)], signal)).rejects.toThrow(/lb-1.*cannot be reached/);
});

test("after the cluster was deleted, its load balancer's hosts are free, and one that could not be cleaned is in quarantine", async () => {
  const { endpoint, deleteCluster, inventory, hosts, claims } = await start();
  await endpoint.ensure(request, signal);
  hosts.get('lb-2').left = 'the address 10.0.0.100';
  expect(await deleteCluster(cluster, signal)).toEqual({
    removed: ['host lb-1 (endpoint)', 'host lb-2 (endpoint)'],
    left: ['host lb-2 is in quarantine: the host could not be cleaned: it still has the address 10.0.0.100'],
  });
  expect([await claims(), hosts.get('lb-1').log.at(-1)]).toEqual([{}, 'remove']);
  expect((await inventory.find('lb-1')).host.quarantined).toBeUndefined();
  expect((await inventory.find('lb-2')).host.quarantined?.reason).toBe(
    'the host could not be cleaned: it still has the address 10.0.0.100',
  );
});

test('an external control-plane endpoint is not changed, and nothing is reported about its backends', async () => {
  const { endpoint, claims } = await start();
  const { loadBalancer: _none, ...owners } = allocation;
  await endpoint.ensure({ ...request, allocation: owners }, signal);
  await endpoint.setBackends({ cluster, allocation: owners }, [backend(21)], signal);
  await expect(endpoint.listBackends({ cluster, allocation: owners }, signal)).rejects.toThrow(
    /^the endpoint is an external load balancer/,
  );
  expect(await claims()).toEqual({});
});
