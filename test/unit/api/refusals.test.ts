import { describe, expect, test } from 'vitest';
import { compareDesired, describeImpossible } from '../../../api/compare/compare-desired.ts';
import { apiVersionOf, type Kind } from '../../../api/kinds.ts';
import { describeProblem } from '../../../api/read/manifest-problem.ts';
import { formatPath } from '../../../api/validation/hidden.ts';
import { listFields } from './support/field-examples.ts';
import { parseFields, parseGoodFields, problemsIn } from './support/parse-good.ts';
import { makeManifest, set, withSettings, type Fields, type Setting } from './support/small-manifest.ts';

const document = (kind: Kind, name: string, fields: Fields): Fields => ({
  apiVersion: apiVersionOf(kind),
  kind,
  metadata: { name },
  ...fields,
});

const CLOUDS =
  'clouds: {own: {auth: {auth_url: "https://keystone.example/v3", application_credential_id: a, application_credential_secret: b}}}';
const ENDPOINT = { controlPlaneEndpoint: { host: 'api.demo.example' } };

/** Kinds and specs of the infrastructure cluster and the machine template, for each provider. */
const PROVIDERS = {
  Docker: ['DevCluster', {}, 'DevMachineTemplate', {}],
  simulated: ['DevCluster', { backend: { inMemory: {} } }, 'DevMachineTemplate', { backend: { inMemory: {} } }],
  hosts: ['SSHCluster', ENDPOINT, 'SSHMachineTemplate', {}],
  OpenStack: [
    'OpenStackCluster',
    { ...ENDPOINT, identityRef: { name: 'cloud', cloudName: 'own' } },
    'OpenStackMachineTemplate',
    { flavor: 'small', image: { id: 'debian' } },
  ],
} as const;
type Provider = keyof typeof PROVIDERS;
const ALL = ['Docker', 'simulated', 'hosts', 'OpenStack'] as const;
const WITHOUT_DOCKER = ['hosts', 'OpenStack'] as const;

const CONTROL_PLANE_REF = 'spec.machineTemplate.infrastructureRef';

/** Returns a minimal manifest for a provider, with the given fields set. */
function manifestFor(provider: Provider, ...settings: readonly Setting[]): readonly Fields[] {
  const [cluster, spec, template, machine] = PROVIDERS[provider];
  const common = makeManifest(
    set('Cluster', 'spec.infrastructureRef.kind', cluster),
    set('KubeadmControlPlane', `${CONTROL_PLANE_REF}.kind`, template),
    set('MachineDeployment', 'spec.template.spec.infrastructureRef.kind', template),
    ...settings.filter(({ kind }) => kind === 'MachineHealthCheck'),
  ).filter(({ kind }) => !String(kind).startsWith('Docker'));
  return [
    ...common,
    document(cluster, 'demo-infra', { spec }),
    document(template, 'demo-machine', { spec: { template: { spec: machine } } }),
    ...(provider === 'OpenStack' ? [document('Secret', 'cloud', { stringData: { 'clouds.yaml': CLOUDS } })] : []),
  ].map((one) => withSettings(one, ...settings));
}

const problemsFor = (provider: Provider, ...settings: readonly Setting[]) => problemsIn(parseFields(manifestFor(provider, ...settings)));
const goodFor = (provider: Provider, ...settings: readonly Setting[]) => parseGoodFields(manifestFor(provider, ...settings));
const inConfig = (field: string, value: unknown): Setting => set('KubeadmControlPlane', `spec.kubeadmConfigSpec.${field}`, value);
const endpoint = (value: string) => inConfig('clusterConfiguration.controlPlaneEndpoint', value);

