import { generateKeyPairSync } from 'node:crypto';
import { chmod, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, describe, expect, test, vi } from 'vitest';
import { parsePinnedHostKey } from '../../../activities/ssh/host-key.ts';
import type { TemporalSession } from '../../../client/temporal/session.ts';
import { lendHost, type LentHost } from '../hosts/support/lent-host.ts';
import { openInventory, type OpenInventory } from '../hosts/support/open-inventory.ts';
import { temporaryDirectory } from '../store/temporary-directory.ts';
import { runningState } from '../../unit/cli/support/sample-cluster.ts';
import { inventorySession, type InventorySession } from './support/inventory-session.ts';
import { slipwayIn, type Ended } from '../../unit/cli/support/run-slipway.ts';
import { poolManifest } from './support/host-pool.ts';
import ssh2 from 'ssh2';

const temporal = vi.hoisted((): { session?: TemporalSession } => ({}));
vi.mock(import('../../../cli/with-temporal.ts'), async (load) => ({
  ...(await load()),
  withTemporal: async (work) => {
    if (temporal.session === undefined) throw new Error('there is no session yet');
    return work(temporal.session);
  },
}));

let folder = '';
let inventory: OpenInventory;
let session: InventorySession;
beforeEach(async () => {
  folder = await temporaryDirectory();
  inventory = await openInventory();
  session = inventorySession(inventory);
  temporal.session = session;
});

const slipway = (...args: readonly string[]): Promise<Ended> => slipwayIn(join(folder, 'home'))(['host', ...args]);

/** Writes the private key that a host accepts to a file, and returns its path. */
async function keyOf(host: LentHost, name = 'key'): Promise<string> {
  const path = join(folder, name);
  await writeFile(path, host.clientKey.privateKey, { mode: 0o600 });
  return path;
}

const addWithKey = ({ port }: LentHost, keyFile: string, ...flags: readonly string[]): Promise<Ended> =>
  slipway('add', '127.0.0.1', '--port', String(port), '--user', 'admin', '--key-file', keyFile, ...flags);

const add = async (host: LentHost, name: string, ...flags: readonly string[]): Promise<Ended> =>
  addWithKey(host, await keyOf(host), '--name', name, ...flags);

describe('slipway host add', () => {
  test("slipway host add first asks for the host's SSH fingerprint, and adds the host when it is given", async () => {
    const host = await lendHost();
    const { fingerprint } = parsePinnedHostKey(host.hostKey.publicKey);
    const refused = await add(host, 'web-1');
    expect(refused.stderr).toContain(`shows the host key ${fingerprint}`);
    expect(refused.stderr).toContain('ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub');
    expect(refused.code).toBe(70);
    expect(
      await add(host, 'web-1', '--fingerprint', fingerprint, '--label', 'rack=7', '--label', 'disk=ssd', '--failure-domain', 'north'),
    ).toEqual({ code: 0, stdout: '', stderr: `✓ host web-1 (127.0.0.1:${host.port}) is added\n` });
    expect((await inventory.inventory.find('web-1')).host).toMatchObject({ labels: { rack: '7', disk: 'ssd' }, failureDomain: 'north' });
    expect(await add(host, 'web-1')).toMatchObject({ code: 0, stderr: expect.stringContaining('is changed') });
  });

  test('slipway host add sends no private key in a form that Temporal could read', async () => {
    const host = await lendHost();
    await add(host, 'web-1', '--trust-on-first-use');
    const secret = host.clientKey.privateKey.split('\n').filter((line) => line.length > 40);
    expect(secret.length).toBeGreaterThan(1);
    expect(session.payloads.join()).toContain('web-1');
    for (const line of secret) expect(session.payloads.join()).not.toContain(line);
  });

  test('slipway host add prints everything that is wrong with the host, and exits with 1', async () => {
    const host = await lendHost();
    await host.become({
      'system-id': 'fedora',
      'system-name': 'Fedora Linux 42',
      architecture: 'riscv64',
      'swap-kib': '1048576',
      'cluster-file': '/etc/kubernetes/admin.conf',
    });
    const { code, stderr } = await add(host, 'web-1', '--trust-on-first-use');
    for (const part of [
      'in quarantine',
      '! system ',
      'Fedora Linux 42',
      '✗ architecture',
      '✗ cluster',
      '! swap',
      'slipway host check web-1',
    ]) {
      expect(stderr).toContain(part);
    }
    expect(code).toBe(1);
  });

  test.each<readonly [string, readonly string[], string]>([
    ['an invalid address', ['admin@192.0.2.1', '--user', 'a', '--key-file', 'k'], 'address "admin@192.0.2.1" must not have the user in it'],
    ['an invalid port', ['192.0.2.1', '--user', 'a', '--key-file', 'k', '--port', 'ssh'], 'port "ssh" is not a port'],
    ['an invalid label', ['192.0.2.1', '--user', 'a', '--key-file', 'k', '--label', 'rack'], 'which is not a label'],
    ['an invalid fingerprint', ['192.0.2.1', '--user', 'a', '--key-file', 'k', '--fingerprint', 'aa:bb'], 'is neither a fingerprint nor'],
    ['a missing key file', ['192.0.2.1', '--user', 'a', '--key-file', '/nowhere/key'], '/nowhere/key cannot be read'],
    ['a missing user', ['192.0.2.1', '--key-file', 'k'], "required option '--user <user>'"],
  ])('slipway host add refuses %s before anything is sent', async (_, args, message) => {
    const { code, stderr } = await slipway('add', ...args);
    expect(stderr).toContain(message);
    expect(code).toBe(2);
    expect(session.payloads).toEqual([]);
  });
});

