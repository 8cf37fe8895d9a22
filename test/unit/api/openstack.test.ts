import { describe, expect, test } from 'vitest';
import { parseAllDocuments, stringify } from 'yaml';
import { compareDesired } from '../../../api/compare/compare-desired.ts';
import { openStackParametersSchema } from '../../../api/openstack-parameters.ts';
import { readCloud } from '../../../api/read/clouds-yaml.ts';
import { describeProblem } from '../../../api/read/manifest-problem.ts';
import { parseManifest } from '../../../api/read/parse-manifest.ts';
import { adviceOf, problemsIn, problemsOf } from './support/parse-good.ts';
import { readExample } from './support/edit-manifest.ts';

const example = readExample('openstack.yaml').replaceAll(/\$\{\w+\}/g, 'FILL-IN');
const identityRef = { name: 'openstack-credentials', cloudName: 'openstack' };
const withAuth = (lines: string): string => `clouds:\n  openstack:\n    auth:\n      username: ann\n${lines}\n`;

type Changes = {
  readonly version?: string;
  readonly cluster?: object;
  readonly machine?: object;
  readonly secret?: object;
  readonly kubelet?: object;
  readonly pool?: object;
};

/** Returns examples/openstack.yaml with the given changes. */
function manifest({ version = 'v1beta2', cluster, machine, secret, kubelet, pool }: Changes): string {
  const documents = [...parseAllDocuments(example)].map((document) => {
    const kind = String(document.get('kind'));
    if (kind.startsWith('OpenStack')) document.set('apiVersion', `infrastructure.cluster.x-k8s.io/${version}`);
    if (kind === 'OpenStackCluster') document.set('spec', { identityRef, ...cluster });
    if (kind === 'OpenStackMachineTemplate' && machine) document.setIn(['spec', 'template', 'spec'], machine);
    if (kind === 'Secret' && secret) document.set('stringData', secret);
    if (kind === 'KubeadmConfigTemplate' && kubelet) {
      document.setIn(['spec', 'template', 'spec'], { joinConfiguration: { nodeRegistration: kubelet } });
    }
    return stringify(document.toJS());
  });
  const own = { apiVersion: 'slipway.dev/v1alpha1', kind: 'SSHHostPool', metadata: { name: 'openstack-openstack' }, spec: pool };
  return [...documents, ...(pool ? [stringify(own)] : [])].join('---\n');
}

function read(text: string) {
  const result = parseManifest(text);
  if (!result.ok) throw new Error(result.problems.map(describeProblem).join('\n'));
  const [pool] = result.pools ?? [];
  const machine = result.cluster.controlPlane.infrastructure.ssh?.parameters;
  // The OpenStack provisioner must accept the parameters that Slipway derives from any valid manifest.
  openStackParametersSchema.parse({ ...pool?.provisioner.parameters, ...machine });
  return { ...result, pool, machine, warned: result.warnings.map(({ path }) => path) };
}

test('the OpenStack example becomes an SSH cluster with its own host pool, and only the pool has the cloud credential', () => {
  const { cluster, pool } = read(example);
  expect(cluster.machineDeployments[0]?.infrastructure.ssh).toEqual({
    pool: pool?.name,
    parameters: { flavor: 'm1.large', image: 'debian-12' },
  });
  expect(cluster.endpoint).toEqual({ port: 6443, ordered: { pool: 'openstack-openstack', replicas: 2 } });
  expect(cluster.failureDomains).toEqual(['zone-a', 'zone-b', 'zone-c'].map((name) => ({ name, controlPlane: true })));
  expect(pool?.provisioner).toMatchObject({
    command: 'slipway-openstack',
    idleTimeoutMs: 0,
    env: [
      { name: 'OS_CLOUDS_YAML', value: expect.stringContaining('FILL-IN'), isSecret: true },
      { name: 'OS_CLOUD', value: 'openstack' },
    ],
    parameters: { cidr: '10.6.0.0/24', loadBalancer: { flavor: 'm1.medium', image: 'debian-12' } },
  });
  expect(JSON.stringify(cluster)).not.toContain('FILL-IN');
});

