import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test, vi, type TestContext } from 'vitest';
import {
  provisionerAnswerSchemas as answers,
  PROVISIONER_API_VERSION,
  type ProvisionerRequest,
} from '../../../api/provisioner-protocol.ts';
import { serve } from '../../../provisioners/proxmox/serve.ts';
import { buildRequest } from '../../full/ask-provisioner.ts';
import { passingFaults, startProxmox, token } from '../../full/clouds/proxmox-api.ts';
import { FLAGS_V2, GIB } from '../../full/clouds/proxmox-datacenter.ts';
import { scratchOfFile } from '../../scratch.ts';

type Cloud = Awaited<ReturnType<typeof startProxmox>>;
type Fields = Parameters<typeof buildRequest>[2];

const folder = scratchOfFile();
beforeAll(() => {
  // `npm test` does not need xorriso. test/full/clouds/proxmox.test.ts boots a real seed.
  writeFileSync(join(folder, 'xorriso'), '#!/bin/sh\necho seed\n', { mode: 0o755 });
  vi.stubEnv('PATH', `${folder}:${process.env['PATH']}`);
});
afterAll(() => void vi.unstubAllEnvs());

const range = (last: number) => ({ addresses: `10.0.2.100-10.0.2.${last}/24`, gateway: '10.0.2.2' });
const controlPlane = { role: 'control-plane' };

/** Calls the provisioner in this process, because starting it takes longer than most of these tests. */
async function start({ onTestFinished }: TestContext, parameters = {}, guide?: string) {
  const cloud = await startProxmox({ taskMs: 0, ...(guide !== undefined && { guide }) });
  onTestFinished(() => cloud.close());
  const ofPool = { ...cloud.parameters, ...parameters };
  const ask = async (kind: ProvisionerRequest['kind'], fields: Fields) => ({
    apiVersion: PROVISIONER_API_VERSION,
    ...(await serve(buildRequest(kind, ofPool, fields), token)),
  });
  return {
    cloud,
    prepare: async (fields?: Fields) => answers.PrepareRequest.parse(await ask('PrepareRequest', fields)),
    coming: (count: number, more = {}) => Array.from({ length: count }, () => ({ role: 'worker', parameters: ofPool, ...more })),
    create: async (order: string, fields?: Fields) => {
      const { id, place } = answers.CreateRequest.parse(await ask('CreateRequest', { order, ...fields }));
      return { order, id, place };
    },
    list: async (fields?: Fields) => answers.ListRequest.parse(await ask('ListRequest', fields)).machines,
    remove: (fields: Fields) => ask('DeleteRequest', fields),
    power: async (action: string, fields: Fields) => answers.PowerRequest.parse(await ask('PowerRequest', { action, ...fields })).state,
  };
}

const edit = (found: object | undefined, changes: object): void => void Object.assign(found ?? {}, changes);
const onNodes = (changes: object) => (cloud: Cloud) => cloud.nodes.forEach((node) => edit(node, changes));
const onStorage = (id: string, changes: object) => (cloud: Cloud) => edit(cloud.storages.get(id), changes);
const revoke = (role: string, right: string) => (cloud: Cloud) =>
  cloud.roles.set(role, cloud.roles.get(role)?.filter((each) => each !== right) ?? []);
const changesOf = (cloud: Cloud) => cloud.exchanges.filter(({ method }) => method !== 'GET');
const messageOf = (work: Promise<unknown>): Promise<string> => work.then(() => 'no error', String);

describe.concurrent('the guide', () => {
  test("it changes none of the owner's storages, and gives no right to delete in them", async (context) => {
    const [{ cloud }, { cloud: untouched }] = await Promise.all([start(context), start(context, {}, '')]);
    for (const [id, storage] of untouched.storages) {
      expect([cloud.storages.get(id), cloud.may(`/storage/${id}`, 'Datastore.Allocate')]).toEqual([storage, false]);
    }
  });

  test('a pool that was made by the guide of 0.4.0 keeps its seeds in the storage local', async (context) => {
    const { cloud, prepare, coming, create, remove } = await start(context);
    cloud.storages.delete('slipway');
    cloud.runCommands('pvesm set local --content backup,import,iso,vztmpl\npveum acl modify /storage/local --roles SlipwayStorage');
    await prepare({ coming: coming(1) });
    const a = await create('a');
    expect(cloud.listEverything()).toEqual(['a', 'pve1 local:iso/slipway-a.iso']);
    await remove(a);
    expect(cloud.listEverything()).toEqual([]);
  });
});

