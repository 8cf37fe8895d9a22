import { execFileSync } from 'node:child_process';
import { describe, expect, onTestFinished, test } from 'vitest';
import { createSshCommandRunner } from '../../../activities/ssh/command-runner.ts';
import { parsePinnedHostKey } from '../../../activities/ssh/host-key.ts';
import { sealText } from '../../../api/secrets/sealed-text.ts';
import type { DescribedHost } from '../../../domain/hosts/match-host.ts';
import { stateOfHost } from '../../../domain/hosts/host-state.ts';
import { lendHost, type LentHost } from '../hosts/support/lent-host.ts';
import { openInventory, type OpenInventory } from '../hosts/support/open-inventory.ts';
import { createKeyPair } from '../ssh/in-process-server.ts';
import { openFileStore } from '../../../activities/store/file-store.ts';
import { createClusterRecords } from '../../../activities/store/cluster-records.ts';
import { sampleRecord } from '../store/sample-records.ts';
import { allocation } from '../../unit/domain/support/clusters.ts';

const cluster = { installation: 'i', name: 'demo', uid: 'uid-demo' };

async function add(
  open: OpenInventory,
  host: LentHost,
  change: Partial<DescribedHost> & { readonly trustOnFirstUse?: boolean; readonly privateKey?: string } = {},
) {
  const { privateKey = host.clientKey.privateKey, trustOnFirstUse = true, ...described } = change;
  return open.run((activities) =>
    activities.addHost({
      address: '127.0.0.1',
      port: host.port,
      user: 'admin',
      key: sealText(open.box.publicKey, privateKey, 'host-key'),
      trustOnFirstUse,
      ...described,
    }),
  );
}

async function listed(open: OpenInventory) {
  return (await open.run((activities) => activities.listHosts({}))).map((entry) => ({ name: entry.host.name, ...stateOfHost(entry) }));
}

describe('adding a host to the inventory', () => {
  test('adding a host to the inventory checks it, lists it as free for Machines, and stores its private key only encrypted', async () => {
    const [open, host] = [await openInventory(), await lendHost()];
    const added = await add(open, host, { name: 'web-1', labels: { rack: '7' }, failureDomain: 'north' });
    expect(added).toMatchObject({
      updated: false,
      host: {
        name: 'web-1',
        pool: 'default',
        labels: { rack: '7' },
        failureDomain: 'north',
        facts: { cpus: 4, memoryMiB: 8192, system: 'Debian GNU/Linux 12 (bookworm)' },
        findings: [],
      },
    });
    expect(await listed(open)).toEqual([{ name: 'web-1', state: 'free' }]);
    expect(await open.inventory.loadKey('web-1')).toBe(host.clientKey.privateKey);
    const line = host.clientKey.privateKey.split('\n')[2] ?? 'none';
    expect(execFileSync('grep', ['-rlF', 'web-1', open.folder], { encoding: 'utf8' })).not.toBe('');
    expect(() => execFileSync('grep', ['-rlF', line, open.folder])).toThrow('Command failed');
  });

  test('adding a host to the inventory is refused without a host key or fingerprint, and the error names the fingerprint', async () => {
    const [open, host] = [await openInventory(), await lendHost()];
    const { fingerprint } = parsePinnedHostKey(host.hostKey.publicKey);
    expect(await add(open, host, { trustOnFirstUse: false })).toMatchObject({
      refused: {
        kind: 'unknown',
        what: expect.stringContaining(fingerprint),
        next: expect.arrayContaining([expect.stringContaining('ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub')]),
      },
    });
    expect(await add(open, host, { trustOnFirstUse: false, hostKey: `SHA256:${'A'.repeat(43)}` })).toMatchObject({
      refused: { kind: 'unfit', what: expect.stringContaining(`got ${fingerprint}`) },
    });
    expect(await listed(open)).toEqual([]);
    expect(await add(open, host, { trustOnFirstUse: false, hostKey: fingerprint })).toMatchObject({ updated: false });
    expect(await add(open, host, { trustOnFirstUse: false, hostKey: host.hostKey.publicKey.trim() })).toMatchObject({ updated: true });
  });

  test('adding a known host again updates the given fields, if it still has the same host key', async () => {
    const [open, host] = [await openInventory(), await lendHost()];
    await add(open, host, { name: 'web-1', labels: { rack: '7' }, pool: 'racks' });
    expect(await add(open, host, { trustOnFirstUse: false, failureDomain: 'south' })).toMatchObject({
      updated: true,
      host: { name: 'web-1', labels: { rack: '7' }, pool: 'racks', failureDomain: 'south' },
    });
    const other = await lendHost();
    expect(await add(open, other, { name: 'web-1' })).toMatchObject({
      refused: { kind: 'unfit', what: expect.stringMatching(/a different host key than host web-1 had.*expected SHA256:\S+, got SHA256:/) },
    });
    expect((await open.inventory.find('web-1')).host.port).toBe(host.port);
  });

  test('adding a host to the inventory is refused if Slipway cannot log in as root, and leaves earlier data unchanged', async () => {
    const [open, host] = [await openInventory(), await lendHost()];
    const privateKey = createKeyPair().privateKey;
    expect(await add(open, host, { privateKey })).toMatchObject({
      refused: { kind: 'unfit', what: expect.stringContaining('admin cannot log in') },
    });
    expect(await listed(open)).toEqual([]);
    await add(open, host);
    expect(await add(open, host, { privateKey })).toHaveProperty('refused');
    await host.lockSudo();
    expect(await add(open, host)).toMatchObject({ refused: { what: expect.stringContaining('sudo does not let admin') } });
    expect(await listed(open)).toEqual([{ name: '127.0.0.1', state: 'free' }]);
    expect(await open.inventory.loadKey('127.0.0.1')).toBe(host.clientKey.privateKey);
  });

  test('the inventory keeps a new host that fails its check, but gives it to no Machine until a check passes', async () => {
    const [open, host] = [await openInventory(), await lendHost()];
    await host.become({ architecture: 'riscv64' });
    expect(await add(open, host, { name: 'web-1' })).toMatchObject({
      host: { findings: [{ check: 'architecture', severity: 'failure' }] },
    });
    expect(await listed(open)).toEqual([{ name: 'web-1', state: 'quarantined', reason: expect.stringContaining('riscv64') }]);
    await host.become({});
    expect(await open.run((activities) => activities.checkHosts({ names: ['web-1'] }))).toMatchObject([{ host: { findings: [] } }]);
    expect(await listed(open)).toEqual([{ name: 'web-1', state: 'free' }]);
  });

  test('adding the same host under two names at once leaves at most one free host', async () => {
    const [open, host] = [await openInventory(), await lendHost()];
    await Promise.all([add(open, host, { name: 'one' }), add(open, host, { name: 'two', address: 'localhost' })]);
    expect((await listed(open)).filter(({ state }) => state === 'free').length).toBeLessThan(2);
  });

  test("adding a host again while a cluster uses it refuses another address, but updates the host's labels", async () => {
    const [open, host] = [await openInventory(), await lendHost()];
    await add(open, host, { name: 'web-1' });
    await open.inventory.claim('web-1', { cluster, machine: 'demo-md-0-x' });
    expect(await add(open, host, { name: 'web-1', address: 'localhost' })).toMatchObject({
      refused: { kind: 'conflict', what: expect.stringContaining('where cluster demo reaches it') },
    });
    expect(await add(open, host, { name: 'web-1', labels: { rack: '8' } })).toMatchObject({ updated: true });
    await expect(open.run((activities) => activities.removeHost({ name: 'web-1' }))).rejects.toThrow('slipway host drain web-1');
    expect(await listed(open)).toEqual([{ name: 'web-1', state: 'in use' }]);
  });
});

