import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, expect, test, vi } from 'vitest';
import { parsePinnedHostKey } from '../../../activities/ssh/host-key.ts';
import { openFileStore } from '../../../activities/store/file-store.ts';
import { keyIdOf } from '../../../activities/store/secret-box.ts';
import { generateManifest } from '../../../api/generate/manifest.ts';
import type { TemporalSession } from '../../../client/temporal/session.ts';
import { lendHost } from '../hosts/support/lent-host.ts';
import { openInventory, type OpenInventory } from '../hosts/support/open-inventory.ts';
import { temporaryDirectory } from '../store/temporary-directory.ts';
import { inventorySession } from './support/inventory-session.ts';
import { slipwayIn, type Ended } from '../../unit/cli/support/run-slipway.ts';
import { poolManifest, type Written } from './support/host-pool.ts';

const temporal = vi.hoisted((): { session?: TemporalSession } => ({}));
vi.mock(import('../../../cli/with-temporal.ts'), async (load) => ({
  ...(await load()),
  withTemporal: async (work) => {
    if (temporal.session === undefined) throw new Error('there is no session yet');
    return work(temporal.session);
  },
}));

let folder = '';
let open: OpenInventory;
/** Updates that clusters received, each with the hosts in the inventory at that time. */
let told: string[] = [];
beforeEach(async () => {
  folder = await temporaryDirectory();
  open = await openInventory();
  told = [];
  temporal.session = inventorySession(open, { tell: async (update) => void told.push(`${update} ${(await names()).join()}`) });
});

const names = async (): Promise<readonly string[]> => (await open.inventory.list()).map(({ host }) => host.name);

const apply = (hosts: readonly Written[], ...flags: readonly string[]): Promise<Ended> => applyPool(hosts, {}, ...flags);

async function applyPool(hosts: readonly Written[], ofPool: object, ...flags: readonly string[]): Promise<Ended> {
  const cluster = generateManifest({
    name: 'demo',
    kubernetesVersion: 'v1.34.4',
    controlPlaneMachineCount: 1,
    workerMachineCount: 0,
    infrastructure: 'ssh',
  });
  const path = join(folder, 'all.yaml');
  const pool = poolManifest(hosts, ofPool);
  await writeFile(path, `${hosts.length === 0 ? pool.split('---')[0] : pool}---\n${cluster}`);
  return slipwayIn(join(folder, 'home'))(['apply', '-f', path, ...flags]);
}

test('the hosts of a manifest are added to the inventory once, before their cluster is changed', async () => {
  const host = await lendHost();
  const key = host.hostKey.publicKey.trim();
  const first = await apply([{ host, name: 'one', more: { hostKey: key } }], '--yes');
  expect(first).toMatchObject({ code: 0, stderr: expect.stringContaining('Hosts that are added to the inventory first: one\n') });
  expect(first.stderr).toContain('✓ host one (127.0.0.1:');
  expect(told).toEqual(['apply one']);
  const { fingerprint } = parsePinnedHostKey(key);
  expect(
    (await apply([{ host, name: 'one', more: { hostKeyFingerprint: fingerprint, power: { on: ['true'] } } }], '--yes')).stderr,
  ).not.toContain('host one');
  const labelled = await apply([{ host, name: 'one', more: { labels: { disk: 'ssd' } } }], '--yes');
  expect(labelled.stderr).toContain('is changed');
  expect((await open.inventory.find('one')).host.labels).toEqual({ disk: 'ssd' });
});

const repository = async () => (await open.inventory.find('one')).host.packageRepository;

test("hosts in the inventory follow a change of their pool's package repository, and its removal", async () => {
  const host = await lendHost();
  const hosts = [{ host, name: 'one', more: { hostKey: host.hostKey.publicKey.trim() } }];
  const packageRepository = { uri: 'http://mirror.lab.example/debian', suites: ['lab'] };
  await apply(hosts, '--yes');
  expect((await applyPool(hosts, { packageRepository }, '--yes')).stderr).toContain('is changed');
  expect(await repository()).toEqual(packageRepository);
  expect((await applyPool(hosts, { packageRepository }, '--yes')).stderr).not.toContain('host one');
  expect((await slipwayIn(join(folder, 'home'))(['host', 'describe', 'one'])).stdout).toMatch(
    /^Packages: +from http:\/\/mirror\.lab\.example\/debian lab$/m,
  );
  expect((await apply(hosts, '--yes')).stderr).toContain('is changed');
  expect(await repository()).toBeUndefined();
});

