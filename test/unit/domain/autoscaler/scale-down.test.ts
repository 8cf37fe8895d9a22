import { describe, expect, test } from 'vitest';
import { cores } from '../../../../api/quantity.ts';
import { decideAutoscaling, watchedOnly } from '../../../../domain/autoscaler/decide/decide-autoscaling.ts';
import type { PodClass } from '../../../../domain/autoscaler/pod-class.ts';
import { app, GiB, group, input, minute, node, now, orphan, pods, size, unreadyNode } from './support/inputs.ts';

type Facts = Parameters<typeof input>[0];

/** Autoscaler input with two Nodes that run one Pod each, and have been unneeded for long enough to be removed. */
const idle: Facts = {
  nodeGroups: [group('md', { target: 2 })],
  nodes: [node('n-1'), node('n-2')],
  classes: [app('web')],
  pods: [...pods(0, 0, 1), ...pods(0, 1, 2)],
  memory: { unneededSince: { 'n-1': now - 11 * minute, 'n-2': now - 11 * minute } },
};

const decide = (facts: Facts) => decideAutoscaling(input({ ...idle, ...facts }));
const leaving = (facts: Facts) => decide(facts).scaleDown?.nodes.map(({ node: name }) => name) ?? [];
const reasonOf = (facts: Facts, name = 'n-1') => decide(facts).staying.find(({ node: each }) => each === name)?.reason;

test('the autoscaler removes a Node whose Pods fit elsewhere once it has been unneeded for ten minutes', () => {
  expect(decide({}).scaleDown).toEqual({ nodes: [{ node: 'n-1', group: 'md', pods: 1 }] });
  const first = decide({ memory: {} });
  expect(first.scaleDown).toBeUndefined();
  expect(first.staying[0]).toEqual({ node: 'n-1', unneededSince: now, reason: { code: 'Unneeded', until: now + 10 * minute } });
  expect(decide({ memory: first.memory, now: now + 10 * minute }).scaleDown).toBeDefined();
});

test('time that the autoscaler has not watched makes no Node unneeded and no Machine late', () => {
  expect(decideAutoscaling(watchedOnly(input(idle), now - minute)).scaleDown).toBeUndefined();
  expect(decideAutoscaling(watchedOnly(input(idle), now - 10 * minute)).scaleDown).toBeDefined();
  const late = input({ ...idle, nodeGroups: [group('md', { target: 3, unregistered: [{ machine: 'n-3', since: now - 60 * minute }] })] });
  expect([0, now - minute].map((since) => decideAutoscaling(watchedOnly(late, since)).giveUp.length)).toEqual([1, 0]);
});

describe('the autoscaler keeps a Node', () => {
  test.each<readonly [string, Facts, object]>([
    ['it belongs to no node group', { nodes: [{ ...node('n-1'), group: 'control-plane' }, node('n-2')] }, { code: 'NoGroup' }],
    ['its group is being rolled out', { nodeGroups: [group('md', { target: 2, rollingOut: true })] }, { code: 'RollingOut' }],
    ['its group is at its minimum size', { nodeGroups: [group('md', { target: 2, minSize: 2 })] }, { code: 'MinSize', min: 2 }],
    [
      'it has the annotation scale-down-disabled',
      { nodes: [node('n-1', { scaleDownDisabled: true }), node('n-2')] },
      { code: 'ScaleDownDisabled' },
    ],
    ['it holds data', { nodes: [node('n-1', { holds: ['shop/db'] }), node('n-2')] }, { code: 'HoldsData', claims: ['shop/db'] }],
    [
      'its annotation scale-down-disabled has an invalid value',
      { nodes: [node('n-1', { scaleDownDisabled: 'yes' }), node('n-2')] },
      { code: 'ScaleDownUnreadable', value: 'yes' },
    ],
    [
      'another operation is changing its group',
      { nodeGroups: [group('md', { target: 2, busy: { message: 'operation demo-scale-3 of ada' } })] },
      { code: 'Busy', message: 'operation demo-scale-3 of ada' },
    ],
    [
      'its utilization is too high',
      { pods: [...pods(0, 0, 3), ...pods(0, 1, 1)] },
      { code: 'Utilized', resource: 'cpu', utilization: 0.75, threshold: 0.5 },
    ],
    [
      'its group has a lower utilization threshold',
      { nodeGroups: [group('md', { target: 2, options: { scaleDownUtilizationThreshold: 0.1 } })] },
      { code: 'Utilized', resource: 'cpu', utilization: 0.25, threshold: 0.1 },
    ],
    [
      'its Pods have no room elsewhere',
      { nodes: [node('n-1'), node('n-2', { cordoned: true })] },
      { code: 'NoPlace', pod: 'default/pod-0-0-0' },
    ],
    [
      'there was a recent scale-up',
      { memory: { ...idle.memory, lastScaleUp: { other: now - minute } } },
      { code: 'Delay', after: 'scale-up', until: now + 9 * minute },
    ],
    [
      'the cluster would have fewer cores than its minimum',
      { settings: { coresTotal: { min: cores(8), max: cores(100) } } },
      { code: 'Limit', limit: 'cores-total', min: cores(8) },
    ],
    ['the cluster is paused', { held: 'cluster demo is paused' }, { code: 'Held', message: 'cluster demo is paused' }],
    ['scale-down is off', { settings: { scaleDownEnabled: false } }, { code: 'ScaleDownOff' }],
  ])('the autoscaler keeps a Node because %s', (_what, facts, reason) => {
    expect(reasonOf(facts)).toEqual(reason);
    expect(leaving(facts)).not.toContain('n-1');
  });

  test('while most Nodes are not ready, the autoscaler scales nothing and restarts its timers for unneeded Nodes', () => {
    const lost = ['n-3', 'n-4', 'n-5', 'n-6'].map((name) => unreadyNode(name));
    const decision = decide({ nodes: [node('n-1'), node('n-2'), ...lost], pods: pods(0, -1, 90) });
    expect(decision).toMatchObject({
      waiting: [{ pods: 90, reason: { code: 'NodesUnready', unready: 4, nodes: 6 } }],
      memory: { unneededSince: {} },
    });
    expect([decision.scaleUp, decision.scaleDown]).toEqual([undefined, undefined]);
  });
});