describe.concurrent('before the first machine', () => {
  test.for<[string, (cloud: Cloud) => unknown]>([
    ['VM.Audit on /vms', revoke('SlipwayVM', 'VM.Audit')],
    ['VM.GuestAgent.Audit on /vms', revoke('SlipwayVM', 'VM.GuestAgent.Audit')],
    ['Sys.Audit on /nodes/pve1', revoke('SlipwayNode', 'Sys.Audit')],
    ['Datastore.AllocateSpace on /storage/local-lvm', (cloud) => cloud.acl.delete('/storage/local-lvm')],
    ['on /storage/slipway', (cloud) => cloud.acl.delete('/storage/slipway')],
    ['SDN.Use on /sdn/zones/localnetwork/vmbr0', (cloud) => cloud.acl.delete('/sdn/zones/localnetwork/vmbr0')],
    ['pvesm set slipway --content iso,backup,import', onStorage('slipway', { content: ['iso', 'backup'] })],
  ])('it names "%s", and its command is enough', async ([named, spoil], context) => {
    const { cloud, prepare, coming } = await start(context);
    spoil(cloud);
    const message = await messageOf(prepare({ coming: coming(1) }));
    expect(message).toContain(named);
    cloud.runCommands(message);
    expect(await prepare({ coming: coming(1) })).toMatchObject({ problems: [] });
  });

  test.for<[string, object, ((cloud: Cloud) => unknown)?]>([
    ['node pve9 is unknown (the cluster has pve1, pve2, pve3)', { nodes: ['pve9'] }],
    ['node pve2 is offline', { nodes: ['pve2'] }, (cloud) => cloud.limits.offline.add('pve2')],
    ['node pve2 lacks the storage local-lvm', { nodes: ['pve2'] }, onStorage('local-lvm', { nodes: ['pve1'] })],
    ['node pve2 cannot reach the storage slipway', { nodes: ['pve2'] }, onStorage('slipway', { inactive: ['pve2'] })],
    ['takes no disks in the storage local-lvm', {}, onStorage('local-lvm', { content: ['rootdir'] })],
    ['too little space left in the storage local-lvm', {}, onStorage('local-lvm', { type: 'lvm', avail: 19 * GIB })],
    ['512Mi left in the storage slipway', {}, onStorage('slipway', { avail: 0 })],
    ['pve1, pve2, pve3 lacks the bridge vmbr0', {}, onNodes({ bridges: [] })],
    ['has only 8 CPUs', { cpu: 9 }],
    ['17408Mi of memory', { memory: '17Gi' }],
    ['cannot run the cpuType x86-64-v4', { cpuType: 'x86-64-v4' }],
  ])('Prepare and Create say "%s", and make nothing', async ([said, parameters, spoil], context) => {
    const { cloud, prepare, coming, create } = await start(context, parameters);
    spoil?.(cloud);
    await expect(prepare({ coming: coming(1) })).rejects.toThrow(said);
    await expect(create('a')).rejects.toThrow(said);
    expect(changesOf(cloud)).toEqual([]);
  });

  test.for<[number, string, object, ((cloud: Cloud) => unknown)?]>([
    [6, 'memory', { memory: '6Gi' }],
    [2, 'addresses', range(101)],
    [4, 'space', {}, onStorage('local-lvm', { type: 'lvm', shared: true, avail: 90 * GIB })],
  ])('it counts that the first %i machines use up the %s', async ([count, what, parameters, spoil], context) => {
    const { cloud, prepare, coming } = await start(context, parameters);
    spoil?.(cloud);
    await prepare({ coming: coming(count) });
    await expect(prepare({ coming: coming(count + 1) })).rejects.toThrow(new RegExp(`only ${count} of ${count + 1} machines fit.*${what}`));
  });

  test('a misspelt node stops the first create, and is only reported for a cluster that has machines', async (context) => {
    const { prepare, coming, create } = await start(context, { nodes: ['pve1', 'pev2'] });
    await expect(prepare({ coming: coming(1) })).rejects.toThrow('node pev2 is unknown');
    const machines = [{ ...(await create('a')), ...controlPlane }];
    expect((await prepare({ coming: coming(1), machines })).problems).toEqual([expect.stringContaining('node pev2 is unknown')]);
  });
});

