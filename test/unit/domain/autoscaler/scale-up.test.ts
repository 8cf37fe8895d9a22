import { describe, expect, test } from 'vitest';
import { readAutoscalerFields } from '../../../../api/convert/autoscaler.ts';
import { cores } from '../../../../api/quantity.ts';
import { decideAutoscaling } from '../../../../domain/autoscaler/decide/decide-autoscaling.ts';
import { explainRefusal } from '../../../../domain/autoscaler/explain/explain.ts';
import type { AutoscalerInput, NodeFacts, NodeGroup } from '../../../../domain/autoscaler/input.ts';
import type { PodClass } from '../../../../domain/autoscaler/pod-class.ts';
import { app, GiB, group, input, minute, node, now, pods, size, unreadyNode } from './support/inputs.ts';

const zoneKey = 'topology.kubernetes.io/zone';

type Facts = Parameters<typeof input>[0];

/** Runs the autoscaler's decision. By default all Pods belong to the app "web", and the only node group is the empty "md". */
const decide = (facts: Facts) => decideAutoscaling(input({ classes: [app('web')], nodeGroups: [group('md')], ...facts }));
const grown = (facts: Facts) =>
  Object.fromEntries((decide(facts).scaleUp?.groups ?? []).map(({ group: name, from, to }) => [name, to - from]));

/** Returns autoscaler input with four pending Pods and a node group that has only the given Node. */
const beside = (only: NodeFacts): Facts => ({ pods: pods(0, -1, 4), nodes: [only], nodeGroups: [group('md', { target: 1 })] });
const zoned = (zone: string, fields: Partial<NodeGroup> = {}) =>
  group(`md-${zone}`, { manifest: { labels: { [zoneKey]: zone }, taints: [] }, ...fields });
const nodeIn = (zone: string, name: string, fields: Partial<NodeFacts> = {}) =>
  node(name, { group: `md-${zone}`, labels: { [zoneKey]: zone }, ...fields });
const web = { matchLabels: { app: 'web' } };
const overZones = [{ topologyKey: zoneKey, maxSkew: 1, labels: web }];