test("after a Node's removal was Blocked, the autoscaler delays scale-downs for three minutes, even if the removal is resumed", () => {
  const failure = { at: now - minute, message: 'the drain failed', machine: 'n-3' };
  const nodes = [node('n-1'), node('n-2'), node('n-3', { group: 'other', deleting: true })];
  const blocked = { nodes, nodeGroups: [group('md', { target: 2 }), group('other', { failure })] };
  const delay = { code: 'Delay', after: 'failed scale-down', until: now + 2 * minute };
  expect([reasonOf(blocked), reasonOf({ memory: decide(blocked).memory })]).toEqual([delay, delay]);
});

test('between two checks of a Node, the autoscaler reports its last reason for keeping the Node and when it checked', () => {
  const facts: Facts = { nodes: [node('n-1'), node('n-2', { cordoned: true })] };
  const first = decide(facts);
  expect(first.staying[0]).toEqual({ node: 'n-1', reason: { code: 'NoPlace', pod: 'default/pod-0-0-0' } });
  const kept = decide({ ...facts, memory: first.memory, now: now + 4 * minute });
  expect(kept.staying[0]).toEqual({ node: 'n-1', reason: { code: 'NoPlace', pod: 'default/pod-0-0-0' }, lookedAt: now });
  const again = decide({ ...facts, memory: kept.memory, now: now + 5 * minute });
  expect(again.staying[0]).not.toHaveProperty('lookedAt');
});