describe('a private key file', () => {
  const encrypted = ssh2.utils.generateKeyPairSync('ed25519', { passphrase: 'canary4711', cipher: 'aes256-cbc', rounds: 1 });
  const pkcs8 = generateKeyPairSync('ed448', {
    privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
    publicKeyEncoding: { type: 'spki', format: 'pem' },
  });

  test.each<readonly [string, string, string]>([
    ['that is encrypted', encrypted.private, 'has a passphrase, and there is no terminal to ask for it'],
    ['that holds the public key', encrypted.public, 'is a public key'],
    ['of an unsupported type', pkcs8.privateKey, 'is damaged, or has a type or cipher that Slipway cannot read'],
    ['that holds no key', 'canary4711\n', 'is not a private key of OpenSSH'],
  ])('a private key file %s is refused with instructions, and its content is not shown', async (_, content, message) => {
    const path = join(folder, 'key');
    await writeFile(path, content, { mode: 0o600 });
    const { code, stderr } = await slipway('add', '192.0.2.1', '--user', 'admin', '--key-file', path);
    expect(stderr).toContain(`${path} ${message}`);
    expect(stderr).toMatch(/next: +\S/);
    for (const line of content.trim().split('\n')) expect(stderr).not.toContain(line);
    expect({ code, sent: session.payloads }).toEqual({ code: 2, sent: [] });
  });

  test("a host's private key file causes a warning if other users can read it, and is accepted with Windows line ends", async () => {
    const host = await lendHost();
    const path = join(folder, 'key');
    await writeFile(path, `\uFEFF${host.clientKey.privateKey.replaceAll('\n', '\r\n')}`);
    await chmod(path, 0o644);
    const { code, stderr } = await addWithKey(host, path, '--trust-on-first-use');
    expect(stderr).toContain(`Permissions 0644 for '${path}' are too open.`);
    expect(code).toBe(0);
  });
});

const importing = async (text: string, ...flags: readonly string[]): Promise<Ended> => {
  const path = join(folder, 'hosts.csv');
  await writeFile(path, text);
  return slipway('import', '-f', path, ...flags);
};