/** Every refused value of manifest-fields.yaml in the kinds that all providers share, and mistakes in references. */
const MISTAKES: readonly Setting[] = [
  ...[...listFields('refused'), ...listFields('agrees').map((field) => ({ ...field, value: field.outcome }))].filter(
    ({ kind }) => !/^(Docker|SSH|RemediationPolicy)/.test(kind),
  ),
  ...['ProxmoxCluster', 'Cluster', 'SSHClustr'].map((kind) => set('Cluster', 'spec.infrastructureRef.kind', kind)),
  set('Cluster', 'spec.infrastructureRef.name', 'other'),
  set('Cluster', 'spec.infrastructureRef.apiVersion', 'cluster.x-k8s.io/v1beta1'),
  set('KubeadmControlPlane', `${CONTROL_PLANE_REF}.kind`, 'VSphereMachineTemplate'),
  set('Cluster', 'spec.clusterNetwork.pods.cidrBlocks[0]', 'fd00::/48'),
  inConfig('mounts[0]', ['tmpfs', '/var', 'tmpfs']),
];

describe.for(['Cluster', 'DevCluster'])("in Docker, a %s's endpoint can only be the cluster's own load balancer", (kind) => {
  const withEndpoint = (host: string, port = 6443) => set(kind, 'spec.controlPlaneEndpoint', { host, port });

  test.for([
    ['demo-lb', 0],
    ['172.18.0.3', 1],
  ] as const)('%s is accepted with %d warnings, and changes nothing', ([host, count]) => {
    const { cluster, warnings } = goodFor('Docker', withEndpoint(host));
    expect([cluster, warnings.length]).toEqual([goodFor('Docker').cluster, count]);
  });

  test.for([
    ['demo-lb', 443],
    ['other-lb', 6443],
    ['172.32.0.3', 6443],
  ] as const)('%s:%d is refused', ([host, port]) => {
    expect(problemsFor('Docker', withEndpoint(host, port))).toMatchObject([{ reason: 'Forbidden' }]);
  });
});

test("the advice for a variable of Flatcar is the field's own, because clusterctl does not fill it in", () => {
  const name = inConfig('initConfiguration.nodeRegistration.name', '${COREOS_OPENSTACK_HOSTNAME}');
  expect(problemsFor('OpenStack', name)).toMatchObject([{ expected: 'leave it out' }]);
});