test("apply stores a pool's liveness probes after confirmation, encrypted, and removes those that the pool no longer has", async () => {
  const host = await lendHost();
  const hosts = [{ host, name: 'one', more: { hostKey: host.hostKey.publicKey.trim() } }];
  const httpHeaders = [{ name: 'Authorization', value: 'Bearer canary' }];
  const pool = { livenessProbes: [{ httpGet: { port: 80, httpHeaders } }] };
  const session = inventorySession(open);
  temporal.session = session;
  expect((await apply(hosts, '--yes')).stderr).not.toContain('probes');
  expect((await applyPool(hosts, pool)).code).toBe(2);
  expect(await open.inventory.probes.list()).toEqual([]);

  expect((await applyPool(hosts, pool, '--yes')).stderr).toContain('The liveness probes of pool racks are stored first');
  expect(await open.inventory.probes.list()).toMatchObject([{ pool: 'racks', probes: [{ httpHeaders }] }]);
  const stored = await (await openFileStore(open.folder)).get('probes/racks');
  expect(keyIdOf(stored ?? new Uint8Array())).toBeDefined();
  expect(session.payloads.join()).not.toContain('canary');
  expect((await applyPool(hosts, pool, '--yes')).stderr).not.toContain('probes');

  expect((await apply(hosts, '--yes')).stderr).toContain('The liveness probes of pool racks are removed first');
  expect(await open.inventory.probes.list()).toEqual([]);
});

/** Returns all that `slipway plan` prints for the manifest of the last apply. */
async function plan(): Promise<string> {
  const { stdout, stderr } = await slipwayIn(join(folder, 'home'))(['plan', '-f', join(folder, 'all.yaml')]);
  return stdout + stderr;
}

test('a plan names the hosts that the inventory lacks, and says nothing of the others', async () => {
  const host = await lendHost();
  const hosts = [{ host, name: 'one', more: { hostKey: host.hostKey.publicKey.trim() } }];
  await apply(hosts);
  expect(await plan()).toContain('Hosts that are added to the inventory first: one\n');
  await apply(hosts, '--yes');
  expect(await plan()).toMatch(/^Cluster\/demo(?![^]*hosts)/i);
});

const sized = (size: string) => ({ sshKeySecretRef: undefined, provisioner: { command: 'true', maxMachines: 5, parameters: { size } } });

async function planned(size: string): Promise<string> {
  await applyPool([], sized(size));
  return /plan ([\w-]+)\n/.exec(await plan())?.[1] ?? 'none';
}

test('apply --plan refuses a pool that has changed since the plan, in the manifest or in the store', async () => {
  const planCluster = { action: 'change', order: { hash: 'of-cluster', steps: [] } };
  temporal.session = inventorySession(open, { planCluster, tell: async (update) => void told.push(update) });
  const refused = { stderr: expect.stringContaining('does not match the current plan') };
  const small = await planned('small');
  expect(await applyPool([], sized('large'), '--yes', '--plan', small)).toMatchObject(refused);
  expect([told, await open.inventory.pools.list()]).toEqual([[], []]);
  expect(await applyPool([], sized('small'), '--yes', '--plan', small)).toMatchObject({ code: 0 });
  const large = await planned('large');
  await applyPool([], sized('medium'), '--yes');
  expect(await applyPool([], sized('large'), '--yes', '--plan', large)).toMatchObject(refused);
});

test('a host without a known host key is refused with instructions, and nothing is changed', async () => {
  const [one, two] = await Promise.all([lendHost(), lendHost()]);
  const { code, stderr } = await apply(
    [
      { host: one, name: 'one', more: { hostKey: one.hostKey.publicKey.trim() } },
      { host: two, name: 'two' },
    ],
    '--yes',
  );
  expect(stderr).toContain('all.yaml, host two  is a new host, and the manifest has no host key for it');
  expect(stderr).toMatch(/hostKeyFingerprint into the file, or .*slipway host import -f \S+all\.yaml --trust-on-first-use/);
  expect({ code, told, names: await names() }).toEqual({ code: 70, told: [], names: [] });
});

test('apply leaves the cluster unchanged if a host presents a different SSH host key than the manifest gives', async () => {
  const [one, other] = await Promise.all([lendHost(), lendHost()]);
  const { code, stderr } = await apply([{ host: one, name: 'one', more: { hostKey: other.hostKey.publicKey.trim() } }], '--yes');
  expect(stderr).toContain('shows a different host key than the one that you gave');
  expect(stderr).toContain('the cluster is unchanged');
  expect({ code, told, names: await names() }).toEqual({ code: 70, told: [], names: [] });
});

test('without a terminal and without --yes, apply adds no host of the manifest to the inventory', async () => {
  const host = await lendHost();
  expect((await apply([{ host, name: 'one', more: { hostKey: host.hostKey.publicKey.trim() } }])).code).toBe(2);
  expect(await names()).toEqual([]);
});