test('OpenStack manifests in v1beta1 and v1beta2 give the same provisioner parameters', () => {
  const rule = { name: 'metrics', direction: 'ingress', protocol: 'tcp', portRangeMin: 9100, remoteIPPrefix: '10.9.0.0/16' };
  const cluster = {
    network: { filter: { tags: ['k8s'] } },
    subnets: [{ id: 'a1' }],
    externalNetwork: { filter: { name: 'public' } },
    tags: ['a'],
  };
  const machine = {
    image: { id: 'b2' },
    sshKeyName: 'mine',
    serverGroup: { filter: { name: 'spread' } },
    securityGroups: [{ id: 'c3' }],
    serverMetadata: [{ key: 'owner', value: 'ops' }],
    rootVolume: { sizeGiB: 50, type: 'ssd' },
    ports: [{ allowedAddressPairs: [{ ipAddress: '10.6.0.9' }] }, { network: { id: 'd4' }, securityGroups: [{ id: 'e5' }] }],
    additionalBlockDevices: [
      { name: 'etcd', sizeGiB: 10, storage: { type: 'Volume', volume: { type: 'ssd', availabilityZone: { from: 'Machine' } } } },
      { name: 'scratch', sizeGiB: 1, storage: { type: 'Local' } },
    ],
    schedulerHintAdditionalProperties: [{ name: 'near', value: { type: 'Bool', bool: true } }],
  };
  const older = read(
    manifest({
      version: 'v1beta1',
      cluster: {
        ...cluster,
        apiServerFixedIP: '10.6.0.9',
        apiServerPort: 443,
        disableAPIServerFloatingIP: true,
        managedSecurityGroups: { allNodesSecurityGroupRules: [rule] },
      },
      machine: { ...machine, flavor: 'small' },
    }),
  );
  const newer = read(
    manifest({
      cluster: {
        ...cluster,
        apiServer: { fixedIP: '10.6.0.9', port: 443, enableFloatingIP: false },
        managedSecurityGroups: { clusterNodesSecurityGroupRules: [rule] },
      },
      machine: { ...machine, flavor: { filter: { name: 'small' } } },
    }),
  );
  expect(older).toEqual(newer);
  expect(newer.cluster.endpoint).toMatchObject({ port: 443, ordered: { replicas: 1 } });
  expect({ ...newer.pool?.provisioner.parameters, ...newer.machine }).toEqual({
    network: { tags: ['k8s'] },
    subnet: 'a1',
    externalNetwork: 'public',
    floatingIPs: false,
    endpointFixedIP: '10.6.0.9',
    securityGroupRules: [
      { description: 'metrics', direction: 'ingress', protocol: 'tcp', portRangeMin: 9100, remoteIPPrefix: '10.9.0.0/16' },
    ],
    tags: ['a'],
    loadBalancer: { flavor: 'small', image: 'b2', rootVolume: machine.rootVolume },
    extraPorts: [{ network: 'd4', securityGroups: ['c3', 'e5'] }],
    extraDisks: [
      { name: 'etcd', sizeGiB: 10, type: 'ssd', inMachineZone: true },
      { name: 'scratch', sizeGiB: 1, local: true },
    ],
    flavor: 'small',
    image: 'b2',
    rootVolume: machine.rootVolume,
    keyName: 'mine',
    serverGroup: 'spread',
    securityGroups: ['c3'],
    metadata: { owner: 'ops' },
    port: { allowedAddresses: ['10.6.0.9'] },
    schedulerHints: { near: 'true' },
  });
});

test("an SSHHostPool can set the limits of an OpenStack cluster's pool, and a default flavor and image for its Machines", () => {
  const provisioner = {
    command: 'slipway-openstack',
    maxMachines: 9,
    parameters: { flavor: 'small', image: 'ubuntu', cidr: '10.1.0.0/24' },
  };
  const { pools, machine } = read(
    manifest({
      cluster: { managedSubnets: [{ cidr: '10.2.0.0/24' }] },
      machine: { flavor: { id: '42' } },
      pool: { user: 'ops', provisioner },
    }),
  );
  expect(pools).toMatchObject([{ user: 'ops', provisioner: { maxMachines: 9, parameters: { image: 'ubuntu', cidr: '10.2.0.0/24' } } }]);
  expect(machine).toEqual({ flavor: '42' });
});

test("the Cluster's controlPlaneEndpoint means the same as the OpenStackCluster's, and must not contradict it", () => {
  const controlPlaneEndpoint = { host: 'api.example.com', port: 8443 };
  const withEndpoint = (cluster: object) =>
    manifest({ cluster }).replace('  controlPlaneRef:', `  controlPlaneEndpoint: ${JSON.stringify(controlPlaneEndpoint)}\n$&`);
  expect(read(withEndpoint({})).cluster.endpoint).toEqual(controlPlaneEndpoint);
  expect(problemsIn(withEndpoint({ apiServer: { port: 443 } }))).toMatchObject([{ path: 'spec.controlPlaneEndpoint.port' }]);
});