describe('refusals are true for each provider', () => {
  test.for(WITHOUT_DOCKER)('no refusal of a manifest for %s speaks of Docker or containers', (provider) => {
    const lines = MISTAKES.map((mistake) =>
      problemsFor(provider, mistake)
        .map(({ message, expected }) => `${message}; ${expected}`)
        .join('\n'),
    );
    expect(MISTAKES.filter((_, index) => lines[index] === '').map(({ path }) => path.at(-1))).toEqual(['diskSetup', 'diskSetup']);
    expect(lines.filter((line) => /[Dd]ocker|\bcontainers?\b|\bDev[A-Z]/.test(line))).toEqual([]);
  });

  test.for(ALL)('in a manifest for %s, each value that a refusal offers is accepted', (provider) => {
    const followed = MISTAKES.flatMap((mistake) =>
      problemsFor(provider, mistake).flatMap(({ path, expected }) => {
        const [, offered] = /(?:^(?:leave it out, (?:or )?)?(?:use|write)|such as) "([^"]+)"/.exec(expected) ?? [];
        if (offered === undefined || path !== formatPath(mistake.path)) return [];
        return [{ path, offered, problems: problemsFor(provider, { ...mistake, value: offered }).map(describeProblem) }];
      }),
    );
    expect(followed.length).toBeGreaterThan(20);
    expect(followed.filter(({ problems }) => problems.length > 0)).toEqual([]);
  });

  test.for([
    ['VSphere', 'provisioner'],
    ['Proxmox', '--infrastructure proxmox'],
    ['Hetzner', '--infrastructure hetzner'],
  ] as const)('a manifest of the provider %s gets one error, with the way', ([provider, way]) => {
    const documents = manifestFor(
      'hosts',
      set('Cluster', 'spec.infrastructureRef.kind', `${provider}Cluster`),
      set('SSHCluster', 'kind', `${provider}Cluster`),
      inConfig('format', 'ignition'),
    );
    expect(problemsIn(parseFields(documents))).toMatchObject([
      {
        path: 'spec.infrastructureRef.kind',
        message: expect.stringContaining(`provider ${provider}`),
        expected: expect.stringContaining(way),
      },
    ]);
  });

  test('/tmp can be mounted on hosts, and not in Docker, where it is a mount already', () => {
    const mount = inConfig('mounts[0]', ['tmpfs', '/tmp', 'tmpfs']);
    expect(ALL.map((provider) => problemsFor(provider, mount).length)).toEqual([1, 0, 0, 0]);
  });

  test.for(WITHOUT_DOCKER)("for %s, kubeadm's controlPlaneEndpoint may repeat the endpoint, and another is to be moved", (provider) => {
    for (const same of ['api.demo.example', 'api.demo.example:6443']) expect(goodFor(provider, endpoint(same))).toEqual(goodFor(provider));
    expect(problemsFor(provider, endpoint('api.demo.example:443'))).toMatchObject([
      { expected: `move it to spec.controlPlaneEndpoint of the ${PROVIDERS[provider][0]}, as host and port` },
    ]);
  });

  test.for([
    ['pods', '10.244.0.0/16', '10.244.0.10'],
    ['services', '10.96.0.0/12', '10.100.0.10'],
  ] as const)('in place of a network of %s that has a machine in it, the error offers one that is accepted', ([field, cidr, host]) => {
    const problemsWith = (network: string) =>
      problemsFor(
        'hosts',
        set('SSHCluster', 'spec.controlPlaneEndpoint.host', host),
        set('Cluster', `spec.clusterNetwork.${field}.cidrBlocks`, [network]),
      );
    const [, offered = ''] = /such as "(.+)"/.exec(problemsWith(cidr)[0]?.expected ?? '') ?? [];
    expect(problemsWith(offered)).toEqual([]);
  });

  test("a host in the Pod network is refused only if the cluster's machines are hosts", () => {
    const pool = document('SSHHostPool', 'home', { spec: { hosts: [{ address: '10.244.1.5' }] } });
    const messages = ALL.map((provider) => problemsIn(parseFields([...manifestFor(provider), pool])).map(({ message }) => message));
    expect(messages).toEqual([[], [], [expect.stringContaining('10.244.1.5, which machines use, is inside the network of Pods')], []]);
  });

  test('the refusal to move a simulated cluster to hosts does not call them Docker', () => {
    const changes = compareDesired(goodFor('simulated').cluster, goodFor('hosts').cluster).filter(({ effect }) => effect === 'immutable');
    expect(changes.map(describeImpossible).join('\n')).toContain('infrastructureRef.kind');
    expect(changes.map(describeImpossible).join('\n')).not.toContain('docker');
  });

  test.for(['shutdownGracePeriod', 'imageMinimumGCAge'])(
    'the error for %s in kubeletConfiguration names a file that is accepted',
    (field) => {
      const [problem] = problemsFor('hosts', inConfig(`kubeletConfiguration.${field}`, '30s'));
      const [path] = /\/etc\/kubernetes\/kubelet\.conf\.d\/\S+\.conf/.exec(problem?.expected ?? '') ?? [];
      expect(problemsFor('hosts', inConfig('files[0]', { path, content: `${field}: 30s` }))).toEqual([]);
    },
  );
});

const KEY = 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8g';
const keysOf = (name: string, key: string): Setting => inConfig('users[0]', { name, sshAuthorizedKeys: [key] });

