import ssh2 from 'ssh2';
import { describe, expect, test } from 'vitest';
import { describeProblem } from '../../../api/read/manifest-problem.ts';
import { parsePools } from './support/parse-pools.ts';
import { parseManifest } from '../../../api/read/parse-manifest.ts';
import { secret } from './support/provided-documents.ts';
import { writeDocuments, writeManifest, type Fields } from './support/small-manifest.ts';
import { problemsOf } from './support/parse-good.ts';
import { generateManifest } from '../../../api/generate/manifest.ts';

const HOST_KEY = 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8g';
const FINGERPRINT = 'SHA256:EEkf6FxPnv7lcU3g0/76q+lXmrqKogpjNOvILs0u4iY';
const KEY = ssh2.utils.generateKeyPairSync('ed25519').private;

const pool = (hosts: readonly Fields[], rest: Fields = {}, name = 'rack-a'): Fields => ({
  apiVersion: 'slipway.dev/v1alpha1',
  kind: 'SSHHostPool',
  metadata: { name },
  spec: { ...rest, hosts },
});
const keySecret = (name: string, key: string, rest: Fields = { type: 'kubernetes.io/ssh-auth' }): Fields =>
  secret(name, { ...rest, stringData: { 'ssh-privatekey': key } });
const write = (...documents: readonly Fields[]): string => writeDocuments(documents);

const hostsOf = (text: string) => {
  const result = parsePools(text);
  if (!result.ok) throw new Error(result.problems.map(describeProblem).join('\n'));
  expect(result.warnings).toEqual([]);
  return result.hosts;
};
const refusalsOf = (text: string): readonly string[] => problemsOf(parsePools(text, { source: 'hosts.yaml' }));

test("a pool's nodeNetwork goes to its provisioner, and to its hosts without a nodeAddress", () => {
  const nodeNetwork = '10.0.0.0/24';
  const text = write(
    pool([{ address: 'a' }, { address: 'b', nodeAddress: '10.1.0.2' }], { nodeNetwork, provisioner: { command: 'cloud' } }),
  );
  expect(parsePools(text)).toMatchObject({
    hosts: [{ nodeAddress: nodeNetwork }, { nodeAddress: '10.1.0.2' }],
    pools: [{ nodeNetwork }],
  });
  expect(refusalsOf(write(pool([{ address: 'a', nodeAddress: 'a.lan' }], { nodeNetwork: '10.0.0.1/24' })))).toHaveLength(2);
});

describe('the jump host of an SSHHostPool', () => {
  const provisioner = { command: 'cloud' };
  const whole = { address: '192.0.2.1', hostKey: HOST_KEY, sshKeySecretRef: { name: 'gate' } };

  test("has the pool's user, and goes to its hosts and its provisioner", () => {
    const text = write(pool([{ address: '10.0.0.1' }], { user: 'ann', port: 2222, jumpHost: whole, provisioner }), keySecret('gate', KEY));
    const jumpHost = { address: '192.0.2.1', port: 22, user: 'ann', hostKey: HOST_KEY, privateKey: `${KEY.trimEnd()}\n` };
    expect(parsePools(text)).toMatchObject({ hosts: [{ jumpHost }], pools: [{ jumpHost }] });
  });

  test.each<readonly [Fields, string]>([
    [{ jumpHost: { ...whole, hostKeyFingerprint: FINGERPRINT } }, 'spec.jumpHost.hostKeyFingerprint'],
    [{ jumpHost: { ...whole, sshKeySecretRef: { name: 'other' } } }, 'spec.jumpHost.sshKeySecretRef.name'],
    [{ jumpHost: { ...whole, hostKey: undefined }, provisioner }, 'spec.jumpHost.hostKey'],
  ])('%j is refused at %s', (spec, path) => {
    expect(refusalsOf(write(pool([{ address: '10.0.0.1' }], spec), keySecret('gate', KEY)))).toEqual([expect.stringContaining(path)]);
  });
});