describe('how many Nodes the autoscaler adds', () => {
  const startupTaint = { key: 'startup-taint.cluster-autoscaler.kubernetes.io/cni', effect: 'NoSchedule' } as const;

  test("for 51,000 Pods in one node group, the autoscaler adds as many Nodes as in Cluster Autoscaler's published example", () => {
    const capacity = { cpu: 1000, memory: 5000 * 2 ** 20, pods: 100 };
    const classes = [
      app('small', { requests: { cpu: 50, memory: 100 * 2 ** 20 } }),
      app('large', { requests: { cpu: 95, memory: 190 * 2 ** 20 } }),
    ];
    const facts = input({
      nodeGroups: [group('md', { capacity, maxSize: 5000 })],
      classes,
      pods: [...pods(0, -1, 50_000), ...pods(1, -1, 1000)],
      settings: { maxNodesPerScaleup: 5000 },
    });
    expect(grown(facts)).toEqual({ md: 2595 });
  });

  test.each<readonly [string, Facts, Readonly<Record<string, number>>]>([
    ['one for four Pods of one core', { pods: pods(0, -1, 5) }, { md: 2 }],
    ['none for Pods that fit an existing Node', beside(node('n-1')), {}],
    ['a cordoned Node counts as having no room', beside(node('n-1', { cordoned: true })), { md: 1 }],
    ['a Node that is not Ready counts as having no room', beside(unreadyNode('n-1')), { md: 1 }],
    [
      'a Machine that is being created counts as room',
      { pods: pods(0, -1, 4), nodeGroups: [group('md', { target: 1, unregistered: [{ machine: 'm-1', since: now - minute }] })] },
      {},
    ],
    ['a Node that has just started counts as room', beside(unreadyNode('n-1', { createdAt: now - minute })), {}],
    [
      'a Node that still waits for its network counts as room',
      beside(node('n-1', { createdAt: now - minute, taints: [startupTaint] })),
      {},
    ],
    [
      "no more than the group's maximum size allows",
      { pods: pods(0, -1, 400), nodeGroups: [group('md', { maxSize: 3, target: 1 })] },
      { md: 2 },
    ],
    ['no more than there are free hosts', { pods: pods(0, -1, 400), nodeGroups: [group('md', { spareHosts: 2 })] }, { md: 2 }],
    ['no more than maxNodesTotal allows', { pods: pods(0, -1, 400), settings: { maxNodesTotal: 2 } }, { md: 2 }],
    [
      'no more than the limit on cores allows',
      { pods: pods(0, -1, 400), settings: { coresTotal: { min: cores(0), max: cores(13) } } },
      { md: 3 },
    ],
    [
      'Pods of a Node that is being removed need room elsewhere',
      { pods: pods(0, 0, 2), nodes: [node('n-1', { deleting: true })], nodeGroups: [group('md')] },
      { md: 1 },
    ],
    ['none for Pods with the annotation daemonset-pod', { pods: pods(0, -1, 4), classes: [app('agent', { daemonSetPod: true })] }, {}],
    ['expendable Pods get no Node', { pods: pods(0, -1, 4), classes: [app('batch', { priority: -11 })] }, {}],
    [
      'the room of expendable Pods counts as free',
      {
        pods: [...pods(0, 0, 4), ...pods(1, -1, 4)],
        classes: [app('batch', { priority: -11 }), app('web')],
        nodes: [node('n-1')],
        nodeGroups: [group('md', { target: 1 })],
      },
      {},
    ],
    ['none yet for Pods that were just created', { pods: pods(0, -1, 4, { createdAt: now - 1000 }) }, {}],
    ["a Pod's annotation can delay its scale-up", { pods: pods(0, -1, 4), classes: [app('web', { scaleUpDelay: 61 * minute })] }, {}],
    ['maxNodesPerScaleup 0 means no limit', { pods: pods(0, -1, 40), settings: { maxNodesPerScaleup: 0 } }, { md: 10 }],
  ])('the autoscaler adds only as many Nodes as pending Pods need: %s', (_what, facts, nodes) => {
    expect(grown(facts)).toEqual(nodes);
  });

  test.each<readonly [fields: Readonly<Record<string, string>>, nodes: number]>([
    [{ coresTotal: '0:8' }, 2],
    [{ coresTotal: '0:11' }, 2],
    [{ memoryTotal: '0:48' }, 3],
    [{ coresTotal: '0:8', memoryTotal: '0:16' }, 1],
    [{ maxNodesTotal: '4' }, 4],
    [{ maxNodesPerScaleup: '5' }, 5],
    [{ maxNodesPerScaleup: '0', maxNodesTotal: '0' }, 10],
  ])('with the limits %j, the autoscaler adds at most %i Nodes of 4 cores and 16 GiB', (fields, nodes) => {
    const read = readAutoscalerFields(fields);
    const settings = 'autoscaler' in read ? read.autoscaler : {};
    expect(grown({ pods: pods(0, -1, 400), settings })).toEqual({ md: nodes });
  });

  test.each([
    [0, 5],
    [1, 1],
  ])('with only %i spare hosts, the autoscaler reports that the remaining Pods wait for a host', (spare, waiting) => {
    const facts = input({ classes: [app('web')], pods: pods(0, -1, 5), nodeGroups: [group('md', { spareHosts: spare })] });
    expect(decideAutoscaling(facts).waiting).toEqual([{ podClass: 0, pods: waiting, groups: { md: { code: 'NoHost', spare } } }]);
  });

  test("the autoscaler adds no Node beyond a provisioner's maxMachines, and names that limit for the waiting Pods", () => {
    const nodeGroups = [group('md', { spareHosts: 0, pool: { name: 'cloud', maxMachines: 4 } })];
    const { waiting } = decideAutoscaling(input({ classes: [app('web')], pods: pods(0, -1, 5), nodeGroups }));
    const reasons = waiting.flatMap(({ groups }) => Object.values(groups).map((reason) => explainRefusal(reason, now)));
    expect(reasons).toEqual(['pool cloud may have at most 4 machines (maxMachines)']);
  });

  test("if maxNodesTotal allows one more Node, it goes to a zone where the pending Pod's spread constraint lets it run", () => {
    const facts = input({
      classes: [app('web', { requests: { cpu: 100, memory: 6 * GiB }, spread: overZones })],
      nodes: ['a', 'a', 'b', 'c'].map((zone, index) => nodeIn(zone, `n-${index}`)),
      nodeGroups: [zoned('a', { target: 2 }), zoned('b', { target: 1 }), zoned('c', { target: 1 })],
      // Each Node holds two Pods. Zone a has room for the ninth Pod, but the topology spread constraint forbids it.
      pods: pods(0, -1, 9),
      settings: { maxNodesTotal: 5 },
    });
    expect(grown(facts)).toEqual({ 'md-b': 1 });
  });

  test.each([
    [{ maxSkew: 1, minDomains: 3 }, 1, 1],
    [{ maxSkew: 1, minDomains: 3 }, 3, 3],
    [{ maxSkew: 1, minDomains: 3 }, 10, 3],
    [{ maxSkew: 1, minDomains: 3 }, 13, 4],
    [{ maxSkew: 2, minDomains: 3 }, 4, 2],
    [{ maxSkew: 1 }, 10, 3],
  ])('with the spread constraint %j, %i Pods need %i new Nodes', (spread, count, nodes) => {
    const rule = { topologyKey: 'kubernetes.io/hostname', labels: web, ...spread };
    expect(grown({ classes: [app('web', { spread: [rule] })], pods: pods(0, -1, count) })).toEqual({ md: nodes });
  });

  test.each([
    [1, 2],
    [2, 1],
  ])('the autoscaler counts existing and starting Nodes towards minDomains 3: a group of %i grows by %i', (target, more) => {
    const spread = [{ topologyKey: 'kubernetes.io/hostname', labels: { matchLabels: { app: 'web' } }, maxSkew: 1, minDomains: 3 }];
    const nodeGroups = [group('md', { target, unregistered: target === 1 ? [] : [{ machine: 'm-2', since: now }] })];
    const facts = { classes: [app('web', { spread })], nodes: [node('n-1')], nodeGroups, pods: [...pods(0, 0, 1), ...pods(0, -1, 11)] };
    expect(grown(facts)).toEqual({ md: more });
  });

  test('resources reserved for the kubelet and for DaemonSets are not available to other Pods', () => {
    const agent = app('agent', { owner: { kind: 'DaemonSet', name: 'agent' }, requests: { cpu: 100 } });
    expect(grown({ pods: pods(0, -1, 4), nodeGroups: [group('md', { reserved: { cpu: 100 } })] })).toEqual({ md: 2 });
    expect(grown({ pods: pods(0, -1, 4), daemonSets: [{ name: 'agent', pods: agent }] })).toEqual({ md: 2 });
  });
});

