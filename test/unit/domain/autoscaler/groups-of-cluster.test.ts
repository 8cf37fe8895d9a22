import { describe, expect, test } from 'vitest';
import { templateOf } from '../../../../domain/autoscaler/place/node-template.ts';
import { DEFAULT_SETTINGS } from '../../../../domain/autoscaler/settings.ts';
import { groupsOfCluster } from '../../../../domain/autoscaler/read/groups-of-cluster.ts';
import { whyNotScaled } from '../../../../domain/commands/autoscale.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import type { Operation } from '../../../../domain/state/operation.ts';
import { storedFacts as facts } from '../hosts/example-facts.ts';
import { poolOwner, wholeCluster } from '../rollout/support/rolling.ts';
import { now } from '../support/clusters.ts';

const size = 'cluster.x-k8s.io/cluster-api-autoscaler-node-group-';
type Deployment = ClusterState['desired']['machineDeployments'][number];

function cluster(
  change: Partial<Deployment> = {},
  annotations: Readonly<Record<string, string>> = { [`${size}min-size`]: '1', [`${size}max-size`]: '5' },
): ClusterState {
  const state = wholeCluster(1, 2);
  const machineDeployments = state.desired.machineDeployments.map((deployment) => ({
    ...deployment,
    metadata: { labels: {}, annotations },
    ...change,
  }));
  return { ...state, desired: { ...state.desired, machineDeployments } };
}

const groupOf = (state: ClusterState) => groupsOfCluster(state).nodeGroups[0];