describe.concurrent('a new machine', () => {
  test('it goes to the node that has the storages and the bridge, with the best processor model of all nodes', async (context) => {
    const { cloud, create } = await start(context, { disk: '1Gi', image: 'https://127.0.0.1/cloud.raw?version=1' });
    await create('a');
    edit(cloud.storages.get('local-lvm'), { nodes: ['pve1', 'pve2'] });
    edit(cloud.nodes.get('pve2'), { bridges: [], flags: FLAGS_V2 });
    expect(await create('b')).toMatchObject({ place: 'pve1' });
    expect(['a', 'b'].map((name) => cloud.findMachine(name).config['cpu'])).toEqual(['x86-64-v3', 'x86-64-v2-AES']);
  });

  test('control planes follow crowding, also when ordered at once, and idle ones do not count', async (context) => {
    const { cloud, create, list } = await start(context, { memory: '1Gi' });
    edit(cloud.nodes.get('pve1'), { memory: 64 * GIB });
    const places = async (orders: string, crowding?: object) =>
      (await Promise.all(orders.split('').map((order) => create(order, { ...controlPlane, crowding }))))
        .map(({ place = '' }) => place)
        .toSorted();
    expect(await places('abc')).toEqual(['pve1', 'pve2', 'pve3']);
    expect(await places('d', { pve1: 11, pve2: 10, pve3: 12 })).toEqual(['pve2']);
    expect(await places('e', { pve1: 10, pve3: 11 })).toEqual(['pve2']);
    expect(await places('fg', { pve1: 1000 })).toEqual(['pve2', 'pve3']);
    cloud.findMachine('d').node = 'pve3';
    expect(await list({ order: 'd' })).toMatchObject([{ place: 'pve3' }]);
  });

  test('machines that are ordered at once do not overbook a node', async (context) => {
    const { create } = await start(context, { memory: '9Gi' });
    const made = await Promise.all(['a', 'b'].map((order) => create(order)));
    expect(new Set(made.map(({ place }) => place)).size).toBe(2);
  });

  test('it is made and removed in spite of passing errors', async (context) => {
    const { cloud, create, remove } = await start(context);
    cloud.faults.push(...passingFaults);
    const a = await create('a');
    expect(cloud.listEverything()).toHaveLength(2);
    await remove(a);
    expect([cloud.listEverything(), cloud.faults]).toEqual([[], []]);
  });

  test('it passes over the IDs of a hidden guest and of a creation that was cut off', async (context) => {
    const { cloud, create, prepare } = await start(context, range(102));
    cloud.machines.set(100_002_100, { vmid: 100_002_100, node: 'pve1', config: {} });
    cloud.machines.set(100_002_101, { vmid: 100_002_101, node: 'pve1', config: {}, lock: 'create' });
    cloud.limits.hidden.add(100_002_100);
    expect((await prepare()).problems).toEqual([expect.stringContaining('qm unlock 100002101')]);
    expect(await create('a')).toMatchObject({ id: '100002102' });
    await expect(create('b')).rejects.toMatchObject({ reason: 'QuotaExceeded' });
  });

  test('a storage that fills up is a refusal, and a policy for tags or IDs names its remedy', async (context) => {
    const { cloud, create, remove } = await start(context);
    cloud.limits.isStorageFull = true;
    await expect(create('a')).rejects.toMatchObject({ reason: 'NoCapacity' });
    await remove({ order: 'a' });
    cloud.limits.refusesTags = true;
    await expect(create('a')).rejects.toThrow('--user-tag-access');
    cloud.limits.idsBelow = 1000;
    await expect(create('a')).rejects.toThrow('option next-id');
    expect(cloud.listEverything()).toEqual([]);
  });
});

