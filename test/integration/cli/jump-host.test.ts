import { createPrivateKey } from 'node:crypto';
import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import ssh2 from 'ssh2';
import { beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { lookAtUsedHosts } from '../../../activities/hosts/look-at-used-hosts.ts';
import { createHostMachines } from '../../../activities/hosts/machines.ts';
import { createApiProxy } from '../../../activities/hosts/api-proxy.ts';
import { isServingOnHosts } from '../../../activities/hosts/is-serving-on-hosts.ts';
import { parsePinnedHostKey } from '../../../activities/ssh/host-key.ts';
import { openFileStore } from '../../../activities/store/file-store.ts';
import { generateManifest } from '../../../api/generate/manifest.ts';
import { sealText } from '../../../api/secrets/sealed-text.ts';
import type { TemporalSession } from '../../../client/temporal/session.ts';
import { isFull } from '../../how-many.ts';
import { slipwayIn, type Ended } from '../../unit/cli/support/run-slipway.ts';
import { lendHost, type LentHost } from '../hosts/support/lent-host.ts';
import { noSoftware } from '../hosts/support/no-software.ts';
import { openInventory, type OpenInventory } from '../hosts/support/open-inventory.ts';
import { startApiServer } from '../kubernetes/api-server.ts';
import { poolOf } from '../provisioner/pool-of.ts';
import { serverOfTest } from '../ssh/connect.ts';
import { createKeyPair, type InProcessServer } from '../ssh/in-process-server.ts';
import { temporaryDirectory } from '../store/temporary-directory.ts';
import { poolManifest } from './support/host-pool.ts';
import { inventorySession, type InventorySession } from './support/inventory-session.ts';

const temporal = vi.hoisted((): { session?: TemporalSession } => ({}));
vi.mock(import('../../../cli/with-temporal.ts'), async (load) => ({
  ...(await load()),
  withTemporal: async (work) => {
    if (temporal.session === undefined) throw new Error('there is no session yet');
    return work(temporal.session);
  },
}));

/** A name that only the test's jump hosts resolve. */
const inner = 'inner.invalid';
const cluster = { installation: 'i', name: 'demo', uid: 'one' };
const allocation = { host: 'local', loadBalancerAddress: inner, apiServerHostPort: 6443 };
const { signal } = new AbortController();

let folder = '';
let open: OpenInventory;
let session: InventorySession;
let gate: InProcessServer;
beforeEach(async () => {
  [folder, open, gate] = await Promise.all([temporaryDirectory(), openInventory(), serverOfTest({ user: 'hop', forwards: inner })]);
  temporal.session = session = inventorySession(open);
});

const slipway = (...args: readonly string[]): Promise<Ended> => slipwayIn(join(folder, 'home'))(args);
const fingerprintOf = ({ hostKey }: InProcessServer): string => parsePinnedHostKey(hostKey.publicKey).fingerprint;
const nameOf = ({ target }: InProcessServer): string => `hop@127.0.0.1:${target.port}`;

async function write(name: string, content: string): Promise<string> {
  await writeFile(join(folder, name), content, { mode: 0o600 });
  return join(folder, name);
}

const through = async (jump: InProcessServer) => [
  '--jump',
  nameOf(jump),
  '--jump-key-file',
  await write('jump-key', jump.clientKey.privateKey),
];

async function add(host: LentHost, ...flags: readonly string[]): Promise<Ended> {
  const login = ['--user', 'admin', '--key-file', await write('key', host.clientKey.privateKey), '--port', String(host.port)];
  const fingerprint = parsePinnedHostKey(host.hostKey.publicKey).fingerprint;
  return slipway('host', 'add', inner, '--name', 'web', ...login, '--fingerprint', fingerprint, ...flags);
}

/** Adds the host "web" behind the jump host, as a control plane that is switched off according to its power commands. */
async function addControlPlane() {
  const host = await lendHost();
  expect(await add(host, ...(await through(gate)), '--jump-fingerprint', fingerprintOf(gate))).toMatchObject({ code: 0 });
  const [{ inventory, runner }, switched] = [open, join(folder, 'switched')];
  await inventory.update('web', (before) => ({
    ...before,
    power: { on: ['touch', switched], off: ['touch', switched], status: ['echo', 'off'] },
  }));
  await inventory.claim('web', { cluster, machine: 'cp' });
  await inventory.noteMade('web', { cluster, machine: 'cp' }, { uid: 'cp', role: 'control-plane', owner: 'cp', version: 'v1.34.4' });
  const machines = createHostMachines({ inventory, runner, software: noSoftware, isDeleted: async () => false, now: Date.now });
  return {
    host,
    machines,
    switched,
    look: async () => (await machines.list(cluster, signal)).map(({ state, unknown }) => unknown ?? state),
  };
}

test("host add asks for the jump host's fingerprint, keeps the jump host, and stores its key only encrypted", async () => {
  const host = await lendHost();
  const unknown = await add(host, ...(await through(gate)));
  expect(unknown).toMatchObject({ code: 70, stderr: expect.stringContaining(`--jump-fingerprint ${fingerprintOf(gate)}`) });
  expect(await add(host, ...(await through(gate)), '--jump-fingerprint', fingerprintOf(gate))).toMatchObject({ code: 0 });
  expect(await add(host, '--label', 'a=b')).toMatchObject({ code: 0 });
  expect((await slipway('host', 'describe', 'web')).stdout).toContain(nameOf(gate));
  const listed = (await slipway('host', 'list', '-o', 'json')).stdout;
  const store = await openFileStore(open.folder);
  const stored = await Promise.all((await store.list('hosts/')).map(async (key) => Buffer.from((await store.get(key)) ?? []).toString()));
  expect(stored).toHaveLength(3);
  expect([listed, ...stored, ...session.payloads].join()).not.toContain(gate.clientKey.privateKey.split('\n')[4]);
  await slipway('host', 'remove', 'web');
  expect(await store.list('hosts/')).toEqual([]);
});

test('--jump none connects directly again, and forgets the key of the jump host', async () => {
  const host = await lendHost();
  await add(host, ...(await through(gate)), '--jump-fingerprint', fingerprintOf(gate));
  const login = ['--user', 'admin', '--key-file', join(folder, 'key'), '--port', String(host.port)];
  expect(await slipway('host', 'add', '127.0.0.1', '--name', 'web', ...login, '--jump', 'none')).toMatchObject({ code: 0 });
  expect((await open.inventory.find('web')).host).not.toHaveProperty('jumpHost');
  expect(await (await openFileStore(open.folder)).list('hosts/')).toEqual(['hosts/web/host.json', 'hosts/web/key']);
});

test.for<readonly [string, (flags: readonly string[]) => Promise<readonly string[]>]>([
  ['shows a different host key than the one that you gave', async (flags) => [...flags, '--jump-fingerprint', `SHA256:${'A'.repeat(43)}`]],
  ['presented another host key than the pinned one', async (flags) => [...flags, '--jump-fingerprint', createKeyPair().publicKey]],
  ['refused the SSH key', async () => ['--jump', nameOf(gate), '--jump-fingerprint', fingerprintOf(gate)]],
  [
    'cannot be reached: nothing listens there',
    async (flags) => (await gate.close(), [...flags, '--jump-fingerprint', gate.hostKey.publicKey]),
  ],
  [
    `refuses to forward to ${inner}`,
    async () => {
      const closed = await serverOfTest({ user: 'hop' });
      return [...(await through(closed)), '--jump-fingerprint', fingerprintOf(closed)];
    },
  ],
])('host add names the jump host that %s', async ([message, change]) => {
  const { code, stderr } = await add(await lendHost(), ...(await change(await through(gate))));
  expect([code, stderr]).toEqual([70, expect.stringMatching(new RegExp(`jump host \\S+ ${message}`))]);
  expect(await open.inventory.list()).toEqual([]);
});

test('the hosts of a pool share one connection to its jump host, and a second apply leaves them alone', async () => {
  const first = await lendHost();
  const hosts = [first, ...(await Promise.all([1, 2].map(() => lendHost({ authorizedKey: first.clientKey.publicKey }))))];
  const written = hosts.map((host, index) => ({ host, name: `web-${index}`, more: { address: inner, hostKey: host.hostKey.publicKey } }));
  const secret = {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: 'hop' },
    stringData: { 'ssh-privatekey': gate.clientKey.privateKey },
  };
  const ofCluster = generateManifest({
    name: 'demo',
    kubernetesVersion: 'v1.34.4',
    controlPlaneMachineCount: 1,
    workerMachineCount: 0,
    infrastructure: 'ssh',
  });
  const apply = async (pinned: object): Promise<Ended> => {
    const jumpHost = { address: '127.0.0.1', port: gate.target.port, user: 'hop', sshKeySecretRef: { name: 'hop' }, ...pinned };
    const manifest = [poolManifest(written, { jumpHost }), `${JSON.stringify(secret)}\n`, ofCluster].join('---\n');
    return slipway('apply', '-f', await write('all.yaml', manifest), '--yes');
  };
  expect((await apply({})).stderr).toContain('its jump host is new, and the manifest has no host key for it');
  expect((await apply({ hostKey: gate.hostKey.publicKey })).stderr.match(/is added/g)).toHaveLength(3);
  expect(await slipway('host', 'check', '--all')).toMatchObject({ code: 0 });
  expect(gate.accepted()).toBe(1);
  expect(await apply({ hostKeyFingerprint: fingerprintOf(gate) })).toMatchObject({
    code: 0,
    stderr: expect.not.stringMatching(/is (added|changed)/),
  });
});