describe('hosts of an SSHHostPool', () => {
  test('a host takes the settings of its pool unless it has its own', () => {
    const own = { name: 'b', port: 2222, user: 'ann', failureDomain: 'room-1', labels: { disk: 'ssd' } };
    const hosts = [{ address: '192.0.2.11' }, { ...own, address: 'Node-B.example.com', sshKeySecretRef: { name: 'own' } }];
    const documents = [
      pool(hosts, { user: 'ubuntu', port: 22022, sshKeySecretRef: { name: 'all' } }),
      keySecret('all', KEY),
      keySecret('own', `\uFEFF${KEY.replaceAll('\n', '\r\n')}`),
    ];
    const privateKey = { plain: `${KEY.trimEnd()}\n` };
    expect(hostsOf(write(...documents))).toEqual([
      { pool: 'rack-a', name: '192.0.2.11', address: '192.0.2.11', port: 22022, user: 'ubuntu', labels: {}, privateKey },
      { pool: 'rack-a', ...own, address: 'node-b.example.com', privateKey },
    ]);
  });

  test('a host without settings is reached as root at port 22, without a private key', () => {
    expect(hostsOf(write(pool([{ address: 'node-1' }])))).toEqual([
      { pool: 'rack-a', name: 'node-1', address: 'node-1', port: 22, user: 'root', labels: {}, privateKey: undefined },
    ]);
  });

  test("an SSHHostPool's power commands get the name and address of each host", () => {
    const power = { on: ['bmc', '-H', '{name}-bmc', 'on'], status: ['bmc', '{address}'] };
    const hosts = [
      { name: 'a', address: '192.0.2.11' },
      { address: '192.0.2.12', power: { on: ['virsh', 'start', 'b'] } },
    ];
    const [first, second] = hostsOf(write(pool(hosts, { power })));
    expect(first?.power).toEqual({ on: ['bmc', '-H', 'a-bmc', 'on'], status: ['bmc', '192.0.2.11'] });
    expect(second?.power).toEqual({ on: ['virsh', 'start', 'b'] });
  });

  test('an SSHHostPool refuses a power command without a program', () => {
    expect(refusalsOf(write(pool([{ address: 'a' }], { power: { on: [] } })))).toEqual([expect.stringContaining('spec.power.on')]);
  });

  test.for([
    ['a key file', `${HOST_KEY} root@node-1`],
    ['ssh-keyscan', `192.0.2.11 ${HOST_KEY}`],
    ['known_hosts', `[192.0.2.11]:2222 ${HOST_KEY}\n`],
  ])('an SSHHostPool accepts a host key in the format of %s', ([, hostKey]) => {
    expect(hostsOf(write(pool([{ address: '192.0.2.11', hostKey }])))[0]?.hostKey).toBe(HOST_KEY);
  });

  test('an SSHHostPool accepts the fingerprint of a host key', () => {
    expect(hostsOf(write(pool([{ address: 'a', hostKeyFingerprint: `${FINGERPRINT}=` }])))[0]?.hostKeyFingerprint).toBe(FINGERPRINT);
  });
});

describe('an SSHHostPool in the manifest of a cluster', () => {
  const text = `${writeManifest()}---\n${write(pool([{ address: 'a' }], { sshKeySecretRef: { name: 'all' } }), keySecret('all', KEY))}`;

  test("an SSHHostPool in a cluster's manifest does not change the cluster", () => {
    const [alone, both] = [parseManifest(writeManifest()), parseManifest(text)];
    expect(alone).toMatchObject({ ok: true });
    expect(both).toEqual({ ...alone, hosts: hostsOf(text), probes: [{ pool: 'rack-a', probes: [] }] });
    expect(hostsOf(text)).toHaveLength(1);
  });

  test('in a manifest with an SSHHostPool, an error in the cluster is reported once, and no hosts are returned', () => {
    expect(refusalsOf(text.replace('version: v1.34.4', 'version: "1.34.4"'))).toHaveLength(1);
  });
});

const host = (rest: Fields): string => write(pool([{ address: '192.0.2.11', ...rest }]));
const withKey = (documents: readonly Fields[]): string =>
  write(pool([{ address: 'a' }], { sshKeySecretRef: { name: 'all' } }), ...documents);

