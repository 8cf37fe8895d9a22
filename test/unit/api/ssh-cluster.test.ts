import { describe, expect, test } from 'vitest';
import { providerOf } from '../../../api/provider-name.ts';
import { changesBetween } from './support/changes.ts';
import { clusterOf, parseGood, problemsOf } from './support/parse-good.ts';
import { bare, set, writeManifest, type Setting } from './support/small-manifest.ts';
import { toV1Beta2 } from './support/to-v1beta2.ts';

const cluster = (value: unknown) => set('SSHCluster', 'spec', value);
const machines = (value: unknown) => set('SSHMachineTemplate', 'spec.template.spec', value);
const replicas = (value: number) => set('KubeadmControlPlane', 'spec.replicas', value);
const port = (value: number) => set('Cluster', 'spec.clusterNetwork.apiServerPort', value);

const controlPlaneEndpoint = { host: '192.0.2.10' };
const shared = { controlPlaneEndpoint, loadBalancer: { hosts: ['node-1', 'node-2'], virtualRouterID: 51 } };

/** An SSHCluster without a controlPlaneEndpoint. */
const alone = cluster({});

const read = (...settings: readonly Setting[]) => clusterOf(bare('SSHCluster'), ...settings);

describe('SSHCluster', () => {
  test('an SSHCluster without settings may use any hosts', () => {
    const { controlPlane, machineDeployments, endpoint } = read(alone);
    expect([controlPlane, ...machineDeployments].map(({ infrastructure }) => infrastructure)).toEqual([
      { ssh: {}, extraMounts: [] },
      { ssh: {}, extraMounts: [] },
    ]);
    expect(providerOf(controlPlane.infrastructure)).toBe('ssh');
    expect(endpoint).toBeUndefined();
  });

  test.for<readonly [string, Setting]>([
    ['a controlPlaneEndpoint with an empty host and port 0', cluster({ controlPlaneEndpoint: { host: '', port: 0 } })],
    ['an empty hostSelector', machines({ hostSelector: { matchLabels: {}, matchExpressions: [] } })],
  ])('in an SSHCluster, %s has the same effect as omitting the field', ([, setting]) => {
    expect(read(alone, setting)).toEqual(read(alone));
  });

  test('a single control plane needs no endpoint, because it can get one later', () => {
    expect(parseGood(writeManifest(alone)).warnings).toEqual([]);
  });

  test.for([
    [{ host: 'api.example.com' }, {}, 'must be an IPv4 address'],
    [{ host: '192.0.2.10', port: 8443 }, {}, 'the API servers listen on port 6443'],
    [{ host: '192.0.2.10' }, { hosts: ['node-1'] }, 'onControlPlanes'],
    [undefined, {}, 'is missing'],
  ] as const)('control planes cannot hold the endpoint %j with %j', ([endpoint, more, words]) => {
    const spec = { controlPlaneEndpoint: endpoint, loadBalancer: { onControlPlanes: true, ...more } };
    expect(() => read(cluster(spec))).toThrow(words);
  });

  test.for<readonly [string, readonly Setting[], unknown]>([
    ["the port of the Cluster's API servers", [cluster({ controlPlaneEndpoint }), port(7443)], { host: '192.0.2.10', port: 7443 }],
    ['the default port 6443', [cluster({ controlPlaneEndpoint: { host: 'API.example.com' } })], { host: 'api.example.com', port: 6443 }],
    [
      'a port of its own',
      [cluster({ controlPlaneEndpoint: { ...controlPlaneEndpoint, port: 443 } }), port(7443)],
      { host: '192.0.2.10', port: 443 },
    ],
  ])("an SSHCluster's endpoint is read with %s", ([, settings, endpoint]) => {
    expect(read(...settings).endpoint).toEqual(endpoint);
  });

  test.for([
    ['192.0.2.10', undefined, 10],
    ['192.0.2.0', undefined, 255],
    ['192.0.2.10', 51, 51],
  ] as const)('a load balancer at %s with virtualRouterID %s uses the VRRP router ID %i', ([host, virtualRouterID, expected]) => {
    const { endpoint } = read(
      cluster({ controlPlaneEndpoint: { host }, loadBalancer: { hosts: ['b', 'a'], virtualRouterID } }),
      replicas(3),
    );
    expect(endpoint?.loadBalancer).toEqual({ hosts: ['b', 'a'], virtualRouterID: expected });
  });

  test('an SSHCluster that was exported from an API server may have an endpoint', () => {
    const saved = set('SSHCluster', 'metadata.uid', '5d0c6d0e');
    expect(read(cluster(shared), saved).endpoint).toEqual(read(cluster(shared)).endpoint);
  });
});