describe('which node group the autoscaler grows', () => {
  const large = { cpu: 16_000, memory: 64 * GiB, pods: 110 };
  const nodeGroups = [group('large', { capacity: large }), group('small')];
  const facts = { pods: pods(0, -1, 4), nodeGroups };

  test.each<readonly [string, Partial<AutoscalerInput['settings']>, Readonly<Record<string, number>>]>([
    ['least-waste', {}, { small: 1 }],
    ['most-pods, then least-nodes', { expander: ['most-pods', 'least-nodes', 'priority'], priorities: { 10: ['large'] } }, { large: 1 }],
    ["priority, in Go's syntax", { expander: ['priority'], priorities: { 10: ['large'], 20: ['(?i)SMALL\\z'] } }, { small: 1 }],
    ['priority', { expander: ['priority'], priorities: { 10: ['/large$'], 20: ['default/small'] } }, { small: 1 }],
    ['price', { expander: ['price'], prices: { large: 0.1, small: 5 } }, { large: 1 }],
  ])('the autoscaler chooses a node group with the expander %s', (_what, settings, nodes) => {
    expect(grown({ ...facts, settings })).toEqual(nodes);
  });

  test('the autoscaler balances similar node groups, and leaves out a group with another label', () => {
    const similar = [
      group('md-a', { target: 2, maxSize: 4 }),
      group('md-b'),
      group('md-c', { maxSize: 1 }),
      group('md-d', { labels: { disk: 'ssd' } }),
    ];
    const nodes = [node('n-1', { group: 'md-a', cordoned: true }), node('n-2', { group: 'md-a', cordoned: true })];
    const settings = { balanceSimilarNodeGroups: true, expander: ['priority'], priorities: { 1: ['md-a'] } } as const;
    expect(grown({ nodes, nodeGroups: similar, pods: pods(0, -1, 20), settings })).toEqual({ 'md-a': 1, 'md-b': 3, 'md-c': 1 });
  });

  test.each<readonly [string, Partial<PodClass>, AutoscalerInput['claims']]>([
    ['node affinity', { nodeSelector: { [zoneKey]: 'a' } }, {}],
    [
      'a volume',
      { claims: ['data'] },
      { 'default/data': { state: 'Bound', nodeAffinity: [{ expressions: [{ key: zoneKey, operator: 'In', values: ['a'] }] }] } },
    ],
  ])('when zones are balanced, Pods that are bound to one zone by %s still get their Nodes in that zone', (_what, bound, claims) => {
    const zones = [zoned('a'), zoned('b')];
    const common = { classes: [app('db', bound), app('web')], claims, nodeGroups: zones, settings: { balanceSimilarNodeGroups: true } };
    expect(grown({ ...common, pods: pods(0, -1, 8) })).toEqual({ 'md-a': 2 });
    expect(grown({ ...common, pods: [...pods(0, -1, 8), ...pods(1, -1, 8)] })).toEqual({ 'md-a': 2, 'md-b': 2 });
    expect(grown({ ...common, pods: pods(1, -1, 16) })).toEqual({ 'md-a': 2, 'md-b': 2 });
  });

  test('the random expander gives the same choice for the same seed', () => {
    const seeds = Array.from({ length: 30 }, (_, index) => `seed-${index}`);
    const [drawn, again] = [seeds, seeds].map((each) =>
      each.map((seed) => Object.keys(grown({ ...facts, seed, settings: { expander: ['random'] } })).join()),
    );
    expect(new Set(drawn)).toEqual(new Set(['large', 'small']));
    expect(again).toEqual(drawn);
  });

  test('the autoscaler adds no Node while a provisioner is still making the replacement for a failed Machine', () => {
    const groups = [0, 1].map((ordered) => group('large', { capacity: large, target: 1, ordered }));
    expect(groups.map((each) => grown({ ...facts, nodeGroups: [each] }))).toEqual([{ large: 1 }, {}]);
  });

  test("if a provisioner delivers only two of three machines, the autoscaler lowers the node group's target size to two", () => {
    const short = group('small', { target: 3, failure: { at: now - minute, message: 'quota exceeded', undelivered: 1 } });
    const memory = { requests: { small: { at: now - minute } } };
    const { giveUp } = decide({ ...facts, memory, nodeGroups: [short] });
    expect(giveUp).toEqual([{ group: 'small', from: 3, to: 2, machines: [], message: 'quota exceeded' }]);
  });

  test('a node group that fails to deliver a Node is backed off, and the next best group grows at once', () => {
    const failure = { at: now - minute, message: 'no such image' };
    const broken = group('small', { target: 1, unregistered: [{ machine: 'm-1', since: now - 2 * minute }], failure });
    const decision = decide({ ...facts, nodeGroups: [group('large', { capacity: large }), broken] });
    expect(decision.scaleUp?.groups).toEqual([{ group: 'large', from: 0, to: 1 }]);
    expect(decision.giveUp).toEqual([{ group: 'small', from: 1, to: 0, machines: ['m-1'], message: 'no such image' }]);
    expect(decision.memory.backOffs['small']).toMatchObject({ until: now + 5 * minute });
    const again = { ...broken, failure: { at: now + 6 * minute, message: 'no such image' } };
    const later = decide({ ...facts, now: now + 6 * minute, nodeGroups: [again], memory: decision.memory });
    expect(later.memory.backOffs['small']).toMatchObject({ duration: 10 * minute });
  });
});

