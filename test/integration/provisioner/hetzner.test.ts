import { afterAll, expect, onTestFinished, test } from 'vitest';
import { PROVISIONER_API_VERSION, provisionerAnswerSchemas } from '../../../api/provisioner-protocol.ts';
import { connect } from '../../../provisioners/hetzner/api.ts';
import { serve } from '../../../provisioners/hetzner/serve.ts';
import { TEST_CLUSTER, buildRequest, USER_DATA } from '../../full/ask-provisioner.ts';
import { judgeHetzner } from '../../full/clouds/descriptions.ts';
import { otherToken, readingToken, startHetzner, token, type Stored } from '../../full/clouds/hetzner-api.ts';
import type { Exchange } from '../../full/clouds/stand-in.ts';

type Fields = Record<string, unknown>;
const description = process.env['HETZNER_API_DESCRIPTION'];
const exchanges: Exchange[] = [];
const anyOrder = expect.any(String);

/** Serves requests in this process, and remembers between them what Slipway remembers. */
async function open(limits: Fields = {}) {
  const cloud = await startHetzner({ isInstant: true });
  Object.assign(cloud.limits, { perPage: 50 }, limits);
  onTestFinished(() => {
    cloud.close();
    exchanges.push(...cloud.exchanges);
  });
  const known: { shared?: Fields | undefined; host?: string | undefined; machines: Fields[] } = { machines: [] };
  async function ask(kind: Parameters<typeof buildRequest>[0], { as = token, ...fields }: Fields = {}) {
    const request = buildRequest(kind, { serverType: 'cx23' }, { shared: known.shared ?? {}, ...fields });
    return { apiVersion: PROVISIONER_API_VERSION, ...(await serve(connect(cloud.env.HCLOUD_ENDPOINT, String(as)), request)) };
  }
  async function prepare(fields: Fields = {}) {
    const request = { endpoint: { port: 6443, host: known.host }, machines: known.machines, ...fields };
    const answer = provisionerAnswerSchemas.PrepareRequest.parse(await ask('PrepareRequest', request));
    Object.assign(known, { shared: answer.shared, host: answer.endpoint?.host });
    return answer;
  }
  async function create(order: string, fields: Fields = {}) {
    const { id } = provisionerAnswerSchemas.CreateRequest.parse(await ask('CreateRequest', { order, role: 'control-plane', ...fields }));
    known.machines.push({ order, id, role: 'control-plane' });
    return id;
  }
  function one(collection: string): Stored {
    const [first] = cloud.list(collection);
    if (first === undefined) throw new Error(`there are no ${collection}`);
    return first;
  }
  async function destroy(collection: string): Promise<void> {
    one(collection).isProtected = false;
    if (collection === 'firewalls') for (const server of cloud.list('servers')) server.firewalls = [];
    await cloud.asOwner('DELETE', `/${collection}/${one(collection).id}`);
  }
  return { cloud, known, ask, prepare, create, one, destroy };
}
type World = Awaited<ReturnType<typeof open>>;

async function openRunning() {
  const world = await open();
  await world.prepare();
  for (const order of ['a', 'b']) await world.create(order);
  await world.prepare();
  return world;
}

const coming = (parameters: Fields, failureDomain?: string) => ({
  coming: [{ role: 'worker', parameters: { serverType: 'cx23', ...parameters }, failureDomain }],
});