describe('whether a Pod keeps the autoscaler from removing its Node', () => {
  const old = { createdAt: now - 61 * minute };
  const young = { createdAt: now - 59 * minute };
  const system = { namespace: 'kube-system' };
  const budget = { namespace: 'default', name: 'web', selector: { matchLabels: { app: 'web' } } };

  test.each<readonly [string, Partial<PodClass>, Facts & { readonly age?: typeof old }, string | undefined]>([
    ['a static Pod does not', { mirror: true, safeToEvict: 'false' }, {}, undefined],
    ['a Pod of a DaemonSet does not', { owner: { kind: 'DaemonSet', name: 'agent' }, localVolumes: ['data'] }, {}, undefined],
    ['a Pod without a controller does', {}, { classes: [orphan()] }, 'NoController'],
    ['a Pod without a controller does not if it is safe to evict', {}, { classes: [orphan({ safeToEvict: 'true' })] }, undefined],
    ['a Pod of a custom controller does', { owner: { kind: 'Own', name: 'web' } }, {}, 'CustomController'],
    [
      'a Pod of a custom controller does not if the settings allow that',
      { owner: { kind: 'Own', name: 'web' } },
      { settings: { skipNodesWithCustomControllerPods: false } },
      undefined,
    ],
    ['a Pod whose controller was deleted does', {}, { controllers: {} }, 'ControllerGone'],
    [
      'a Pod whose controller is of another API group does not, because that controller is assumed to exist',
      { owner: { kind: 'StatefulSet', name: 'web', group: 'apps.kruise.io' } },
      { controllers: {} },
      undefined,
    ],
    ['a Pod with the annotation daemonset-pod does not', { daemonSetPod: true, localVolumes: ['data'] }, {}, undefined],
    [
      'a Pod whose controller has fewer replicas than minReplicaCount does',
      {},
      { controllers: { 'default/ReplicaSet/web': 1 }, settings: { minReplicaCount: 2 } },
      'TooFewReplicas',
    ],
    ['a Pod whose annotation forbids eviction does', { safeToEvict: 'false' }, {}, 'NotSafeToEvict'],
    [
      'a Pod whose annotation safe-to-evict has an invalid value does',
      { unreadable: { 'safe-to-evict': 'False' } },
      {},
      'UnreadableAnnotation',
    ],
    ['a Pod that may be evicted only on completion does', { safeToEvict: 'on-completion' }, {}, 'OnCompletion'],
    ['a young Pod of kube-system does', system, { age: young }, 'SystemPod'],
    ['an old Pod of kube-system does not', { ...system, localVolumes: ['data'] }, { age: old }, undefined],
    [
      'an old Pod of kube-system does if its annotation forbids eviction',
      { ...system, safeToEvict: 'false' },
      { age: old },
      'NotSafeToEvict',
    ],
    ['a Pod with local storage does', { localVolumes: ['data'] }, {}, 'LocalStorage'],
    [
      'a Pod with local storage does not if the settings allow that',
      { localVolumes: ['data'] },
      { settings: { skipNodesWithLocalStorage: false } },
      undefined,
    ],
    ['a Pod whose budget allows no disruption does', {}, { budgets: [{ ...budget, disruptionsAllowed: 0 }] }, 'Budget'],
    ['a Pod whose budget allows a disruption does not', {}, { budgets: [{ ...budget, disruptionsAllowed: 1 }] }, undefined],
    [
      'a Pod with two budgets does, because Kubernetes cannot evict it',
      { safeToEvict: 'true' },
      { budgets: ['web', 'all'].map((name) => ({ ...budget, name, disruptionsAllowed: 5 })) },
      'SeveralBudgets',
    ],
  ])('some Pods keep the autoscaler from removing their Node: %s', (_what, fields, { age = old, ...facts }, code) => {
    const nodes = [node('n-1'), { ...node('n-2'), group: 'others' }];
    const reason = reasonOf({ nodes, classes: [{ ...app('web'), ...fields }], pods: pods(0, 0, 1, age), ...facts });
    expect(reason?.code === 'Pod' ? reason.rule.code : reason?.code).toBe(code);
  });

  test('a Pod that should have terminated over 30 seconds ago no longer keeps the autoscaler from removing its Node', () => {
    const classes = [app('web', { safeToEvict: 'false' })];
    expect(leaving({ classes, pods: pods(0, 0, 1, { deletionAt: now - 31_000 }) })).toContain('n-1');
    expect(reasonOf({ classes, pods: pods(0, 0, 1, { deletionAt: now - 29_000 }) })).toEqual({
      code: 'Pod',
      pod: 'default/pod-0-0-0',
      rule: { code: 'NotSafeToEvict' },
    });
  });
});

test('the autoscaler removes ten empty Nodes at once, but only one Node that has Pods', () => {
  const nodes = Array.from({ length: 16 }, (_, index) => node(`n-${String(index).padStart(2, '0')}`));
  const memory = { unneededSince: Object.fromEntries(nodes.map(({ name }) => [name, now - 11 * minute])) };
  const nodeGroups = [group('md', { target: 16, maxSize: 20 })];
  expect(leaving({ nodes, nodeGroups, memory, pods: [] })).toHaveLength(10);
  const drained = decide({ nodes, nodeGroups, memory, pods: nodes.flatMap((_node, index) => pods(0, index, 1)) });
  expect(drained.scaleDown?.nodes).toEqual([{ node: 'n-00', group: 'md', pods: 1 }]);
});

test('the autoscaler prefers removing Nodes whose Pods can all be evicted at once to Nodes whose Pods must be evicted one by one', () => {
  const budget = { namespace: 'default', name: 'db', selector: { matchLabels: { app: 'db' } }, disruptionsAllowed: 1 };
  const facts: Facts = {
    nodes: [node('n-1'), node('n-2'), { ...node('n-3'), group: 'others' }],
    classes: [app('db'), app('web')],
    budgets: [budget],
    memory: { unneededSince: { 'n-1': now - 30 * minute, 'n-2': now - 11 * minute } },
  };
  expect(leaving({ ...facts, pods: [...pods(0, 0, 2), ...pods(1, 2, 1)] })).toContain('n-1');
  const both = { ...facts, pods: [...pods(0, 0, 2), ...pods(1, 1, 1)] };
  expect(leaving(both)).toEqual(['n-2']);
  expect(reasonOf(both)).toEqual({ code: 'NextTurn', atOnce: 1 });
});