const at = (address: string) => ({ hostKey: 'k', address, port: 22 });

describe("a worker's host whose address has changed", () => {
  test("a worker Machine's host can be added again at a new address if it has the same host key and its old address no longer answers", async () => {
    const [open, host] = [await openInventory(), await lendHost()];
    const worker = { cluster, machine: 'demo-md-0-x' };
    await add(open, host, { name: 'web-1', pool: 'racks' });
    await open.inventory.claim('web-1', worker);
    await open.inventory.noteMade('web-1', worker, { uid: 'u', role: 'worker', owner: 'demo-md-0', version: 'v1.34.4' });
    const copy = await lendHost({ hostKey: host.hostKey });
    expect(await add(open, copy, { name: 'web-1' })).toMatchObject({
      refused: { kind: 'conflict', what: expect.stringContaining(`still answers at 127.0.0.1:${host.port}`) },
    });
    await host.leave();
    expect(await add(open, copy, { trustOnFirstUse: false })).toMatchObject({
      updated: true,
      host: { name: 'web-1', pool: 'racks', port: copy.port },
    });
    expect(await listed(open)).toEqual([{ name: 'web-1', state: 'in use' }]);

    const { hostKey } = (await open.inventory.find('web-1')).host;
    const runner = createSshCommandRunner({
      keys: {
        clientKey: async () => copy.clientKey.privateKey,
        hostKey: async () => hostKey,
        findMoved: (key, before) => open.inventory.findMoved(key, before),
      },
    });
    onTestFinished(() => runner.close());
    const target = {
      clusterUid: cluster.uid,
      machine: worker.machine,
      machineUid: 'u',
      host: '127.0.0.1',
      port: host.port,
      user: 'admin',
      hostKey,
    };
    const { signal } = new AbortController();
    expect(await runner.run(target, 'true', { signal, timeoutMs: 10_000 })).toMatchObject({ exitCode: 0 });
  });

  test('a Node of a cluster on private addresses moves to a public one only if its owner trusts that network', async () => {
    const [open, host] = [await openInventory(), await lendHost()];
    const store = await openFileStore(open.folder);
    const record = sampleRecord({ installation: store.id, version: 1, uid: cluster.uid });
    await createClusterRecords(store).save({ ...record, allocation, desired: { ...record.desired, podEncryption: 'auto' } });
    await add(open, host, { name: 'web-1' });
    await open.inventory.claim('web-1', { cluster, machine: 'demo-md-0-x' });
    await host.become({ link: '2: eth0 inet 192.0.32.1/24 scope global eth0', 'default-route': 'dev eth0 src 192.0.32.1' });
    expect(await add(open, host, { name: 'web-1' })).toMatchObject({ refused: { what: expect.stringContaining('at a public address') } });
    expect(await add(open, host, { name: 'web-1', labels: { 'slipway.dev/trusted-network': 'true' } })).toMatchObject({
      host: { facts: { nodeAddress: '192.0.32.1' } },
    });
  });

  test("the inventory finds a host's current address from its earlier ones, even if the host moves back to an earlier address", async () => {
    const { inventory } = await openInventory();
    const find = async (host: string) => (await inventory.findMoved('k', { host, port: 22 }))?.host;
    await inventory.noteAddress(at('a'));
    await inventory.noteAddress(at('b'), at('a'));
    await inventory.noteAddress(at('c'), at('b'));
    expect([await find('a'), await find('b'), await find('c')]).toEqual(['c', 'c', undefined]);
    await inventory.noteAddress(at('a'), at('c'));
    expect([await find('a'), await find('b'), await find('c')]).toEqual([undefined, 'a', 'a']);
  });
});