test('host import takes the jump host and its key file from a ProxyCommand', async () => {
  const host = await lendHost();
  const command = `ssh -W %h:%p -p ${gate.target.port} -i ${await write('jump-key', gate.clientKey.privateKey)} hop@127.0.0.1`;
  const list = await write('hosts.ini', `${inner}:${host.port} ansible_ssh_common_args='-o ProxyCommand="${command}"'\n`);
  const login = ['--user', 'admin', '--key-file', await write('key', host.clientKey.privateKey)];
  expect(await slipway('host', 'import', '-f', list, ...login, '--trust-on-first-use')).toMatchObject({ code: 0 });
  expect((await open.inventory.find(inner)).host.jumpHost).toMatchObject({ user: 'hop', port: gate.target.port });
});

test('a free host is not quarantined for a check during which its jump host was away', async () => {
  await add(await lendHost(), ...(await through(gate)), '--jump-fingerprint', fingerprintOf(gate));
  await gate.close();
  expect(await slipway('host', 'check', 'web')).toMatchObject({ code: 1, stdout: expect.stringContaining(`jump host ${nameOf(gate)}`) });
  expect((await slipway('host', 'list')).stdout).toContain('free');
});

// Only the full run freezes the jump host, because that waits for timeouts.
test.for<'close' | 'freeze'>(isFull ? ['close', 'freeze'] : ['close'])(
  'after a jump host has to %s, its host is unknown and is not power-cycled',
  async (fault) => {
    const { machines, look, switched } = await addControlPlane();
    expect(await look()).toEqual(['running']);
    await gate[fault]();
    const [seen] = await Promise.all([
      look(),
      lookAtUsedHosts(open, signal),
      expect(machines.restart({ cluster, allocation, machine: 'cp', machineUid: 'cp', since: Date.now() }, signal)).rejects.toMatchObject({
        name: 'SshJumpHostError',
      }),
    ]);
    expect(seen).toEqual([expect.stringContaining(`jump host ${nameOf(gate)}`)]);
    expect((await slipway('host', 'list')).stdout).toContain('cp (unknown)');
    expect(existsSync(switched)).toBe(false);
  },
);