test("the autoscaler keeps a Node if its Pods' spread constraint would need a new Node after its removal", () => {
  const spread = [{ topologyKey: 'kubernetes.io/hostname', maxSkew: 1, labels: { matchLabels: { app: 'web' } } }];
  expect(reasonOf({ classes: [app('web', { spread })], pods: [...pods(0, 0, 1), ...pods(0, 1, 1)] })).toMatchObject({ code: 'NoPlace' });
});

const manifest = (tier: string) => ({ manifest: { labels: { tier }, taints: [] } });

test('the autoscaler expects an empty node group to yield Nodes like its last one, with label changes of the manifest applied', () => {
  const real = node('n-1', {
    labels: { tier: 'old', 'topology.kubernetes.io/zone': 'a' },
    capacity: { ...size, memory: 8 * GiB },
    allocatable: { ...size, memory: 8 * GiB },
  });
  const before = decide({ nodes: [real], nodeGroups: [group('md', { target: 1, ...manifest('old') })], pods: [] });
  expect(before.differences).toEqual([{ group: 'md', resource: 'memory', announced: 16 * GiB, found: 8 * GiB }]);
  const pending = (tier: string, memory: number) => ({
    nodes: [],
    nodeGroups: [group('md', manifest('new'))],
    memory: before.memory,
    classes: [app('web', { nodeSelector: { tier }, requests: { memory } })],
    pods: pods(0, -1, 1),
  });
  expect(decide(pending('new', GiB)).scaleUp?.groups).toEqual([{ group: 'md', from: 0, to: 1 }]);
  expect(decide(pending('old', GiB)).waiting[0]?.groups).toEqual({
    md: { code: 'NodeSelector', key: 'tier', wanted: 'old', found: 'new' },
  });
  expect(decide(pending('new', 9 * GiB)).waiting[0]?.groups).toEqual({
    md: { code: 'Insufficient', resource: 'memory', requested: 9 * GiB, free: 8 * GiB },
  });
});

const withGpus = (resource: string, count: number) => ({ ...size, [resource]: count });
/** Node n-1 has three quarters of its cores requested, and its Pods fit on n-2. */
const busy = (fields: Parameters<typeof node>[1], capacity: typeof size = size): Facts => ({
  nodeGroups: [group('md', { target: 2, capacity })],
  nodes: [node('n-1', fields), node('n-2', { group: 'other' })],
  pods: pods(0, 0, 3),
  memory: { unneededSince: { 'n-1': now - 21 * minute } },
});

describe('a Node whose GPUs are gone', () => {
  const labels = { 'cluster-api/accelerator': 'a100' };

  test.each<readonly [string, Facts]>([
    ["Cluster API's label", busy({ labels })],
    ['the label and an allocatable amount of 0', busy({ labels, allocatable: withGpus('nvidia.com/gpu', 0) })],
    ["its group's annotations", busy({}, withGpus('amd.com/gpu', 1))],
    ['its own capacity', busy({ capacity: withGpus('nvidia.com/gpu', 1), allocatable: withGpus('nvidia.com/gpu', 0) })],
  ])('counts as unused, and is removed after scaleDownUnreadyTime, if it is known by %s', (_how, facts) => {
    expect(leaving(facts)).toEqual(['n-1']);
    expect(reasonOf({ ...facts, memory: {} })).toEqual({ code: 'Unneeded', until: now + 20 * minute });
  });

  test('stays while it is new, because its device plugin may still start', () => {
    expect(reasonOf(busy({ labels, createdAt: now - minute }))).toEqual({ code: 'NotStarted' });
  });

  test('stays if a Pod that needs a GPU has no other place', () => {
    const classes = [app('train', { requests: { cpu: 1000, 'nvidia.com/gpu': 1 } })];
    expect(reasonOf({ ...busy({ labels }), classes })).toMatchObject({ code: 'NoPlace' });
  });

  test('differs from a Node that lacks another kind of device, whose cores count', () => {
    expect(reasonOf(busy({}, withGpus('example.com/fpga', 1)))).toMatchObject({ code: 'Utilized', resource: 'cpu' });
  });

  test.each(['habana.ai/gaudi', 'gpu.intel.com/xe', 'microsoft.com/directx'])(
    'differs from one with an idle %s only in its wait',
    (gpu) => {
      const facts = busy({ labels, allocatable: withGpus(gpu, 1) });
      expect(reasonOf({ ...facts, memory: {} })).toEqual({ code: 'Unneeded', until: now + 10 * minute });
    },
  );
});