test('an OpenStack cluster with its own controlPlaneEndpoint gets a load balancer only if the manifest asks for one', () => {
  const controlPlaneEndpoint = { host: 'API.example.com', port: 8443 };
  expect(read(manifest({ cluster: { controlPlaneEndpoint } })).cluster.endpoint).toEqual({ host: 'api.example.com', port: 8443 });
  const withAddress = read(manifest({ cluster: { controlPlaneEndpoint, apiServer: { floatingIP: '192.0.2.7' } } }));
  expect(withAddress.cluster.endpoint).toMatchObject({ host: 'api.example.com', ordered: { replicas: 1 } });
});

test('each OpenStack field that Slipway ignores causes a warning, and does not change the cluster', () => {
  const machine = { flavor: { id: '1' }, image: { id: '2' } };
  const plain = read(manifest({ machine }));
  const full = read(
    manifest({
      cluster: {
        bastion: { enabled: true, instance: { flavor: 'tiny' } },
        apiServer: { managedLoadBalancer: { provider: 'ovn' } },
        managedNetwork: { enablePortSecurity: false },
        managedSecurityGroups: { clusterNodesSecurityGroupRules: [{ name: 'BGP', direction: 'ingress', remoteManagedGroups: ['worker'] }] },
      },
      machine: { ...machine, floatingIPPoolRef: { name: 'ips' } },
      kubelet: {
        name: '{{ local_hostname }}',
        kubeletExtraArgs: [
          { name: 'cloud-provider', value: 'external' },
          { name: 'provider-id', value: "openstack:///'{{ instance_id }}'" },
        ],
      },
    }),
  );
  expect([full.cluster, full.pool]).toEqual([plain.cluster, plain.pool]);
  expect(plain.warned).toEqual([]);
  expect([...new Set(full.warned)]).toEqual([
    'spec.bastion',
    'spec.apiServer.managedLoadBalancer.provider',
    'spec.managedNetwork.enablePortSecurity',
    'spec.managedSecurityGroups.clusterNodesSecurityGroupRules[0].remoteManagedGroups',
    'spec.template.spec.floatingIPPoolRef',
    'spec.template.spec.joinConfiguration.nodeRegistration.kubeletExtraArgs[0]',
    'spec.template.spec.joinConfiguration.nodeRegistration.kubeletExtraArgs[1]',
  ]);
});

test('a bastion changes only the pool, so it replaces no Machine', () => {
  const bastion = { spec: { flavor: { id: 'tiny' } }, availabilityZone: 'north', floatingIP: '192.0.2.7' };
  const [plain, on, off] = [{}, { bastion }, { bastion: { ...bastion, enabled: false } }].map((cluster) => read(manifest({ cluster })));
  const parameters = { flavor: 'tiny', image: 'debian-12', zone: 'north', bastionFloatingIP: '192.0.2.7' };
  expect(on?.pool?.provisioner).toEqual({ ...plain?.pool?.provisioner, bastion: parameters });
  expect([on?.cluster, on?.warned, off?.pool]).toEqual([plain?.cluster, [], plain?.pool]);
});

test.for([
  ['slipway-openstack', true],
  ['/opt/our-openstack', false],
] as const)('only the built-in provisioner is asked for a bastion, and another causes a warning: %s', ([command, isAsked]) => {
  const { pool, warned } = read(manifest({ cluster: { bastion: { enabled: true } }, pool: { provisioner: { command, maxMachines: 9 } } }));
  expect([pool?.provisioner.bastion !== undefined, warned]).toEqual([isAsked, isAsked ? [] : ['spec.bastion']]);
});