test('a host that is off behind a working jump host counts as stopped', async () => {
  const { host, look } = await addControlPlane();
  await host.leave();
  expect(await look()).toEqual(['stopped']);
});

test("the hosts of a provisioner get their pool's new jump host", async () => {
  const { look } = await addControlPlane();
  const ordered = { spec: 'a', cluster: 'demo', machineId: 'i-1', since: 0, nodeLabels: {} };
  await open.inventory.update('web', (host) => ({ ...host, pool: 'cloud', ordered }));
  const { target, hostKey, clientKey } = await serverOfTest({ user: 'hop', forwards: inner });
  const jumpHost = { address: target.host, port: target.port, user: 'hop', hostKey: hostKey.publicKey, privateKey: clientKey.privateKey };
  const pool = sealText(open.box.publicKey, JSON.stringify({ ...poolOf('true'), jumpHost }), 'host-pool');
  await open.run((activities) => activities.savePools({ pools: [pool], dryRun: false }));
  await gate.close();
  expect(await look()).toEqual(['running']);
});

test('the API server is reached through the jump host, by a proxy that serves nobody else', async () => {
  await addControlPlane();
  const proxy = createApiProxy(open.inventory);
  onTestFinished(() => proxy.close());
  const { access, clientsOf, caCertificate } = await startApiServer((_request, response) => response.end('{"items": []}'), {
    host: inner,
    proxyFor: (asked) => proxy.urlFor(asked),
  });
  const listNodes = async (server = access.server) => (await clientsOf({ ...access, server })).core(signal).listNode();
  expect(await listNodes()).toMatchObject({ items: [] });
  await expect(listNodes(`https://${inner}:2`)).rejects.toThrow(`the API server at https://${inner}:2 did not answer`);
  expect(await proxy.urlFor({ ...access, clusterUid: 'another' })).toBeUndefined();

  const { port, username, password } = new URL((await proxy.urlFor(access)) ?? '');
  const ask = (to: string, login: string) =>
    text(connect(Number(port), '127.0.0.1').end(`CONNECT ${to} HTTP/1.1\r\nProxy-Authorization: Basic ${btoa(login)}\r\n\r\n`));
  expect(await ask(new URL(access.server).host, `${username}:guess`)).toContain('403');
  expect(await ask(`${inner}:${gate.target.port}`, `${username}:${password}`)).toContain('403');

  const isServing = (server: string) => isServingOnHosts(open.inventory)({ servers: [server], caCertificate }, signal);
  expect([await isServing(access.server), await isServing(`https://${inner}:2`)]).toEqual([true, false]);

  await gate.close();
  await expect(listNodes()).rejects.toThrow(`jump host ${nameOf(gate)}`);
});