test.for<readonly [string, string, RegExp]>([
  ['an empty file', '', /the file is empty; add a document of kind SSHHostPool/],
  ['a file without a pool', writeManifest(), /the file has no SSHHostPool/],
  ['an address that includes a user', host({ address: 'ann@node-1' }), /address: .*must not have the user in it; write it into user/],
  ['an address that includes a port', host({ address: '192.0.2.11:2222' }), /address: .*must not have the port in it; write it into port/],
  ['a host without an address', host({ address: '192.0.2.256' }), /is neither an IP address nor a host name/],
  [
    'an IPv6 host without a name',
    host({ address: 'fd00::11' }),
    /hosts\[0\]\.name: Required value: is missing: a host with an IPv6 address needs a name/,
  ],
  ['a name in capitals', host({ name: 'Node-1' }), /name: .*must be a DNS-1123 subdomain/],
  ['an invalid user name', host({ user: '-oProxyCommand=x' }), /user: .*is not the name of a user/],
  [
    'an RSA host key',
    host({ hostKey: ssh2.utils.generateKeyPairSync('rsa', { bits: 2048 }).public }),
    /hostKey: Unsupported value: .*is not an Ed25519 key/,
  ],
  ['a truncated host key', host({ hostKey: HOST_KEY.slice(0, 40) }), /hostKey: .*is not a complete SSH public key/],
  [
    'an MD5 fingerprint',
    host({ hostKeyFingerprint: 'MD5:16:27:ac:a5:76:28:2d:36:63:1b:56:4d:eb:df:a6:48' }),
    /is not a SHA-256 fingerprint; write "SHA256:…"/,
  ],
  [
    'a host key together with a fingerprint',
    host({ hostKey: HOST_KEY, hostKeyFingerprint: FINGERPRINT }),
    /hostKeyFingerprint: Forbidden: .*hostKey is set as well/,
  ],
  [
    'the same address in two pools',
    write(pool([{ address: 'a' }]), pool([{ name: 'b', address: 'A', port: 22 }], {}, 'rack-b')),
    /rack-b: spec\.hosts\[0\]\.address: Duplicate value/,
  ],
  [
    'the same name for two hosts',
    write(pool(['a', 'b'].map((address) => ({ name: 'x', address })))),
    /hosts\[1\]\.name: Duplicate value: "x": another host of the file has this name/,
  ],
  ['a reference to a missing Secret', withKey([]), /sshKeySecretRef\.name: Not found: "all"/],
  [
    'a Secret of another type',
    withKey([keySecret('all', KEY, { type: 'kubernetes.io/tls' })]),
    /type: Unsupported value: .*use "kubernetes\.io\/ssh-auth"/,
  ],
  [
    'a Secret without a key',
    withKey([secret('all', { type: 'kubernetes.io/ssh-auth', stringData: { key: KEY } })]),
    /ssh-privatekey: Required value: is missing/,
  ],
  ['a public key in place of the private one', withKey([keySecret('all', `${HOST_KEY} canary`)]), /is a public key; use the private key/],
  ['a truncated private key', withKey([keySecret('all', KEY.slice(0, 200))]), /is not a private key of OpenSSH/],
  [
    'a file with two namespaces',
    write(
      { ...pool([{ address: 'a' }], { sshKeySecretRef: { name: 'all' } }), metadata: { name: 'rack-a', namespace: 'default' } },
      {
        ...keySecret('all', KEY),
        metadata: { name: 'all', namespace: 'team' },
      },
    ),
    /the object is in the namespace team, its SSHHostPool in default/,
  ],
])('a host pool manifest with this mistake is refused: %s', ([, text, expected]) => {
  const problems = refusalsOf(text);
  expect(problems).toEqual([expect.stringMatching(expected)]);
  expect(problems.join()).not.toMatch(/canary|BEGIN (RSA|OPENSSH)/);
});

test('an error about a private key never shows any part of it', () => {
  const [, line = ''] = KEY.split('\n');
  for (const wrong of [KEY.replace('BEGIN', 'BEGAN'), KEY.slice(40), line]) {
    expect(refusalsOf(withKey([keySecret('all', wrong)])).join()).not.toContain(line.slice(0, 20));
  }
});

