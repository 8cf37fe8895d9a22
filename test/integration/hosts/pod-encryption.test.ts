import { expect, test } from 'vitest';
import { flannelObjects } from '../../../activities/addons/flannel.ts';
import { createHostAddresses } from '../../../activities/hosts/addresses.ts';
import { previewPodTraffic } from '../../../activities/hosts/pod-encryption.ts';
import type { HostRequirements } from '../../../api/desired-cluster.ts';
import type { ProvisionedPool } from '../../../api/host-pool.ts';
import { defined } from '../../../api/defined.ts';
import type { Host } from '../../../domain/hosts/host.ts';
import { TRUSTED_NETWORK_LABEL, type PodTraffic } from '../../../domain/hosts/pod-encryption.ts';
import { projectHosts } from '../../../domain/plan/project-hosts.ts';
import { createHost, storedFacts } from '../../unit/domain/hosts/example-facts.ts';
import { openInventory } from './support/open-inventory.ts';

const cluster = { installation: 'test', name: 'demo', uid: 'u' };
const signal = new AbortController().signal;
const [PUBLIC, PRIVATE] = ['192.0.32.1', '10.0.0.1'];
const at = (name: string, nodeAddress: string, change: Partial<Host> = {}): Host =>
  createHost(name, { facts: { ...storedFacts, nodeAddress }, ...change });
const oldKernel = (name: string, nodeAddress: string): Host =>
  createHost(name, { facts: { ...storedFacts, nodeAddress, lacksWireGuard: true } });
const trusted = { labels: { [TRUSTED_NETWORK_LABEL]: 'true' } };
const pool = (command: string, nodeNetwork?: string): ProvisionedPool => ({
  name: 'cloud',
  user: 'ops',
  port: 22,
  provisioner: { command, args: [], env: [], parameters: {}, minMachines: 0, maxMachines: 5, idleTimeoutMs: 0, timeoutMs: 1000 },
  ...defined({ nodeNetwork }),
});

/** Prepares an inventory for a cluster whose one Machine gets a host of the default pool. Nothing here reaches a host. */
async function open(hosts: readonly Host[], pools: readonly ProvisionedPool[] = []) {
  const { inventory, runner } = await openInventory();
  for (const host of hosts) await inventory.save(host);
  for (const each of pools) await inventory.pools.save(each);
  const addresses = createHostAddresses({ inventory, host: 'local', isDeleted: async () => false });
  const requirements: readonly HostRequirements[] = [{ pool: 'default' }, { pool: 'cloud' }];
  const request = { requirements: { pool: 'default' } };
  const claim = (podTraffic: PodTraffic) => addresses.claimPlaces({ cluster, names: ['m'], hosts: { m: { ...request, podTraffic } } });
  return {
    inventory,
    claim,
    create: async (traffic: PodTraffic) => {
      const pods = { traffic, requirements };
      const { m: firstPlace } = await claim(traffic);
      return addresses.allocate({ cluster, avoid: [], apiServerPort: 6443, pods, ...defined({ firstPlace }) }, signal);
    },
    plan: async (traffic: PodTraffic, exitCode = 0) => {
      const entries = await inventory.list();
      const projected = projectHosts(cluster, [{ taking: [{ machine: 'm', ...request }], leaving: [] }], entries, traffic);
      const chosen = hosts.filter(({ name }) => name === projected.hosts['m']);
      const trying = { ...runner, run: async () => ({ exitCode, stdout: '', stderr: '' }) };
      return previewPodTraffic({ inventory, runner: trying }, { traffic, requirements, isNew: true, hosts: chosen, entries }, signal);
    },
  };
}

test.for<readonly [string, readonly Host[], readonly ProvisionedPool[], boolean]>([
  ['a public host', [at('a', PUBLIC)], [], true],
  ['a public spare host', [at('a', PRIVATE), at('b', PUBLIC)], [], true],
  ['a pool at Hetzner without a private network', [at('a', PRIVATE)], [pool('slipway-hetzner')], true],
  ['a pool with a public nodeNetwork', [at('a', PRIVATE)], [pool('own', '192.0.32.0/24')], true],
  ['a pool at Hetzner with a private network', [at('a', PRIVATE)], [pool('slipway-hetzner', '10.0.0.0/16')], false],
  ['a private Node address behind a public one for SSH', [at('a', PRIVATE, { address: PUBLIC })], [], false],
  ['a public host that it cannot get', [at('a', PRIVATE), at('b', PUBLIC, { pool: 'other' })], [], false],
  ['a public host in a trusted network', [at('a', PUBLIC, trusted)], [], false],
  ['a documentation address and no WireGuard', [oldKernel('a', '203.0.113.5')], [], false],
])('plan and create agree whether a new cluster with %s encrypts', async ([, hosts, pools, isEncrypted]) => {
  const { plan, create } = await open(hosts, pools);
  expect((await plan('undecided')).podTraffic).toMatch(isEncrypted ? /^encrypted with WireGuard, because/ : /^not encrypted/);
  expect((await create('undecided')).encryptsPods ?? false).toBe(isEncrypted);
});

test('a cluster that asks for encryption gets it on private addresses', async () => {
  expect(await (await open([at('a', PRIVATE)])).create('encrypted')).toMatchObject({ encryptsPods: true });
});

test('a public host without WireGuard fails plan and create', async () => {
  const { plan, create } = await open([oldKernel('a', PUBLIC)]);
  expect((await plan('undecided')).refusals?.join()).toMatch(/host a is without WireGuard.*192.0.32.1.*podEncryption: false/);
  await expect(create('undecided')).rejects.toThrow('host a is without WireGuard');
});

test("the plan tries WireGuard, whatever a host's last check has found", async () => {
  expect((await (await open([at('a', PUBLIC)])).plan('undecided', 2)).refusals?.[0]).toContain('host a is without WireGuard');
});

test.for([
  ['private', at('a', PUBLIC)],
  ['encrypted', oldKernel('a', PRIVATE)],
] as const)('a cluster whose Pod traffic is %s passes over a host that does not suit it', async ([traffic, unfit]) => {
  const { plan, claim } = await open([unfit, at('b', '10.0.0.2')]);
  expect((await plan(traffic)).refusals).toBeUndefined();
  expect(await claim(traffic)).toMatchObject({ m: { address: '10.0.0.2' } });
});

test('a cluster on private addresses gets a public host only once its owner trusts that network', async () => {
  const { plan, claim, inventory } = await open([at('a', PUBLIC)]);
  expect((await plan('private')).refusals?.join()).toMatch(/host a is at a public address.*trusted-network.*podEncryption: false/);
  await expect(claim('private')).rejects.toThrow('1 is at a public address');
  await inventory.update('a', (host) => ({ ...host, ...trusted }));
  expect(await claim('private')).toMatchObject({ m: { address: PUBLIC } });
});

test('a cluster on private addresses refuses a public host that it has claimed already, as it does one that was ordered', async () => {
  const { claim, inventory } = await open([at('a', PUBLIC)]);
  await inventory.claim('a', { cluster, machine: 'm' });
  await expect(claim('private')).rejects.toThrow('cluster demo gets no new Machine: host a is at a public address');
});

test("flannel's WireGuard listens on the port that firewalls know", () => {
  const objects = flannelObjects({ podCIDR: '10.244.0.0/16', image: 'f', apiServer: { address: PUBLIC, port: 6443 }, isEncrypted: true });
  expect(JSON.stringify(objects).replaceAll('\\', '')).toContain('"Backend":{"Type":"wireguard","ListenPort":8472}');
});