describe('no rule is wider than its reason', () => {
  test.for([
    ...[
      '',
      '{{ v1.local_hostname }}',
      '{{local_hostname}}',
      '{{ ds.meta_data.name }}',
      '{{ ds.meta_data["local-hostname"].split(".")[0] }}',
    ].map((name) => inConfig('joinConfiguration.nodeRegistration.name', name)),
    inConfig('initConfiguration.localAPIEndpoint.advertiseAddress', '0.0.0.0'),
    inConfig('clusterConfiguration.apiVersion', 'kubeadm.k8s.io/v1beta2'),
    set('Cluster', 'spec.infrastructureRef.apiVersion', 'infrastructure.cluster.x-k8s.io/v1alpha7'),
    set('KubeadmConfigTemplate', 'spec.template', {}),
  ])('in a $kind, $value says what Slipway does anyway, and changes nothing', (setting) => {
    expect(goodFor('OpenStack', setting)).toEqual(goodFor('OpenStack'));
  });

  test('objects without a namespace are in that of the Cluster', () => {
    expect(goodFor('OpenStack', set('Cluster', 'metadata.namespace', 'team-a')).cluster.namespace).toBe('team-a');
  });

  test.for([
    ['/etc/kubernetes/cloud.conf', 0],
    ['/etc/kubernetes/pki/apiserver-oidc-ca.crt', 0],
    ['/etc/kubernetes/pki/etcd/metrics.crt', 0],
    ['/root/.ssh/config', 0],
    ['/etc/kubernetes/super-admin.conf', 1],
    ['/etc/kubernetes/pki/apiserver-etcd-client.key', 1],
    ['/etc/kubernetes/pki/etcd/ca.crt', 1],
    ['/root/.ssh/authorized_keys', 1],
  ] as const)('a file at %s causes %i errors', ([path, count]) => {
    expect(problemsFor('hosts', inConfig('files[0]', { path }))).toHaveLength(count);
  });

  test('a file may be written and then appended to', () => {
    const files = [false, true, true].map((append, index) => ({ path: '/etc/motd', content: `line ${index}`, append, owner: '0:0' }));
    expect(goodFor('hosts', inConfig('files', files)).cluster.controlPlane.bootstrap.files).toHaveLength(3);
  });

  test.for([
    ['root', KEY, KEY],
    ['ann.lee', `${KEY}\n`, KEY],
    ['ann', `restrict,from="192.0.2.0/24" ${KEY}`, `restrict,from="192.0.2.0/24" ${KEY}`],
  ] as const)('the user %s may have the key %j', ([name, written, key]) => {
    expect(goodFor('hosts', keysOf(name, written)).cluster.controlPlane.bootstrap.users).toEqual([{ name, sshAuthorizedKeys: [key] }]);
  });

  test.for([
    ['a password for root', inConfig('users[0]', { name: 'root', passwd: '$6$salt$hash' })],
    ['two keys in one entry', keysOf('ann', `${KEY}\n${KEY}`)],
    ['a line of known_hosts as a key', keysOf('ann', `node-1 ${KEY}`)],
    ['a Node name with more than the host name', inConfig('joinConfiguration.nodeRegistration.name', '{{ local_hostname }}.example.com')],
  ] as const)('%s is still refused', ([, setting]) => {
    expect(problemsFor('hosts', setting)).toHaveLength(1);
  });

  test.for(ALL)('for %s, earlier templates get a warning, whatever they hold', (provider) => {
    const files = ['kept', 'gone'].map((name) => ({ path: `/etc/${name}`, contentFrom: { secret: { name, key: 'a' } } }));
    const earlier = [
      { ...document('OpenStackMachineTemplate', 'before', { spec: {} }), apiVersion: 'infrastructure.cluster.x-k8s.io/v1alpha7' },
      document('KubeadmConfigTemplate', 'before', { spec: { template: { spec: { files, format: 'ignition' } } } }),
      document('Secret', 'kept', { stringData: { a: 'text' } }),
    ];
    expect(parseGoodFields([...earlier, ...manifestFor(provider)])).toEqual({
      cluster: goodFor(provider).cluster,
      warnings: ['OpenStackMachineTemplate', 'KubeadmConfigTemplate', 'Secret'].map((kind) =>
        expect.stringContaining(`: nothing refers to this ${kind}`),
      ),
    });
  });
});