describe('Nodes whose device plugin has not started yet', () => {
  const gpu = 'nvidia.com/gpu';
  const withGpu = { ...size, [gpu]: 1 };
  const facts = (age: number, others: readonly NodeFacts[] = []) =>
    input({
      classes: [app('train', { requests: { cpu: 1000, [gpu]: 1 } })],
      pods: pods(0, -1, 1),
      nodes: [node('n-1', { createdAt: now - age, readySince: now - age + minute }), ...others],
      nodeGroups: [group('md', { target: 1 + others.length, capacity: withGpu })],
    });

  test('the autoscaler waits for new Nodes whose device plugin has not started, and neither adds nor removes Nodes meanwhile', () => {
    const decision = decideAutoscaling(facts(10 * minute));
    expect(decision.scaleUp).toBeUndefined();
    expect(decision.waiting).toMatchObject([{ reason: { code: 'FitsUpcoming' } }]);
    expect(decision.staying).toMatchObject([{ reason: { code: 'NotStarted' } }]);
  });

  test("the autoscaler waits for a new Node's GPU to appear if other Nodes of its group have one", () => {
    const known = facts(minute, [node('n-0', { allocatable: withGpu, capacity: withGpu })]);
    expect(grown({ ...known, pods: [...known.pods, ...pods(0, 1, 1)], nodeGroups: [group('md', { target: 2 })] })).toEqual({});
  });

  test("if a new Node's GPU has not appeared within the startup time, the autoscaler stops adding Nodes to that group for GPU Pods", () => {
    const decision = decideAutoscaling(facts(16 * minute));
    expect(decision.scaleUp).toBeUndefined();
    expect(decision.waiting).toMatchObject([{ groups: { md: { code: 'Insufficient', resource: gpu, free: 0 } } }]);
    expect(decision.differences).toEqual([{ group: 'md', resource: gpu, announced: 1, found: 0 }]);
    const later = { ...facts(0), nodes: [], nodeGroups: [group('md', { capacity: withGpu })], memory: decision.memory };
    expect(grown(later)).toEqual({ md: 1 });
  });

  test("a node group still grows for GPU Pods if one Node's GPU never appears but its other Nodes have GPUs", () => {
    const busy = node('n-0', { allocatable: withGpu, capacity: withGpu, createdAt: now - 60 * minute });
    const { nodes, pods: waiting, ...rest } = facts(16 * minute, [busy]);
    expect(grown({ ...rest, nodes, pods: [...waiting, ...pods(0, 1, 1)] })).toEqual({ md: 1 });
  });
});