describe('the provisioner of an SSHHostPool', () => {
  const token = { name: 'TOKEN', valueFrom: { secretKeyRef: { name: 'cloud', key: 'token' } } };
  const withProvisioner = (fields: Fields): string =>
    write(
      pool([], { provisioner: { command: 'my-cloud', env: [token], ...fields } }),
      secret('cloud', { stringData: { token: 'canary' } }),
    );

  test("an SSHHostPool's provisioner gets default limits and timeouts, and environment variables from Secrets", () => {
    const env = [{ name: 'TOKEN', value: 'canary', isSecret: true }];
    const limits = { minMachines: 0, maxMachines: 100, idleTimeoutMs: 600_000, timeoutMs: 600_000 };
    expect(parsePools(withProvisioner({ parameters: { disks: [10] } }))).toMatchObject({
      pools: [
        { name: 'rack-a', user: 'root', provisioner: { command: 'my-cloud', args: [], env, parameters: { disks: [10] }, ...limits } },
      ],
    });
  });

  test.each<readonly [string, Fields, RegExp]>([
    ['arguments in its command', { command: 'my-cloud --fast' }, /command.*arguments go into args/s],
    ['a relative path as its command', { command: './my-cloud' }, /command.*absolute path/s],
    ['minMachines above maxMachines', { minMachines: 3, maxMachines: 2 }, /minMachines.*above maxMachines/s],
    ['a timeout of zero', { timeout: '0s' }, /timeout.*from 1s to 24h/s],
    ['a memory parameter that is not a quantity', { parameters: { memory: 'much' } }, /memory.*not a quantity/s],
    ['an environment variable without a value', { env: [token, { name: 'REGION' }] }, /env\[1\].*exactly one/s],
    [
      'an environment variable from a key that its Secret lacks',
      { env: [{ ...token, valueFrom: { secretKeyRef: { name: 'cloud', key: 'tokn' } } }] },
      /no such key.*token/s,
    ],
  ])("an SSHHostPool's provisioner is refused with %s", (_what, fields, problem) => {
    expect(refusalsOf(withProvisioner(fields))).toEqual([expect.stringMatching(problem)]);
  });
});

describe('the image and the reinstall program of an SSHHostPool', () => {
  const image = { url: 'https://images.example/repo', commit: 'a'.repeat(64) };
  const hosts = [{ name: 'web-1', address: '10.0.0.1' }];

  test("the program gets each host's name and address", () => {
    const text = write(pool(hosts, { reinstall: { command: ['pxe', '{name}', '{address}'] } }));
    expect(hostsOf(text)).toMatchObject([{ reinstall: { command: ['pxe', 'web-1', '10.0.0.1'], timeoutMs: 3_600_000 } }]);
  });

  test.each<readonly [Fields, string]>([
    [{ image: { ...image, commit: 'stable' } }, 'spec.image.commit'],
    [{ image: { ...image, url: 'https://ann:canary@images.example/repo' } }, 'spec.image.url'],
    [{ image: { ...image, url: '--help' } }, 'spec.image.url'],
    [{ image: { ...image, timeout: '10s' } }, 'spec.image.timeout'],
    [{ reinstall: { command: [] } }, 'spec.reinstall.command'],
  ])('%j is refused at %s', (spec, path) => {
    const refusals = refusalsOf(write(pool(hosts, spec)));
    expect(refusals).toEqual([expect.stringContaining(path)]);
    expect(refusals.join()).not.toContain('canary');
  });

  test('the image goes to the owners whose template names the pool, and every template has to name one', () => {
    const generated = generateManifest({
      name: 'lab',
      kubernetesVersion: 'v1.34.4',
      infrastructure: 'ssh',
      controlPlaneMachineCount: 1,
      workerMachineCount: 1,
    });
    const text = `${generated}---\n${write(pool(hosts, { image }))}`;
    expect(problemsOf(parseManifest(text))).toEqual([expect.stringContaining('has an image'), expect.stringContaining('has an image')]);
    const names = ['other', 'rack-a'];
    const named = parseManifest(
      text.replaceAll(/(kind: SSHMachineTemplate[^]*?template:\s+spec:) \{\}/g, (_, start: string) => `${start} {pool: ${names.shift()}}`),
    );
    expect(named).toHaveProperty('cluster.machineDeployments.0.hostImage', { ...image, timeoutMs: 900_000 });
    expect(named).not.toHaveProperty('cluster.controlPlane.hostImage');
  });
});