test.for<[string, Fields, RegExp]>([
  ['a token that may only read', { as: readingToken }, /forbidden.*may read and write/],
  ['a sold-out type', coming({ serverType: 'cx33' }), /type cx33 in nbg1.*serverType: cpx32 \(4 CPUs, 8 GB, 35.00 a month\); or .* fsn1$/],
  ['a type that is sold out in a failure domain', coming({}, 'fsn1'), /type cx23 in fsn1.*: cx33 .*, cpx22 .*, cpx32 /],
  ['an unknown type', coming({ serverType: 'cx22' }), /no server type cx22.*cx23/],
  ['an unknown image', coming({ image: 'debian-31' }), /no image debian-31.*debian-13/],
  ['a snapshot of another architecture', coming({ serverType: ['cx23', 'cax11'], image: 3 }), /image 3 is for x86, but type cax11 is arm/],
  ['a location in another network zone', coming({ serverType: 'ccx13' }, 'ash'), /ash in the cluster's network zone.*nbg1, fsn1/],
  ['an unknown type of load balancer', { parameters: { loadBalancerType: 'lb12' } }, /lb12.*lb11, lb21/],
])('the first PrepareRequest makes nothing with %s', async ([, fields, message]) => {
  const { cloud, prepare } = await open({ soldOut: ['cx33@nbg1', 'cx23@fsn1'] });
  await expect(prepare(fields)).rejects.toThrow(message);
  expect(cloud.listEverything()).toEqual([]);
});

test('a server gets the first named type that Hetzner delivers, and never an unnamed one', async () => {
  const { cloud, prepare, create, one } = await open({ soldOut: ['cax11'], shortOf: ['cx33'] });
  await prepare();
  await expect(create('a', { parameters: { serverType: ['cx33'] } })).rejects.toMatchObject({ reason: 'NoCapacity' });
  cloud.limits.failure = 'resource_unavailable';
  await create('a', { parameters: { serverType: ['cax11', 'cx33', 'cx23', 'cpx22', 'cpx32'] } });
  expect(one('servers')).toMatchObject({ server_type: 'cpx22', ssh_keys: ['slipway-prod'], user_data: USER_DATA });
});

test('an account with five servers has room for five and the endpoint, and a sixth is refused with the limit', async () => {
  const { prepare, create } = await open({ servers: 5 });
  await prepare();
  for (const order of 'abcde') await create(order);
  const message = expect.stringMatching(/server_limit.*has 5 servers.*raise that limit.*maxSurge/);
  await expect(create('f')).rejects.toMatchObject({ reason: 'QuotaExceeded', message });
});

test('a life under passing errors makes each thing once, and leaves nothing', async () => {
  const { cloud, ask, prepare, create } = await open({ failsEach: { changes: 3, reads: 0 } });
  await prepare();
  await create('a');
  expect(cloud.listEverything()).toHaveLength(7);
  await ask('DeleteRequest', { order: 'a' });
  await ask('CleanUpRequest');
  expect(cloud.listEverything()).toEqual([]);
  expect(cloud.exchanges.map(({ status }) => status)).toEqual(expect.arrayContaining([502, 503, 504, 409, 422]));
});

test('a repeated PrepareRequest reads seven lists and changes nothing, also while the type is sold out', async () => {
  const { cloud, prepare } = await openRunning();
  const before = cloud.exchanges.length;
  cloud.limits.soldOut = ['cx23'];
  expect(await prepare(coming({}))).toMatchObject({ mended: [], problems: [] });
  expect(cloud.exchanges.slice(before).map(({ method }) => method)).toEqual(Array.from({ length: 7 }, () => 'GET'));
  expect(['networks', 'primary_ips'].map((kind) => cloud.list(kind)[0]?.isProtected)).toEqual([true, true]);
});

/** Returns what matters of the project, without IDs. */
function describeProject({ cloud, one }: World) {
  const kinds = ['servers', 'networks', 'firewalls', 'ssh_keys', 'load_balancers', 'primary_ips'];
  return kinds.flatMap((kind) =>
    cloud.list(kind).map((each) => ({
      ...Object.fromEntries(['name', 'labels', 'rules', 'subnets', 'services', 'targets', 'address'].map((key) => [key, each[key]])),
      type: each['load_balancer_type'],
      isPublic: each.isPublic ?? true,
      attached: each.networks.includes(one('networks').id) && (kind !== 'servers' || each.addressInNetwork),
      isCovered: each.firewalls.some(({ firewall }) => firewall === one('firewalls').id),
    })),
  );
}

const edit = (collection: string, fields: Fields) => (world: World) => Object.assign(world.one(collection), fields);

test.for<[string, (world: World) => unknown]>([
  ['firewall slipway-prod was deleted', ({ destroy }) => destroy('firewalls')],
  ['network slipway-prod was deleted', ({ destroy }) => destroy('networks')],
  ['SSH key slipway-prod was deleted', ({ destroy }) => destroy('ssh_keys')],
  ['load balancer slipway-prod was deleted', ({ destroy }) => destroy('load_balancers')],
  ['did not cover server a', edit('servers', { firewalls: [] })],
  ['rules in the firewall', edit('firewalls', { rules: [] })],
  ['had lost its subnet', edit('networks', { subnets: [] })],
  ['Server a had lost its address', edit('servers', { networks: [] })],
  ["server a had lost Slipway's labels", edit('servers', { labels: {} })],
  ["network slipway-prod had lost Slipway's labels", edit('networks', { labels: {} })],
  ["load balancer slipway-prod had lost Slipway's labels", edit('load_balancers', { labels: {} })],
  ['had lost its service', edit('load_balancers', { services: [] })],
  ['health check', ({ one }) => Object.assign(one('load_balancers').services[0]?.health_check ?? {}, { protocol: 'tcp' })],
  ['did not reach the control planes', ({ one }) => Object.assign(one('load_balancers').targets[0] ?? {}, { use_private_ip: false })],
  ['public interface', edit('load_balancers', { isPublic: false })],
  ['had the type lb21', edit('load_balancers', { load_balancer_type: 'lb21' })],
])('a repeated PrepareRequest puts it back and says: %s', async ([sentence, damage]) => {
  const world = await openRunning();
  const [before, endpoint] = [structuredClone(describeProject(world)), { host: world.known.host }];
  await damage(world);
  expect(await world.prepare()).toMatchObject({
    endpoint,
    mended: expect.arrayContaining([expect.stringContaining(sentence)]),
    problems: [],
  });
  expect(describeProject(world)).toEqual(before);
  expect(await world.prepare()).toMatchObject({ mended: [], problems: [] });
});

test('a load balancer at another address is a problem, until its deletion lets it return at the endpoint', async () => {
  const { prepare, one, destroy } = await openRunning();
  const endpoint = { host: one('load_balancers').address };
  Object.assign(one('load_balancers'), { address: '127.0.0.18', primaryIp: undefined });
  expect(await prepare()).toMatchObject({ endpoint, problems: [expect.stringMatching(/127.0.0.18.*load-balancer delete/)] });
  await destroy('load_balancers');
  expect([await prepare(), one('load_balancers').address]).toMatchObject([{ endpoint, problems: [] }, endpoint.host]);
});

test('a deleted placement group takes in a control plane that is off, and a running one is a problem', async () => {
  const { cloud, prepare, destroy, one } = await openRunning();
  await destroy('placement_groups');
  await cloud.cutPower('a');
  expect((await prepare()).problems).toEqual([expect.stringMatching(/^Server b has left the placement group.*slipway delete machine/)]);
  expect(one('servers').placement_group).toBe(one('placement_groups').id);
});

test("a CreateRequest with stale IDs makes what is missing, beside the owner's firewall of the same name", async () => {
  const { cloud, prepare, create, destroy } = await openRunning();
  for (const kind of ['firewalls', 'ssh_keys', 'placement_groups']) await destroy(kind);
  await cloud.asOwner('POST', '/firewalls', { name: 'slipway-prod' });
  await create('c');
  const [owners, made] = cloud.list('firewalls');
  expect(cloud.list('servers').map(({ firewalls }) => firewalls)).toEqual(['a', 'b', 'c'].map(() => [{ firewall: made?.id }]));
  expect([(await prepare()).mended?.length, owners?.labels]).toEqual([3, {}]);
});

test("a server without Slipway's labels is listed, switched and deleted by its ID, and keeps the owner's labels", async () => {
  const { cloud, known, ask, prepare, one } = await openRunning();
  const [a] = known.machines;
  one('servers').labels = { team: 'shop' };
  await prepare();
  expect(one('servers').labels).toMatchObject({ team: 'shop', 'slipway-cluster': TEST_CLUSTER.uid, 'slipway-role': 'control-plane' });
  one('servers').labels = {};
  expect(await ask('ListRequest', { known: known.machines })).toMatchObject({ machines: [{ order: anyOrder }, { order: anyOrder }] });
  expect(await ask('PowerRequest', { ...a, action: 'off' })).toMatchObject({ state: 'off' });
  one('servers').isProtected = true;
  await expect(ask('DeleteRequest', a)).rejects.toThrow('hcloud server disable-protection');
  one('servers').isProtected = false;
  await ask('DeleteRequest', a);
  expect(cloud.list('servers').map(({ name }) => name)).toEqual(['b']);
});

test("another project's token makes nothing", async () => {
  const { cloud, prepare, create } = await openRunning();
  const before = cloud.listEverything();
  await expect(prepare({ as: otherToken })).rejects.toThrow('may be of another project');
  await expect(create('c', { as: otherToken })).rejects.toThrow('may be of another project');
  expect(cloud.listEverything()).toEqual(before);
});

test("a clean-up says that it has found nothing with another project's token, and when it is repeated", async () => {
  const { cloud, prepare, ask } = await open();
  await prepare();
  expect(await ask('CleanUpRequest', { as: otherToken })).toMatchObject({ foundNothing: true });
  expect([await ask('CleanUpRequest'), cloud.listEverything()]).toMatchObject([{ foundNothing: false }, []]);
  expect(await ask('CleanUpRequest')).toMatchObject({ foundNothing: true });
});

test("a backup's parameters put back what is missing, and leave newer rules and a newer type of load balancer", async () => {
  const { cloud, known, prepare, one, destroy } = await openRunning();
  const { shared, host } = known;
  await prepare({ parameters: { sshNetworks: ['192.0.2.0/24'], loadBalancerType: 'lb21' } });
  const [before, rules] = [cloud.listEverything().toSorted(), structuredClone(one('firewalls')['rules'])];
  expect(await prepare({ shared, mayBeOutdated: true })).toMatchObject({ mended: [], problems: [] });
  expect([one('firewalls')['rules'], one('load_balancers')['load_balancer_type']]).toEqual([rules, 'lb21']);
  for (const collection of ['firewalls', 'load_balancers']) await destroy(collection);
  expect(await prepare({ mayBeOutdated: true })).toMatchObject({ endpoint: { host }, problems: [] });
  expect(cloud.listEverything().toSorted()).toEqual(before);
});

test('the clean-up names a server that still uses the network, and lifts the protections once it is gone', async () => {
  const { cloud, ask, one } = await openRunning();
  await ask('DeleteRequest', { order: 'b' });
  for (const kind of ['servers', 'networks']) one(kind).labels = {};
  one('firewalls').selectors = ['team=shop'];
  await expect(ask('CleanUpRequest')).rejects.toThrow(/still use them: a \(ID \d+\)/);
  expect(one('servers')).toMatchObject({ networks: [one('networks').id], firewalls: [{ firewall: one('firewalls').id }] });
  await cloud.deleteServer('a');
  await ask('CleanUpRequest');
  expect(cloud.listEverything()).toEqual([]);
});

test('a load balancer of 0.4.0 keeps its address and type, gets a named type, and is not made again at another address', async () => {
  const { cloud, known, prepare, one, destroy } = await openRunning();
  Object.assign(one('load_balancers'), { primaryIp: undefined, load_balancer_type: 'lb21', labels: {} });
  await destroy('primary_ips');
  known.shared = Object.fromEntries(['network', 'firewall', 'placementGroup', 'sshKey'].map((key) => [key, known.shared?.[key]]));
  const [before, endpoint] = [cloud.listEverything(), { host: known.host }];
  expect(await prepare()).toMatchObject({ endpoint, problems: [] });
  expect([cloud.listEverything(), one('load_balancers')]).toMatchObject([before, { load_balancer_type: 'lb21', isProtected: true }]);
  expect(await prepare({ parameters: { loadBalancerType: 'lb31' } })).toMatchObject({ mended: [] });
  expect(one('load_balancers')['load_balancer_type']).toBe('lb31');
  await destroy('load_balancers');
  expect(await prepare()).toMatchObject({ endpoint, problems: [expect.stringMatching(/was deleted.*slipway recover/)] });
  expect([...cloud.list('load_balancers'), ...cloud.list('primary_ips')]).toEqual([]);
});

// Not a test of its own, because `npm test` skips nothing, and the repository does not have the description.
afterAll(async () => {
  const faults = description === undefined ? [] : await judgeHetzner(description, exchanges);
  if (faults.length > 0) throw new Error(`requests or answers differ from Hetzner's description: ${JSON.stringify(faults)}`);
});