describe.concurrent('an offline node', () => {
  test.for([/download-url$/, /upload$/, /start$/])(
    'an order is refused if its node fails at %s, and removed later',
    async (on, context) => {
      const { cloud, create, list, remove } = await start(context);
      cloud.faults.push({ on, status: 595, reason: 'No route to host', act: (node) => cloud.limits.offline.add(node) });
      await expect(create('a')).rejects.toMatchObject({ reason: 'NoCapacity', message: expect.stringMatching(/node pve1.* is offline/) });
      await expect(remove({ order: 'a' })).rejects.toThrow('node pve1 is offline');
      expect([await list({ order: 'a' }), await create('b')]).toMatchObject([[{ place: 'pve1' }], { place: 'pve2' }]);
      await expect(create('c', { failureDomain: 'pve1' })).rejects.toThrow('node pve1 is offline');
      cloud.limits.offline.clear();
      await remove({ order: 'a' });
      expect(cloud.listEverything()).toEqual(['b', 'pve2 slipway:iso/slipway-b.iso']);
    },
  );

  test('an order moves on if its node fails before it has a machine', async (context) => {
    const { cloud, create } = await start(context);
    cloud.faults.push({ on: /qemu$/, status: 595, reason: 'No route to host', act: (node) => cloud.limits.offline.add(node) });
    expect(await create('a')).toMatchObject({ place: 'pve2' });
  });

  test('its machine is neither off nor gone, also without tags', async (context) => {
    const { cloud, create, list, power, prepare } = await start(context);
    const a = await create('a');
    await cloud.cutPower('a');
    delete cloud.findMachine('a').config['tags'];
    cloud.limits.offline.add('pve1');
    await expect(power('read', a)).rejects.toThrow(/node pve1.* is offline/);
    expect(await list({ known: [a] })).toMatchObject([a]);
    expect((await prepare({ machines: [{ ...a, role: 'worker' }] })).problems).toEqual([expect.stringContaining('node pve1 is offline')]);
  });
});

