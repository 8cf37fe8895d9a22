import assert from 'node:assert/strict';
import { test } from 'vitest';
import { PROVISIONER_API_VERSION } from '../../../api/provisioner-protocol.ts';
import type { Client, Flags } from '../../../provisioners/openstack/client.ts';
import { cleanUp, prepare } from '../../../provisioners/openstack/cluster.ts';
import { deleteMachine, listMachines } from '../../../provisioners/openstack/machines.ts';
import { ofCluster, ofOrder } from '../../../provisioners/openstack/ownership.ts';

const tags = { 'slipway-installation': 'test', 'slipway-pool': 'cloud', 'slipway-cluster': 'uid' };
const common = { apiVersion: PROVISIONER_API_VERSION, pool: 'cloud', parameters: {}, tags } as const;
const cluster = { name: 'prod', uid: 'uid', apiServerPort: 6443, podCIDR: '192.168.0.0/16' };
const { name } = ofCluster({ cluster, tags });
const [endpoint, fixed] = [{ host: '192.0.2.1', virtualAddress: '10.6.0.5' }, [{ ip_address: '10.6.0.5' }]];
const shared = {
  network: 'n',
  subnet: 's',
  floatingNetwork: 'x',
  securityGroups: { all: 'g' },
  serverGroups: {},
  virtualAddress: '10.6.0.5',
};

/** Returns a client for a prepared cluster with one machine. `answers` replace those to the commands that they name. */
function openCloud(answers: Readonly<Record<string, unknown>> = {}) {
  const changes: string[] = [];
  const ports = [name, ofOrder({ order: 'm', tags: { ...tags, 'slipway-order': 'm' } }).name];
  const all: Readonly<Record<string, unknown>> = {
    'network list': [{ ID: 'n', Name: name }],
    'subnet list': [{ ID: 's', Name: name }],
    'security group list': [{ ID: 'g', Name: `${name}-all` }],
    'security group show': { rules: [] },
    'security group rule create': new Error('Security group rule already exists. Rule id is 1a.'),
    'server group list': ['control-plane', 'load-balancer'].map((role) => ({ ID: role, Name: `${name}-${role}` })),
    'port list': ports.map((Name, index) => ({ ID: `p${index}`, Name, 'Fixed IP Addresses': fixed })),
    'port show': { security_group_ids: [] },
    'floating ip list': [{ ID: 'f', 'Floating IP Address': endpoint.host, Port: 'p0', Description: '' }],
    ...answers,
  };
  const client: Client = {
    version: '10.0.0',
    run: async (command: string, _flags: Flags, ...names: readonly string[]) => void changes.push([command, ...names].join(' ')),
    async read(schema, command) {
      if (all[command] instanceof Error) throw all[command];
      return schema.parse(all[command] ?? []);
    },
  };
  const request = { ...common, cluster, shared, endpoint: { port: 6443, host: endpoint.host }, machines: [{ order: 'm', role: 'worker' }] };
  return {
    client,
    changes,
    repeat: (more = {}) => prepare(client, { ...request, ...more, kind: 'PrepareRequest' }, { externalNetwork: false }),
  };
}

test('a repetition on OpenStack changes nothing that is intact, and puts the machines into a security group that it makes again', async () => {
  const intact = openCloud();
  const answer = await intact.repeat();
  assert.deepEqual([answer.endpoint, answer.mended, intact.changes], [endpoint, [], []]);
  const { repeat, changes } = openCloud({ 'security group list': [], 'security group create': { id: 'g2' } });
  assert.match(String((await repeat()).mended), /security group create/);
  assert.deepEqual(changes, ['port set p1']);
});

test('a repetition on OpenStack takes no other floating IP, and makes no second network', async () => {
  const lost = await openCloud({ 'floating ip list': [], 'floating ip create': new Error('disallowed by policy') }).repeat();
  assert.equal(lost.endpoint, undefined);
  assert.match(String(lost.problems), /192.0.2.1 is deleted/);
  await assert.rejects(openCloud({ 'network list': [] }).repeat(), /network n has lost its name/);
});

test('a server without its metadata is listed and deleted by its ID', async () => {
  const servers = ['own', 'other'].map((ID) => ({ ID, Status: 'ACTIVE', 'Created At': 'then', Properties: null }));
  const { client, changes } = openCloud({ 'server list': servers, 'port list': [], 'floating ip list': [] });
  const known = { order: 'm', id: 'own' };
  assert.deepEqual(await listMachines(client, { ...common, kind: 'ListRequest', known: [known] }), [{ ...known, createdAt: 'then' }]);
  await deleteMachine(client, { ...common, kind: 'DeleteRequest', ...known });
  assert.deepEqual(changes, ['server delete own']);
});

test("a backup's parameters change no rule of a security group that exists", async () => {
  const newer = { id: 'r', direction: 'ingress', description: '(slipway)' };
  const rules = {
    'security group show': { rules: [newer] },
    'security group rule show': newer,
    'security group rule create': { id: 'old' },
  };
  const { repeat, changes } = openCloud(rules);
  assert.deepEqual([(await repeat({ mayBeOutdated: true })).mended, changes], [[], []]);
});

test('a clean-up on OpenStack says whether it has found anything', async () => {
  const request = { ...common, kind: 'CleanUpRequest', cluster, shared } as const;
  const empty = { 'network list': [], 'port list': [], 'security group list': [], 'server group list': [] };
  assert.deepEqual(await cleanUp(openCloud(empty).client, request), { foundNothing: true });
  assert.deepEqual(await cleanUp(openCloud({ 'network list': [] }).client, request), { foundNothing: false });
});