describe('slipway host import', () => {
  test('slipway host import adds all valid hosts with a line for each, and names the others', async () => {
    const [one, two, three] = await Promise.all([lendHost(), lendHost(), lendHost()]);
    await two.become({ 'swap-kib': '1048576' });
    const rows = [
      `127.0.0.1,${one.port},one,${await keyOf(one, 'one')},${one.hostKey.publicKey.trim()},4711`,
      `127.0.0.1,${two.port},two,${await keyOf(two, 'two')},${two.hostKey.publicKey.trim()},`,
      `127.0.0.1,${three.port},three,${await keyOf(three, 'three')},,`,
    ];
    const text = `address,port,name,key file,host key,serial\n${rows.join('\n')}\n`;
    const first = await importing(text, '--user', 'admin', '--pool', 'racks');
    expect(first.stderr).toMatch(/ignored in .*hosts\.csv: serial/);
    expect(first.stderr).toContain(`✓ host one (127.0.0.1:${one.port}) is added\n`);
    expect(first.stderr).toContain('is added; 1 warning: slipway host describe two\n');
    expect(first.stderr).toMatch(/✗ .*hosts\.csv:4: 127\.0\.0\.1:\d+ is not known yet, and shows the host key SHA256:/);
    expect(first.stderr).toContain('1 of 3 hosts was not added');
    expect(first.code).toBe(50);
    expect(await importing(text, '--user', 'admin', '--trust-on-first-use')).toMatchObject({ code: 0 });
    expect((await inventory.inventory.list()).map(({ host }) => [host.name, host.pool])).toEqual([
      ['one', 'racks'],
      ['three', 'default'],
      ['two', 'racks'],
    ]);
  });

  test('slipway host import adds the hosts of SSHHostPools with the keys in their Secrets', async () => {
    const [one, two] = await Promise.all([lendHost(), lendHost()]);
    const { code, stderr } = await importing(
      poolManifest([
        { host: one, name: 'one', more: { hostKey: one.hostKey.publicKey.trim() } },
        { host: two, name: 'two' },
      ]),
    );
    expect(stderr).toContain(`✓ host one (127.0.0.1:${one.port}) is added\n`);
    expect(stderr).toMatch(/✗ .*hosts\.csv, host two: 127\.0\.0\.1:\d+ is not known yet/);
    expect(code).toBe(50);
    expect((await inventory.inventory.list()).map(({ host }) => [host.name, host.pool])).toEqual([['one', 'racks']]);
  });

  test.each<readonly [string, string, readonly string[], readonly string[]]>([
    [
      'invalid lines',
      'address,port\n192.0.2.1,22\n192.0.2.2,x\n192.0.2.300,22\n',
      [],
      ['hosts.csv:3  port "x" is not a port', 'hosts.csv:4  address "192.0.2.300"', 'has 2 errors'],
    ],
    [
      'hosts without user and key',
      '[web]\n192.0.2.1\n',
      [],
      ['hosts.csv:2  192.0.2.1 has no user', 'hosts.csv:2  192.0.2.1 has no key file'],
    ],
    [
      'a key that cannot be read',
      '[web]\n192.0.2.1\n',
      ['--user', 'a', '--key-file', '/nowhere/key'],
      ['hosts.csv:2  /nowhere/key cannot be read'],
    ],
  ])('slipway host import refuses the whole list, before anything is sent, if the list has %s', async (_, text, flags, messages) => {
    const { code, stderr } = await importing(text, ...flags);
    for (const message of messages) expect(stderr).toContain(message);
    expect({ code, sent: session.payloads }).toEqual({ code: 10, sent: [] });
  });
});

