import { expect, test } from 'vitest';
import { observeCarriers } from '../../../cli/describe/observe-carriers.ts';
import type { ClusterState } from '../../../domain/state/cluster-state.ts';
import { machine, acceptedCluster } from '../domain/support/clusters.ts';
import { openInventory } from '../../integration/hosts/support/open-inventory.ts';
import { inventorySession } from '../../integration/cli/support/inventory-session.ts';

const { desired } = acceptedCluster({ controlPlanes: 1, workers: 0 });

test('a load balancer host that does not answer appears in the conditions of the cluster', async () => {
  const open = await openInventory();
  for (const name of ['lb-1', 'lb-2', 'lb-3']) {
    const outage = name === 'lb-1' ? {} : { outage: { at: 7, actor: 'slipway', reason: 'it does not answer by SSH' } };
    await open.inventory.save({ name, pool: 'default', address: name, port: 22, user: 'root', hostKey: '', labels: {}, ...outage });
  }
  const observe = (...hosts: readonly string[]) =>
    observeCarriers(inventorySession(open), {
      identity: { installation: 'i', name: 'demo', uid: 'u' },
      desired,
      machines: [],
      allocation: {
        host: 'local',
        loadBalancerAddress: '10.0.0.100',
        loadBalancer: { hosts, virtualRouterID: 1 },
        apiServerHostPort: 6443,
      },
    });
  expect(await observe('lb-1', 'lb-2')).toEqual([
    { type: 'LoadBalancerComplete', status: 'False', reason: 'HostDown', message: 'host lb-2: it does not answer by SSH', since: 7 },
  ]);
  expect(await observe('lb-1')).toEqual([]);
  expect(await observe('lb-1', 'replaced')).toMatchObject([{ reason: 'HostMissing', message: expect.stringContaining('1 of 2 hosts') }]);
  await open.inventory.claim('lb-3', { cluster: { installation: 'i', name: 'demo', uid: 'u' } });
  expect(await observe('lb-1', 'replaced')).toMatchObject([{ reason: 'HostDown', message: expect.stringContaining('lb-3') }]);
});

test("a Machine's host that does not answer appears in the conditions, with the command for a host that has moved", async () => {
  const open = await openInventory();
  const cluster = { installation: 'i', name: 'demo', uid: 'u' };
  const outage = { at: 7, actor: 'slipway', reason: 'it does not answer by SSH' };
  for (const name of ['a', 'b', 'c']) {
    const host = { name, pool: 'default', address: name, port: 22, user: 'ann', hostKey: '', labels: {} };
    await open.inventory.save(name === 'a' ? host : { ...host, outage });
    await open.inventory.claim(name, { cluster: name === 'c' ? { ...cluster, uid: 'other' } : cluster, machine: `demo-${name}` });
  }
  const observe = (machines: ClusterState['machines']) => observeCarriers(inventorySession(open), { identity: cluster, desired, machines });
  expect(await observe([machine('w-1', 'Running', { ssh: { host: 'a', user: 'ann' } })])).toEqual([
    {
      type: 'HostsAnswer',
      status: 'False',
      reason: 'HostDown',
      message:
        'host b of Machine demo-b: it does not answer by SSH. If its address has changed: slipway host add ADDRESS --name b --user ann --key-file FILE',
      since: 7,
    },
  ]);
  expect(await observe([machine('w-1')])).toEqual([]);
});

test.for([
  ['a public address', '192.0.32.1', {}, ['PortsClosed']],
  ['a public IPv6 address', '2606:4700::1', {}, ['PortsClosed']],
  ['a private address', '10.0.0.1', {}, []],
  ['a public address and the firewall', '192.0.32.1', { firewall: {} }, []],
] as const)('describe recommends the firewall or not for a host with %s', async ([, address, settings, types]) => {
  const [open, cluster] = [await openInventory(), { installation: 'i', name: 'demo', uid: 'u' }];
  await open.inventory.save({ name: 'a', pool: 'default', address, port: 22, user: 'ann', hostKey: '', labels: {} });
  await open.inventory.claim('a', { cluster, machine: 'w-1' });
  const machines = [machine('w-1', 'Running', { ssh: { host: address, user: 'ann' } })];
  const found = await observeCarriers(inventorySession(open), { identity: cluster, desired: { ...desired, ...settings }, machines });
  expect(found.map(({ type }) => type)).toEqual(types);
});