test('a node address that the host lacks is refused by host add, and fails a later check', async () => {
  const host = await lendHost();
  const flags = [...(await through(gate)), '--jump-fingerprint', fingerprintOf(gate), '--node-address', '10.9.0.0/24'];
  const lacks = /no address in 10.9.0.0\/24 for its Node; its IPv4\s+addresses\s+are:\s+192\.0\.2\./;
  expect(await add(host, ...flags)).toMatchObject({ code: 70, stderr: expect.stringMatching(lacks) });
  expect(await open.inventory.list()).toEqual([]);
  await host.become({ link: '3: eth1 inet 10.9.0.5/24' });
  expect(await add(host, ...flags)).toMatchObject({ code: 0 });
  await host.become({});
  expect((await slipway('host', 'check', 'web')).stdout).toMatch(lacks);
});

test('a private endpoint is reached through any control plane that answers, and directly if none forwards', async () => {
  const { inventory } = open;
  const hidden = 'private.invalid';
  const [first, second] = await Promise.all([lendHost({ forwards: hidden }), lendHost({ forwards: hidden })]);
  for (const [name, { port, hostKey, clientKey }] of Object.entries({ first, second, refusing: await lendHost() })) {
    const login = { address: '127.0.0.1', port, user: 'admin', hostKey: hostKey.publicKey };
    await inventory.save({ name, pool: 'default', labels: {}, nodeAddress: '10.9.0.0/24', ...login }, clientKey.privateKey);
    await inventory.claim(name, { cluster, machine: name });
    await inventory.noteMade(name, { cluster, machine: name }, { uid: name, role: 'control-plane', owner: 'cp', version: 'v1.34.4' });
  }
  const proxy = createApiProxy(inventory);
  onTestFinished(() => proxy.close());
  const { access, clientsOf } = await startApiServer(
    (_request, response) => response.setHeader('connection', 'close').end('{"items": []}'),
    {
      host: hidden,
      proxyFor: (asked) => proxy.urlFor(asked),
    },
  );
  const listNodes = async (server = access.server) => (await clientsOf({ ...access, server })).core(signal).listNode();
  for (const host of [first, second]) {
    expect(await listNodes()).toMatchObject({ items: [] });
    await host.leave();
  }
  expect(await listNodes(access.server.replace(hidden, '127.0.0.1'))).toMatchObject({ items: [] });
});