describe('slipway host check', () => {
  test('slipway host check prints everything that is wrong with a host, and exits with 1 if there is anything', async () => {
    const [one, two] = await Promise.all([lendHost(), lendHost()]);
    await add(one, 'one', '--trust-on-first-use');
    await add(two, 'two', '--trust-on-first-use');
    expect(await slipway('check', '--all')).toEqual({
      code: 0,
      stdout: '✓ one: no problems found\n✓ two: no problems found\n',
      stderr: '',
    });
    await two.become({ 'disk-kib': '1024', 'swap-kib': '1048576' });
    const failed = await slipway('check', 'two', 'host/one');
    expect(failed.stdout).toContain('✗ two: 1 failure, 1 warning\n  ✗ disk  ');
    expect(failed.stdout).toContain('✓ one: no problems found\n');
    expect(failed.code).toBe(1);
    expect(JSON.parse((await slipway('check', 'two', '-o', 'json')).stdout)).toMatchObject({
      kind: 'HostList',
      items: [{ name: 'two', state: 'quarantined', findings: [{ check: 'disk' }, { check: 'swap' }] }],
    });
  });

  test("slipway host check --clean removes a Machine's leftovers from a host, but asks for confirmation before it removes a foreign cluster's files", async () => {
    const host = await lendHost();
    await add(host, 'one', '--trust-on-first-use');
    await inventory.inventory.update('one', (before) => ({
      ...before,
      quarantined: { at: 1, actor: 'slipway', reason: 'it could not be cleaned' },
    }));
    expect(await slipway('check', 'one')).toMatchObject({ code: 1, stderr: expect.stringContaining('slipway host check one --clean') });
    expect(await slipway('check', 'one', '--clean')).toMatchObject({ code: 0, stdout: '✓ one: no problems found\n' });
    expect(await host.cleaned()).toBe(1);
    await host.become({ 'cluster-file': '/etc/kubernetes/admin.conf' });
    expect(await slipway('check', 'one', '--clean')).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('removes the files of a cluster that Slipway does not manage'),
    });
    expect(await host.cleaned()).toBe(1);
    await slipway('check', 'one', '--clean', '--yes');
    expect(await host.cleaned()).toBe(2);
  });

  test('slipway host check --clean wipes a Node of another cluster only with --allow-data-loss, also on a host in quarantine', async () => {
    const host = await lendHost();
    await add(host, 'one', '--trust-on-first-use');
    await inventory.inventory.update('one', (before) => ({ ...before, quarantined: { at: 1, actor: 'slipway', reason: 'it was off' } }));
    await host.become({ 'occupant-node': 'db-1' });
    expect((await slipway('check', 'one', '--clean', '--yes')).stderr).toContain('would wipe Node db-1 on host one');
    expect(await host.cleaned()).toBe(0);
    expect(await slipway('check', 'one', '--clean', '--allow-data-loss')).toMatchObject({ code: 0 });
    expect(await host.cleaned()).toBe(1);
  });

  test('slipway host check requires the names of hosts or --all', async () => {
    expect(await slipway('check')).toMatchObject({ code: 2, stderr: expect.stringContaining('the names of hosts or --all') });
    expect(await slipway('check', 'one', '--all')).toMatchObject({ code: 2 });
    expect(await slipway('check', 'one')).toMatchObject({ code: 11, stderr: expect.stringContaining('the inventory has no host one') });
  });
});

describe('taking a host out of use', () => {
  const machine = 'demo-md-0-aaaaa';
  const use = { cluster: { installation: 'i', name: 'demo', uid: 'uid-demo' }, machine };

  test('slipway host drain cordons the host before its Machine is replaced on another host', async () => {
    await add(await lendHost(), 'one', '--trust-on-first-use');
    await inventory.inventory.claim('one', use);
    const told: unknown[] = [];
    temporal.session = inventorySession(inventory, {
      cluster: runningState(),
      tell: async (update) => void told.push([update, (await inventory.inventory.find('one')).host.cordoned?.reason]),
    });
    expect(await slipway('drain', 'one')).toMatchObject({
      code: 2,
      stderr: expect.stringContaining(`deleting Machine ${machine} evicts its Pods`),
    });
    expect((await inventory.inventory.find('one')).host.cordoned).toBeUndefined();
    expect(await slipway('drain', 'one', '--yes', '--detach', '--reason', 'a new disk')).toMatchObject({ code: 0 });
    expect(told).toEqual([['replace', 'a new disk']]);
    expect(await slipway('remove', 'one')).toMatchObject({
      code: 12,
      stderr: expect.stringContaining(`host one is Machine ${machine} of cluster demo`),
    });
  });

  test('slipway host drain is refused for a host of a load balancer', async () => {
    await add(await lendHost(), 'one', '--trust-on-first-use');
    await inventory.inventory.claim('one', { cluster: use.cluster });
    expect(await slipway('drain', 'one', '--yes')).toMatchObject({
      code: 12,
      stderr: expect.stringContaining('runs the load balancer of cluster demo'),
    });
    expect((await inventory.inventory.find('one')).host.cordoned).toBeUndefined();
  });

  test('the CLI can cordon, uncordon and remove a free host', async () => {
    await add(await lendHost(), 'one', '--trust-on-first-use');
    expect(await slipway('drain', 'one')).toMatchObject({ code: 0, stderr: 'host one is cordoned: it gets no new Machine\n' });
    expect((await slipway('list')).stdout).toMatch(/^one .* cordoned /m);
    await slipway('uncordon', 'one');
    expect((await slipway('list')).stdout).toMatch(/^one .* free /m);
    expect(await slipway('remove', 'host/one')).toMatchObject({ code: 0 });
    expect(await slipway('list')).toMatchObject({ code: 0, stdout: '', stderr: expect.stringContaining('slipway host add') });
    expect(await slipway('describe', 'one')).toMatchObject({ code: 11 });
  });
});