test('a blocked port between two hosts is reported for the host that cannot be reached', async () => {
  const closed = {
    check: 'reach',
    severity: 'failure',
    message: 'TCP 10250 cannot be reached from host one',
    next: 'Let them in.',
  } as const;
  const [open, one, two] = [await openInventory([{ host: 'two', ...closed }]), await lendHost(), await lendHost()];
  await add(open, one, { name: 'one' });
  await add(open, two, { name: 'two' });
  const checked = await open.run((activities) => activities.checkHosts({ names: ['two', 'one'] }));
  expect(checked.map(({ host }) => [host.name, host.findings])).toEqual([
    ['two', [closed]],
    ['one', []],
  ]);
  expect((await listed(open)).map(({ state }) => state)).toEqual(['free', 'quarantined']);
});

describe('a host in quarantine', () => {
  test('a host in quarantine is cleaned, and is free after a check has passed', async () => {
    const [open, host] = [await openInventory(), await lendHost()];
    await add(open, host, { name: 'web-1' });
    await open.inventory.update('web-1', (before) => ({
      ...before,
      quarantined: {
        at: 1,
        actor: 'slipway',
        reason: 'the host could not be cleaned: /var/lib/etcd',
        was: { cluster, machine: 'demo-md-0-x' },
      },
    }));
    await open.run((activities) => activities.checkHosts({ names: ['web-1'] }));
    expect(await listed(open)).toEqual([{ name: 'web-1', state: 'quarantined', reason: 'the host could not be cleaned: /var/lib/etcd' }]);
    await open.run((activities) => activities.cleanHost({ name: 'web-1' }));
    expect(await host.cleaned()).toBe(1);
    // The host's kubelet may have created its Node again, so the Node is deleted too.
    expect(open.forgotten).toEqual(['demo-md-0-x']);
    expect(await listed(open)).toEqual([{ name: 'web-1', state: 'free' }]);
  });

  test('a host in quarantine stays in quarantine if it presents another SSH host key, and cleaning is refused for a host in use', async () => {
    const [open, host] = [await openInventory(), await lendHost()];
    await add(open, host, { name: 'web-1' });
    await open.inventory.claim('web-1', { cluster, machine: 'demo-md-0-x' });
    await expect(open.run((activities) => activities.cleanHost({ name: 'web-1' }))).rejects.toThrow('Machine demo-md-0-x of cluster demo');
    expect(await host.cleaned()).toBe(0);
    expect((await open.inventory.find('web-1')).host.quarantined).toBeUndefined();
    await open.inventory.release('web-1', { cluster, machine: 'demo-md-0-x' });
    await open.inventory.update('web-1', (before) => ({ ...before, hostKey: createKeyPair().publicKey }));
    await open.run((activities) => activities.cleanHost({ name: 'web-1' }));
    expect((await open.inventory.find('web-1')).host.quarantined).toMatchObject({
      actor: 'slipway',
      reason: expect.stringContaining('another host key'),
    });
  });
});

test('a cordoned host is given to no Machine until it is uncordoned', async () => {
  const [open, host] = [await openInventory(), await lendHost()];
  await add(open, host, { name: 'web-1' });
  await open.run((activities) => activities.cordonHost({ name: 'web-1', cordoned: { actor: 'ada@laptop', reason: 'a new disk' } }));
  expect(await listed(open)).toEqual([{ name: 'web-1', state: 'cordoned', reason: 'a new disk' }]);
  await open.run((activities) => activities.cordonHost({ name: 'web-1' }));
  expect(await listed(open)).toEqual([{ name: 'web-1', state: 'free' }]);
  await open.run((activities) => activities.removeHost({ name: 'web-1' }));
  expect(await listed(open)).toEqual([]);
  await expect(open.run((activities) => activities.cordonHost({ name: 'web-1' }))).rejects.toThrow('the inventory has no host web-1');
});