test('a cluster that the inventory does not know is found through a host with two networks', async () => {
  const { port, hostKey, clientKey } = await lendHost({ forwards: inner });
  const login = { address: '127.0.0.1', port, user: 'admin', hostKey: hostKey.publicKey };
  await open.inventory.save({ name: 'web', pool: 'default', labels: {}, nodeAddress: '10.9.0.5', ...login }, clientKey.privateKey);
  const { access, caCertificate } = await startApiServer((_request, response) => response.end(), { host: inner });
  expect(await isServingOnHosts(open.inventory)({ servers: [access.server], caCertificate }, signal)).toBe(true);
});

const passphrase = 'canary 4711';

function lock({ clientKey }: Pick<LentHost, 'clientKey'>): string {
  const parsed = ssh2.utils.parseKey(clientKey.privateKey);
  if (parsed instanceof Error) throw parsed;
  return createPrivateKey(parsed.getPrivatePEM()).export({ format: 'pem', type: 'pkcs8', cipher: 'aes-256-cbc', passphrase });
}

/** Runs the CLI with a program in SSH_ASKPASS that prints `answer`, and counts how often that program runs. */
async function answering(answer: string, ...args: readonly string[]): Promise<Ended & { readonly asked: number }> {
  const [program, calls] = [join(folder, 'askpass'), await write('calls', '')];
  await writeFile(program, `#!/bin/sh\necho >>'${calls}'; echo '${answer}'`, { mode: 0o700 });
  const ended = await slipwayIn(join(folder, 'home'))(args, { env: { SSH_ASKPASS: program } });
  return { ...ended, asked: (await readFile(calls)).length };
}

test('host import asks once for the passphrase of each key, stops at a wrong one, and sends no secret in plain text', async () => {
  const first = await lendHost();
  const second = await lendHost({ authorizedKey: first.clientKey.publicKey });
  const lists = await Promise.all(
    [first, second].map(({ port }) => write(`${port}.csv`, `name,address,port\nh${port},${inner},${port}\n`)),
  );
  const keys = ['--key-file', await write('key', lock(first)), '--jump-key-file', await write('jump-key', lock(gate))];
  const command = ['host', 'import', '-f', lists.join(), '--user', 'admin', '--jump', nameOf(gate), ...keys, '--trust-on-first-use'];
  expect(await answering('typo', ...command)).toMatchObject({ code: 2, asked: 1, stderr: expect.stringContaining('key is wrong') });
  expect(session.payloads).toEqual([]);
  expect(await answering(passphrase, ...command)).toMatchObject({ code: 0, asked: 2 });
  expect(session.payloads.join()).not.toMatch(/canary|PRIVATE KEY/);
  expect(await slipway('host', 'check', '--all')).toMatchObject({ code: 0 });
});