describe('an OpenStack manifest is refused', () => {
  const machine = { flavor: { id: '1' }, image: { id: '2' } };
  test.for<readonly [string, Changes, RegExp]>([
    ['without an image', { machine: { flavor: { id: '1' } } }, /image: is missing; .*"openstack-openstack"/],
    ['with a fixed address of a machine', { machine: { ...machine, ports: [{ fixedIPs: [{ ipAddress: '10.6.0.9' }] }] } }, /same address/],
    ['with a trunk on a second port', { machine: { ...machine, ports: [{}, { trunk: true }] } }, /ports\[1\]\.trunk/],
    ['with a flavor that looks like a command-line flag', { machine: { ...machine, flavor: { id: '--help' } } }, /does not begin with "-"/],
    [
      'with a template of another cloud',
      { machine: { ...machine, identityRef: { ...identityRef, cloudName: 'b' } } },
      /identityRef: differs/,
    ],
    ['without its Secret', { cluster: { identityRef: { ...identityRef, name: 'other' } } }, /identityRef.name: there is no Secret/],
    ['without clouds.yaml', { secret: { other: 'x' } }, /clouds.yaml.*: is missing/],
    [
      'with a cloud that clouds.yaml lacks',
      { cluster: { identityRef: { ...identityRef, cloudName: 'b' } } },
      /has no cloud "b"; .*"openstack"/,
    ],
    ["with a subnet inside the Pods' network", { cluster: { managedSubnets: [{ cidr: '10.244.7.0/24' }] } }, /inside the network of Pods/],
    [
      "with an SSHHostPool that is named like the cluster's pool but has no provisioner",
      { pool: { hosts: [] } },
      /provisioner: is missing/,
    ],
  ])('an OpenStack manifest is refused %s', ([, changes, advice]) => {
    expect(adviceOf(manifest(changes)).join('\n')).toMatch(advice);
  });

  test.for<readonly [string, RegExp]>([
    [withAuth('      password: @hunter2'), /in its line 5, a value begins with a character that YAML reserves/],
    [withAuth('      password: *hunter2'), /in its line 5, an alias refers to an anchor that is not defined/],
    [withAuth('      password: "hunter2'), /in its line \d, a character is missing/],
    [withAuth('\tpassword: hunter2'), /in its line 5, a tab is used/],
    [withAuth('\u00A0     password: hunter2'), /in its line 5, .*no-break space/],
    [withAuth('      password:\u00A0hunter2'), /in its line 5, .*no-break space/],
    ['export OS_PASSWORD=hunter2', /is not a clouds.yaml/],
  ])('the error for the clouds.yaml %j names the slip, and does not quote the file', ([text, message]) => {
    const problems = problemsOf(manifest({ secret: { 'clouds.yaml': text } }));
    expect(problems).toEqual([expect.stringMatching(message)]);
    expect(problems.join('')).not.toContain('hunter2');
  });

  test('of a repeated key in clouds.yaml the last counts, with a warning', () => {
    const text = withAuth('      password: old\n      password: new');
    expect(readCloud(text, 'openstack').cloud?.auth['password']).toBe('new');
    expect(read(manifest({ secret: { 'clouds.yaml': text } })).warnings.map(describeProblem)).toContainEqual(
      expect.stringMatching(/in its line 6, .* is repeated/),
    );
  });

  test.for(['007', '12e34', '1.50'])('the password %s of a clouds.yaml stays as it is written', (password) => {
    expect(readCloud(withAuth(`      password: ${password}`), 'openstack').cloud?.auth['password']).toBe(password);
  });

  test('an OpenStack manifest with templates of another infrastructure is refused', () => {
    const mixed = example.replaceAll('OpenStackMachineTemplate', 'SSHMachineTemplate').replaceAll(/^ +(flavor|image):.*\n/gm, '');
    expect(adviceOf(mixed).join('\n')).toContain('use an OpenStackCluster together with OpenStackMachineTemplates');
  });
});