test.for<readonly [string, readonly Setting[], RegExp]>([
  [
    'three control planes without an endpoint',
    [alone, replicas(3)],
    /SSHCluster\/demo-infra: spec\.controlPlaneEndpoint: Required value: is missing: with 3 control planes the endpoint would be one machine's address, and fail with that machine/,
  ],
  [
    'a load balancer without an address',
    [cluster({ loadBalancer: shared.loadBalancer }), replicas(3)],
    /controlPlaneEndpoint\.host: Required value: is missing: the hosts of a loadBalancer share an address/,
  ],
  [
    'a load balancer with a DNS name as its address',
    [cluster({ ...shared, controlPlaneEndpoint: { host: 'api.example.com' } })],
    /controlPlaneEndpoint\.host: .*must be an IPv4 address: it moves/,
  ],
  [
    'a host twice',
    [cluster({ ...shared, loadBalancer: { hosts: ['a', 'b', 'a'] } })],
    /loadBalancer\.hosts\[2\]: Duplicate value: "a": is already in the list/,
  ],
  [
    'a load balancer without hosts',
    [cluster({ ...shared, loadBalancer: { hosts: [], virtualRouterID: 1 } })],
    /loadBalancer\.hosts: Required value: must not be empty/,
  ],
  [
    'a VRRP router ID out of range',
    [cluster({ ...shared, loadBalancer: { hosts: ['a'], virtualRouterID: 256 } })],
    /virtualRouterID: .*must be at most 255/,
  ],
  ['an endpoint without a host', [cluster({ controlPlaneEndpoint: { port: 6443 } })], /controlPlaneEndpoint\.host: Required value/],
  [
    'an endpoint inside the Pod network',
    [cluster({ controlPlaneEndpoint: { host: '10.244.1.10' } })],
    /Cluster\/demo: spec\.clusterNetwork\.pods\.cidrBlocks\[0\]: .*10\.244\.1\.10, which machines use, is inside the network of Pods 10\.244\.0\.0\/16.*; use a network that no machine is in/,
  ],
  ['an IPv6 endpoint', [cluster({ controlPlaneEndpoint: { host: 'fd00::1' } })], /is neither an IPv4 address nor a DNS name/],
  [
    'a mount, which only containers support',
    [machines({ extraMounts: [{ hostPath: '/a', containerPath: '/a' }] })],
    /extraMounts: Unknown field/,
  ],
])('an SSH cluster with this mistake is refused in both API versions: %s', ([, settings, expected]) => {
  const text = writeManifest(bare('SSHCluster'), ...settings);
  for (const one of [text, toV1Beta2(text)]) expect(problemsOf(one)).toEqual([expect.stringMatching(expected)]);
});

const mix = (from: string, to: string): readonly string[] =>
  problemsOf(writeManifest(bare(`${from}Cluster`)).replaceAll(`${from}MachineTemplate`, `${to}MachineTemplate`));

describe('a manifest that mixes Docker and SSH kinds is refused', () => {
  test.for([
    ['SSH', 'Docker', 'Docker containers, but SSHCluster demo-infra is for machines that are hosts over SSH'],
    ['Docker', 'SSH', 'hosts over SSH, but DockerCluster demo-infra is for machines that are Docker containers'],
  ] as const)('a manifest is refused if it has %s objects with a cluster of %s machines', ([from, to, said]) => {
    expect(mix(from, to)).toEqual([
      expect.stringContaining(`its machines are ${said}; use an SSHCluster together with SSHMachineTemplates`),
    ]);
  });
});

const effects = (before: readonly Setting[], after: readonly Setting[]) =>
  changesBetween(read(...before), read(...after)).map(({ field, effect }) => [field, effect]);

describe('the effect of a change to a cluster of SSH hosts', () => {
  test.for<readonly [string, readonly Setting[], readonly Setting[], readonly (readonly [string, string])[]]>([
    [
      'the endpoint changes in place',
      [cluster({ controlPlaneEndpoint })],
      [cluster({ controlPlaneEndpoint: { host: '192.0.2.11' } })],
      [['SSHCluster(Cluster/demo).spec.controlPlaneEndpoint.host', 'nodes']],
    ],
    [
      "the load balancer's hosts change in place",
      [cluster(shared)],
      [cluster({ ...shared, loadBalancer: { ...shared.loadBalancer, hosts: ['node-1'] } })],
      [['SSHCluster(Cluster/demo).spec.loadBalancer.hosts', 'nodes']],
    ],
    [
      'another host selector causes a rollout',
      [],
      [machines({ hostSelector: { matchLabels: { disk: 'ssd' } } })],
      [
        ['SSHMachineTemplate(KubeadmControlPlane/demo-cp).spec.template.spec.hostSelector', 'rollout'],
        ['SSHMachineTemplate(MachineDeployment/demo-md).spec.template.spec.hostSelector', 'rollout'],
      ],
    ],
  ])('in an existing cluster on SSH hosts, %s', ([, before, after, expected]) => {
    expect(effects(before, after)).toEqual(expected);
  });

  test('a cluster cannot move from containers to hosts', () => {
    const changes = changesBetween(clusterOf(), read(alone));
    expect(changes.filter(({ effect }) => effect === 'immutable')).toEqual([
      { field: 'Cluster/demo.spec.infrastructureRef.kind', from: 'DevCluster', to: 'SSHCluster', effect: 'immutable' },
    ]);
  });
});