/** Returns a pool behind the jump host, with Secrets whose keys have a passphrase. Each call encrypts them anew. */
function lockedPool(hosts: readonly LentHost[], ofPool: object = {}): string {
  const { target, hostKey } = gate;
  const jumpHost = { address: '127.0.0.1', port: target.port, user: 'hop', hostKey: hostKey.publicKey, sshKeySecretRef: { name: 'jump' } };
  const written = hosts.map((host) => ({
    name: 'web',
    address: inner,
    port: host.port,
    hostKey: host.hostKey.publicKey,
    sshKeySecretRef: { name: 'key' },
  }));
  const spec = { user: 'admin', jumpHost, ...(hosts.length > 0 && { hosts: written }), ...ofPool };
  return [
    { apiVersion: 'slipway.dev/v1alpha1', kind: 'SSHHostPool', metadata: { name: 'racks' }, spec },
    ...[gate, ...hosts].map((each) => ({
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { name: each === gate ? 'jump' : 'key' },
      stringData: { 'ssh-privatekey': lock(each) },
    })),
  ]
    .map((document) => JSON.stringify(document))
    .join('\n---\n');
}

test("apply asks for the passphrases of a pool's Secrets only while it has hosts to add, and host import always", async () => {
  const host = await lendHost();
  const ofCluster = generateManifest({
    name: 'demo',
    kubernetesVersion: 'v1.34.4',
    controlPlaneMachineCount: 1,
    workerMachineCount: 0,
    infrastructure: 'ssh',
  });
  temporal.session = inventorySession(open, { tell: async () => undefined });
  const file = () => write('all.yaml', `${lockedPool([host])}\n---\n${ofCluster}`);
  expect(await answering(passphrase, 'apply', '--yes', '-f', await file())).toMatchObject({ code: 0, asked: 2 });
  expect(await answering(passphrase, 'apply', '--yes', '-f', await file())).toMatchObject({ code: 0, asked: 0 });
  expect(await answering(passphrase, 'host', 'import', '-f', await file())).toMatchObject({ code: 0, asked: 2 });
});

test("a provisioner's pool is unchanged if the key of its jump host is decrypted a second time", async () => {
  for (const outcome of ['is stored', 'is unchanged']) {
    const file = await write('pool.yaml', lockedPool([], { provisioner: { command: '/bin/true' } }));
    expect(await answering(passphrase, 'host', 'import', '-f', file)).toMatchObject({ asked: 1, stderr: expect.stringContaining(outcome) });
  }
});

test("host import reaches the hosts of kubespray's inventory through its bastion, and reads their ip", async () => {
  const host = await lendHost();
  await host.become({ link: '3: eth1 inet 127.0.0.13/24' });
  const inventory = [
    '[kube_node]',
    `node1 ansible_host=${inner} ansible_port=${host.port} ansible_user=admin ip=127.0.0.13 access_ip=127.0.0.13`,
    '[bastion]',
    `bastion ansible_host=127.0.0.1 ansible_port=${gate.target.port} ansible_user=hop`,
  ];
  const keys = [
    '--key-file',
    await write('key', host.clientKey.privateKey),
    '--jump-key-file',
    await write('jump-key', gate.clientKey.privateKey),
  ];
  const ended = await slipway('host', 'import', '-f', await write('hosts.ini', inventory.join('\n')), ...keys, '--trust-on-first-use');
  expect(ended).toMatchObject({ code: 0, stderr: expect.stringMatching(/ignored in .*: bastion \(a jump host\)\n/) });
  expect(ended.stderr).toContain('its sshd refuses to forward to 127.0.0.13');
  expect((await open.inventory.find('node1')).host.facts?.nodeAddress).toBe('127.0.0.13');
  expect((await slipway('host', 'describe', 'node1')).stdout).toContain(nameOf(gate));
});