describe('advice for OpenStack leads to an accepted manifest', () => {
  const server = { flavor: 'small', image: { filter: { name: 'debian-12' } } };

  test('a manifest of v1alpha7 gets one error, which says where its fields have moved', () => {
    const old = manifest({ version: 'v1alpha7', cluster: { nodeCidr: '10.7.0.0/24' }, machine: { imageUUID: 'a' } });
    expect(adviceOf(old)).toEqual([
      expect.stringMatching(/^apiVersion: .*from v1beta1 on; use ".*v1beta1".*; nodeCidr is now managedSubnets.*; imageUUID is now image/),
    ]);
  });

  test.for([
    ['v1beta1', 'cluster', { cloudName: 'openstack' }, 'identityRef.cloudName', {}],
    ['v1beta1', 'cluster', { identityRef: { ...identityRef, kind: 'Secret' } }, 'leave it out', {}],
    ['v1beta1', 'cluster', { nodeCidr: '10.7.0.0/24' }, 'managedSubnets: [{cidr', { managedSubnets: [{ cidr: '10.7.0.0/24' }] }],
    ['v1beta1', 'cluster', { externalNetworkId: 'a' }, 'externalNetwork: {id', { externalNetwork: { id: 'a' } }],
    ['v1beta1', 'cluster', { managedSecurityGroups: true }, 'managedSecurityGroups: {}', { managedSecurityGroups: {} }],
    ['v1beta1', 'cluster', { network: { name: 'a' } }, 'filter.name', { network: { filter: { name: 'a' } } }],
    ['v1beta1', 'machine', { image: 'a' }, 'image: {filter: {name', { image: { filter: { name: 'a' } } }],
    ['v1beta1', 'machine', { securityGroups: [{ name: 'a' }] }, 'filter.name', { securityGroups: [{ filter: { name: 'a' } }] }],
    ['v1beta1', 'machine', { rootVolume: { diskSize: 20 } }, 'rootVolume.sizeGiB', { rootVolume: { sizeGiB: 20 } }],
    ['v1beta2', 'cluster', { apiServerPort: 443 }, 'apiServer.port', { apiServer: { port: 443 } }],
    ['v1beta2', 'machine', { flavor: 'a' }, 'flavor: {filter: {name', { flavor: { filter: { name: 'a' } } }],
    ['v1beta2', 'cluster', { managedSubnets: [{ cidr: 'a' }] }, '"10.6.0.0/24"', { managedSubnets: [{ cidr: '10.6.0.0/24' }] }],
  ] as const)('in %s, the error for the %s fields %j names %s', ([version, place, written, advice, advised]) => {
    const usual = version === 'v1beta1' ? server : { ...server, flavor: { id: 'small' } };
    const write = (fields: object) =>
      manifest({ version, machine: usual, [place]: place === 'machine' ? { ...usual, ...fields } : fields });
    expect(problemsIn(write(written)).map(({ expected }) => expected)).toContainEqual(expect.stringContaining(advice));
    expect(problemsOf(write(advised))).toEqual([]);
  });

  test('allowedCIDRs may have all addresses, or a single one', () => {
    const cluster = { apiServer: { managedLoadBalancer: { allowedCIDRs: ['0.0.0.0/0', '192.0.2.7'] } } };
    expect(read(manifest({ cluster })).pool?.provisioner.parameters['allowedCIDRs']).toEqual(['0.0.0.0/0', '192.0.2.7/32']);
  });

  test('port security that is turned off gets a warning in v1beta2, as in v1beta1', () => {
    const [off, on] = [false, true].map(
      (enablePortSecurity) => read(manifest({ machine: { ...server, flavor: { id: 'small' }, ports: [{ enablePortSecurity }] } })).warned,
    );
    expect(off).toContain('spec.template.spec.ports[0].enablePortSecurity');
    expect(on).toEqual([]);
  });

  test.for([
    [{ apiServer: { managedLoadBalancer: { enabled: true } } }, 'apiServer.managedLoadBalancer.enabled'],
    [{ apiServer: { port: 443 } }, 'controlPlaneEndpoint.port'],
  ] as const)('the impossible change %j is named as a field of the OpenStackCluster', ([cluster, field]) => {
    expect(compareDesired(read(manifest({})).cluster, read(manifest({ cluster })).cluster)).toMatchObject([
      { field: `OpenStackCluster(Cluster/openstack).spec.${field}`, effect: 'immutable' },
    ]);
  });
});

test("the endpoint's fixed address on the control plane's port is left to the endpoint's server", () => {
  const machine = { flavor: { id: 'small' }, image: { id: 'b2' }, ports: [{ fixedIPs: [{ ipAddress: '10.6.0.9' }] }] };
  const withWorkers = manifest({ cluster: { apiServer: { fixedIP: '10.6.0.9' } }, machine });
  expect(() => read(withWorkers)).toThrow(/^[^\n]*openstack-md-0.*same address[^\n]*$/);
  const { cluster, warned } = read(withWorkers.replace(/(ipAddress[^]*)ipAddress: .*/, '$1ipAddress: ""'));
  expect(cluster.endpoint?.ordered).toBeDefined();
  expect(warned).toEqual(['spec.template.spec.ports[0].fixedIPs[0].ipAddress']);
});

test.for<readonly [object, unknown, readonly string[]]>([
  [{ import: { id: 'b2' } }, 'b2', []],
  [{ import: { filter: { name: 'debian', tags: ['new'] } } }, { name: 'debian', tags: ['new'] }, []],
  [{ resource: { name: 'debian' } }, 'debian', ['spec.resource']],
  [{ resource: { protected: true } }, 'node', ['spec.resource']],
])('an imageRef stands for its Image with %j', ([spec, image, warned]) => {
  const text = manifest({ machine: { flavor: { id: 'small' }, image: { imageRef: { name: 'node' } } } });
  const document = { apiVersion: 'openstack.k-orc.cloud/v1alpha1', kind: 'Image', metadata: { name: 'node' }, spec };
  expect(() => read(text)).toThrow('only with its Image');
  expect(read(`${text}\n---\n${JSON.stringify(document)}`)).toMatchObject({ machine: { image }, warned });
});