describe.concurrent('a known machine', () => {
  test("it is found without its tags and name, and gets its tags back beside the owner's", async (context) => {
    const { cloud, create, list, power, prepare, remove } = await start(context);
    const a = await create('a');
    const [{ config }, machines] = [cloud.findMachine('a'), [{ ...a, role: 'worker' }]];
    edit(config, { tags: 'mine', name: 'renamed' });
    expect([await list(), await list({ known: [a] }), await power('read', a)]).toMatchObject([[], [a], 'on']);
    expect((await prepare({ machines })).mended).toEqual([expect.stringContaining(`VM ${a.id} (a) had lost its tags`)]);
    expect([await list(), config['tags'], await prepare({ machines })]).toMatchObject([
      [a],
      expect.stringMatching(/^mine;/),
      { mended: [] },
    ]);
    delete config['tags'];
    await remove(a);
    expect(cloud.listEverything()).toEqual([]);
  });

  test('its deleted seed is a problem with a remedy, until the machine is removed', async (context) => {
    const { cloud, create, prepare, remove } = await start(context);
    const a = await create('a');
    const machines = [{ ...a, role: 'worker' }];
    expect((await prepare({ machines })).problems).toEqual([]);
    for (const key of cloud.volumes.keys()) if (key.endsWith('slipway-a.iso')) cloud.volumes.delete(key);
    expect((await prepare({ machines })).problems).toEqual([expect.stringMatching(/\(a\) cannot start again.*slipway delete machine/)]);
    await remove(a);
    expect([(await prepare({ machines })).problems, cloud.listEverything()]).toEqual([[], []]);
  });

  test("a clean-up at another url than the cluster's says that it has found nothing", async (context) => {
    const { parameters } = (await start(context)).cloud;
    const cleanUp = (url: string) => serve(buildRequest('CleanUpRequest', parameters, { shared: { url } }), token);
    expect([await cleanUp(parameters.url), await cleanUp('https://127.0.0.2')]).toMatchObject([
      { foundNothing: false },
      { foundNothing: true },
    ]);
  });

  test.for(['an order', 'the owner'])('the machine of %s that has got its ID is left alone', async (whose, context) => {
    const { cloud, create, list, power, prepare, remove } = await start(context, range(100));
    const a = await create('a');
    await create('witness', { parameters: { addresses: '10.0.2.101-10.0.2.101/24' } });
    await cloud.deleteServer('a');
    expect(await create('b')).toMatchObject({ id: a.id });
    if (whose === 'the owner') delete cloud.findMachine('b').config['tags'];
    const before = structuredClone(cloud.findMachine('b'));
    expect([await list({ order: 'a', known: [a] }), await power('off', a)]).toEqual([[], 'gone']);
    await prepare({ machines: [{ ...a, role: 'worker' }] });
    await remove(a);
    expect(cloud.findMachine('b')).toEqual(before);
    expect(cloud.listEverything().join()).not.toContain('slipway-a.iso');
  });

  test('it is gone only if the token would see it, sees others of the pool, and no copy runs', async (context) => {
    const { cloud, create, list, power, remove } = await start(context);
    const [a, b, machine] = [await create('a'), await create('b'), cloud.findMachine('a')];
    cloud.limits.hidden.add(machine.vmid);
    for (const ask of [() => power('read', a), () => list({ known: [a, b] }), () => remove(a)]) {
      await expect(ask()).rejects.toThrow('lacks the right VM.Audit');
    }
    cloud.limits.hidden.clear();
    await cloud.deleteServer('a');
    cloud.machines.set(100, { ...machine, vmid: 100 });
    await expect(power('read', a)).rejects.toThrow('VM 100 is a copy');
    cloud.machines.delete(100);
    cloud.limits.offline.add('pve1').add('pve3');
    await expect(power('read', a)).rejects.toThrow('cut off from most others');
    cloud.limits.offline.clear();
    expect(await power('read', a)).toBe('gone');
    await cloud.deleteServer('b');
    await expect(power('read', b)).rejects.toThrow("finds none of the pool's machines");
    await Promise.all([a, b].map(remove));
    expect(cloud.listEverything()).toEqual([]);
  });

  test('its power is read in two requests and switched, also after a migration', async (context) => {
    const { cloud, create, power } = await start(context);
    edit(cloud.storages.get('slipway'), { shared: true });
    const a = await create('a');
    cloud.findMachine('a').node = 'pve3';
    const before = cloud.exchanges.length;
    expect([await power('read', a), cloud.exchanges.length - before]).toEqual(['on', 2]);
    expect([await power('off', a), await power('off', a), await power('on', a), await power('on', a)]).toEqual(['off', 'off', 'on', 'on']);
  });

  test('it is not off while it hibernates or HA would start it, and is removed through HA', async (context) => {
    const { cloud, create, power, remove } = await start(context);
    const [a, machine] = [await create('a'), cloud.findMachine('a')];
    await cloud.cutPower('a');
    machine.lock = 'suspended';
    expect(await power('read', a)).toBe('unknown');
    edit(machine, { lock: undefined, ha: 'started' });
    expect(await power('read', a)).toBe('unknown');
    expect([await power('off', a), machine.ha, await power('on', a), machine.ha]).toEqual(['off', 'stopped', 'on', 'started']);
    await remove(a);
    expect(cloud.listEverything()).toEqual([]);
  });

  test("its removal waits for its own storage and for protection, and spares the owner's volume with its ID", async (context) => {
    const { cloud, create, power, remove } = await start(context);
    const [a, { config }] = [await create('a'), cloud.findMachine('a')];
    const foreign = `pve1 local:vm-${a.id}-disk-0`;
    cloud.volumes.set(foreign, Buffer.alloc(0));
    config['protection'] = '1';
    await expect(remove(a)).rejects.toThrow('it is protected');
    expect(await power('read', a)).toBe('on');
    delete config['protection'];
    edit(cloud.storages.get('local-lvm'), { inactive: ['pve1'] });
    await expect(remove(a)).rejects.toThrow('cannot reach the storage local-lvm');
    edit(cloud.storages.get('local-lvm'), { inactive: [] });
    cloud.storages.set('nfs', { type: 'nfs', content: ['images'], avail: 0, inactive: ['pve1'] });
    await remove(a);
    expect(cloud.listEverything()).toEqual([foreign]);
  });
});

test.concurrent.for([undefined, 'AB'.repeat(32)])(
  'the token is not sent to a server with another certificate than %s',
  async (fingerprint, context) => {
    const { cloud, list } = await start(context, { fingerprint });
    await expect(list()).rejects.toThrow(`Its fingerprint is ${cloud.parameters.fingerprint}`);
    expect(cloud.exchanges).toEqual([]);
  },
);