describe("the autoscaler's node groups of a cluster", () => {
  test('a MachineDeployment without size annotations is no node group, and unreadable sizes cause a warning', () => {
    expect(groupsOfCluster(cluster({}, {}))).toEqual({ nodeGroups: [], warnings: [] });
    expect(groupsOfCluster(cluster({}, { [`${size}max-size`]: 'many' })).warnings).toEqual([
      expect.stringMatching(/^MachineDeployment\/demo-md-0: .*max-size.*"many"/),
    ]);
  });

  test('a node group takes its minimum and maximum size from the annotations and its target size from the current replicas', () => {
    expect(groupOf(cluster())).toMatchObject({ name: 'demo-md-0', minSize: 1, maxSize: 5, target: 2, unregistered: [] });
  });

  test("the predicted Node of an empty node group has its extended resources and the kubelet's reservations", () => {
    const capacity = 'capacity.cluster-autoscaler.kubernetes.io/';
    const machineMetadata = { labels: {}, annotations: { 'slipway.dev/extended-resources': 'example.com/fpga=2' } };
    const state = cluster(
      { replicas: 0, machineMetadata, safeguards: { nodeLimits: true }, infrastructure: { extraMounts: [], ssh: {} } },
      { [`${size}max-size`]: '5', [`${capacity}cpu`]: '2', [`${capacity}memory`]: '4Gi' },
    );
    const templates = groupsOfCluster(state).nodeGroups.map((group) =>
      templateOf(group, { daemonSets: [], settings: DEFAULT_SETTINGS }, { example: undefined, remembered: undefined }),
    );
    expect(templates).toMatchObject([{ allocatable: { 'example.com/fpga': 2, cpu: 1930, memory: (3072 - 100) * 2 ** 20 } }]);
  });

  test('a node group on SSH hosts can grow by the number of suitable free hosts, minus the Machines that it has already requested', () => {
    const hosts = ['lab', 'lab', 'lab', 'other'].map((pool, index) => ({
      host: { name: `h-${index}`, pool, address: `h-${index}`, port: 22, user: 'root', hostKey: '', labels: {}, facts },
    }));
    const room = (change: Partial<Deployment>) =>
      groupsOfCluster(cluster({ infrastructure: { extraMounts: [], ssh: { pool: 'lab' } }, ...change }), { hosts }).nodeGroups[0]
        ?.spareHosts;
    expect([room({}), room({ replicas: 4 }), room({ replicas: 9 }), room({ failureDomain: 'north' })]).toEqual([3, 1, 0, 0]);
    expect(groupOf(cluster())).not.toHaveProperty('spareHosts');
  });

  test.each([
    [['aarch64', 'aarch64'], 'arm64'],
    [['aarch64', 'x86_64'], undefined],
    [[], 'amd64'],
  ])('the predicted Node of a node group whose hosts are %j has the architecture %s', (architectures, expected) => {
    const hosts = architectures.map((architecture, index) => ({
      host: {
        name: `h-${index}`,
        pool: 'lab',
        address: '',
        port: 22,
        user: 'root',
        hostKey: '',
        labels: {},
        facts: { ...facts, architecture },
      },
    }));
    const state = cluster({ infrastructure: { extraMounts: [], ssh: { pool: 'lab' } } });
    expect(groupsOfCluster(state, { hosts, architecture: 'amd64' }).nodeGroups[0]?.manifest.labels['kubernetes.io/arch']).toBe(expected);
  });

  test('a node group with a provisioner takes size, zone and labels from its parameters, and can grow to maxMachines', () => {
    const parameters = { cpu: 2, memory: '4Gi', zone: 'north', labels: { disk: 'ssd' } };
    const pool = { name: 'cloud', parameters, minMachines: 0, maxMachines: 4, idleTimeoutMs: 0, savedAt: 0, orders: [], uses: [] };
    const state = cluster({ replicas: 3, infrastructure: { extraMounts: [], ssh: { pool: 'cloud', parameters: { cpu: 8 } } } });
    expect(groupsOfCluster(state, { pools: [pool] }).nodeGroups[0]).toMatchObject({
      capacity: { cpu: 8000, memory: 4 * 2 ** 30 },
      manifest: { labels: { disk: 'ssd', 'topology.kubernetes.io/zone': 'north' } },
      spareHosts: 3,
      pool: { name: 'cloud', maxMachines: 4 },
    });
  });

  test.each<readonly [flags: Readonly<Record<string, string>>, reserved: object]>([
    [{}, { memory: 100 * 2 ** 20 }],
    [
      {
        'kube-reserved': 'cpu=100m,memory=1Gi',
        'system-reserved': 'cpu=0.1',
        'eviction-hard': 'nodefs.available<10%,memory.available<200Mi',
      },
      { cpu: 200, memory: 2 ** 30 + 200 * 2 ** 20 },
    ],
  ])("the autoscaler subtracts what the kubelet arguments %j reserve from a Node's capacity", (kubeletExtraArgs, reserved) => {
    const nodeRegistration = { kubeletExtraArgs, ignorePreflightErrors: [] };
    expect(groupOf(cluster({ nodeRegistration }))?.reserved).toEqual(reserved);
  });

  test('the autoscaler predicts the labels of new Nodes from the manifest and the installation', () => {
    const state = cluster({
      failureDomain: 'north',
      machineMetadata: { labels: { 'node-role.kubernetes.io/gpu': '', team: 'a' }, annotations: {} },
      nodeRegistration: { kubeletExtraArgs: { 'node-labels': 'disk=ssd,rack=7' }, ignorePreflightErrors: [] },
    });
    expect(groupsOfCluster(state, { architecture: 'arm64' }).nodeGroups[0]?.manifest.labels).toEqual({
      team: 'a',
      'kubernetes.io/os': 'linux',
      'kubernetes.io/arch': 'arm64',
      'topology.kubernetes.io/zone': 'north',
      disk: 'ssd',
      rack: '7',
      'node-role.kubernetes.io/gpu': '',
    });
  });

  test('the autoscaler lists Machines without a Node as unregistered, and says what blocks them', () => {
    const state = cluster();
    const id = 'cluster/demo/machine/w-2/provision';
    const blocked: Operation = {
      id: 'demo-scale-2',
      verb: 'scale',
      phase: 'Blocked',
      actor: 'autoscaler',
      onFailure: 'block',
      startedAt: now,
      scope: [poolOwner],
      evidence: { at: id, step: id, error: 'ImageNotFoundError', message: 'no such image', attempts: 8 },
    };
    const machines = state.machines.map((machine) => (machine.name === 'w-2' ? { ...machine, phase: 'Provisioning' as const } : machine));
    expect(groupOf({ ...state, machines, operations: [...state.operations, blocked] })).toMatchObject({
      unregistered: [{ machine: 'w-2' }],
      failure: { message: 'no such image', machine: 'w-2' },
    });
  });
});

test('the autoscaler does not scale a cluster that is paused or still Provisioning', () => {
  expect(whyNotScaled(cluster())).toBeUndefined();
  expect(whyNotScaled({ ...cluster(), paused: { actor: 'ada@laptop', at: now } })).toBe('the cluster is paused');
  expect(whyNotScaled({ ...cluster(), phase: 'Provisioning' })).toBe('the cluster is Provisioning');
});