describe('Pods with a spread constraint over zones', () => {
  const classes = [app('web', { spread: overZones })];

  test('for Pods that are spread over zones, similar node groups in all zones grow together', () => {
    const nodeGroups = [zoned('a'), zoned('b'), zoned('c')];
    expect(grown({ classes, pods: pods(0, -1, 24), nodeGroups })).toEqual({ 'md-a': 2, 'md-b': 2, 'md-c': 2 });
  });

  test('if Pods are spread over zones and one zone cannot grow, the autoscaler limits the other zones and reports the skew', () => {
    const nodes = ['a', 'b'].map((zone) => nodeIn(zone, `n-${zone}`, { allocatable: { ...size, cpu: 1000 } }));
    const nodeGroups = [zoned('a', { target: 1, maxSize: 1 }), zoned('b', { target: 1 })];
    const decision = decide({ classes, pods: [...pods(0, 0, 1), ...pods(0, 1, 1), ...pods(0, -1, 5)], nodes, nodeGroups });
    expect(decision.scaleUp?.groups).toEqual([{ group: 'md-b', from: 1, to: 2 }]);
    expect(decision.waiting).toEqual([
      {
        podClass: 0,
        pods: 4,
        groups: {
          'md-a': { code: 'MaxSize', max: 1 },
          'md-b': { code: 'TopologySpread', topologyKey: 'topology.kubernetes.io/zone', domain: 'b', pods: 2, lowest: 1, maxSkew: 1 },
        },
      },
    ]);
  });
});
