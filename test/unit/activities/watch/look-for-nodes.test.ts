import { expect, test } from 'vitest';
import { createNodesLook } from '../../../../activities/watch/look-for-drift.ts';
import { createObserver } from '../../../../activities/watch/observer.ts';
import type { WatchedNode } from '../../../../domain/health/judge-nodes.ts';
import { runningState } from '../../cli/support/sample-cluster.ts';

const {
  identity: cluster,
  machines,
  desired,
  allocation = { host: 'local', loadBalancerAddress: '', apiServerHost: '', apiServerHostPort: 6443 },
} = runningState();

test('after an outage of the API server, a silent Node counts as unhealthy only once its kubelet has had time to report', async () => {
  let time = 0;
  let answers = true;
  const now = () => time;
  const silent = {
    name: 'demo-md-0-a',
    labels: {},
    annotations: {},
    taints: [],
    conditions: [{ type: 'Ready', status: 'Unknown', reason: 'NodeStatusUnknown', message: '' }],
  } as const;
  const look = createNodesLook({
    now,
    workload: { readNodes: () => (answers ? Promise.resolve([silent]) : Promise.reject(new Error('it is away'))) },
  });
  const observe = createObserver({ now, patienceMs: 1000, cancelled: () => new AbortController().signal });
  const conditionsAt = async (seconds: number, serves: boolean): Promise<number | undefined> => {
    [time, answers] = [seconds * 1000, serves];
    const nodes = await look({ cluster, machines, desired, allocation }, observe);
    return nodes?.known === true ? nodes.value[0]?.conditions.length : undefined;
  };
  expect(await conditionsAt(0, true)).toBe(1);
  expect(await conditionsAt(20, false)).toBeUndefined();
  expect(await conditionsAt(40, true)).toBe(0);
  expect(await conditionsAt(100, true)).toBe(1);
});

const cordoned = { taints: [{ key: 'node.kubernetes.io/unschedulable', effect: 'NoSchedule' }], annotations: {} } as const;
const skipped = { taints: [], annotations: { 'cluster.x-k8s.io/skip-remediation': '' } } as const;
const inService = { taints: [], annotations: {} } as const;

test.for([
  ['in service is flapping', inService, inService, true],
  ['in service is still flapping when its removal cordons it', inService, cordoned, true],
  ['while it is cordoned is not flapping afterwards', cordoned, inService, false],
  ['while its Machine skips remediation is not flapping afterwards', skipped, inService, false],
] as const)('a Node that reboots three times %s', async ([, during, afterwards, isFlapping]) => {
  const [machine = expect.unreachable()] = machines;
  let time = 0;
  const now = () => time;
  let nodes: readonly WatchedNode[] = [];
  const look = createNodesLook({ now, workload: { readNodes: async () => nodes } });
  const observe = createObserver({ now, patienceMs: 1000, cancelled: () => new AbortController().signal });
  const conditionsAfter = async (changedAt: number, { taints, annotations }: Pick<WatchedNode, 'taints' | 'annotations'>) => {
    const ready = { type: 'Ready', status: changedAt % 2 === 0 ? 'True' : 'Unknown', reason: '', message: '', changedAt } as const;
    time = changedAt;
    nodes = [{ name: machine.name, labels: {}, annotations: {}, taints, conditions: [ready] }];
    const seen = await look({ cluster, machines: [{ ...machine, annotations }], desired, allocation }, observe);
    return seen?.known === true ? seen.value[0]?.conditions.map(({ type }) => type) : undefined;
  };
  for (const change of [0, 1, 2, 3, 4, 5, 6]) await conditionsAfter(change, during);
  expect(await conditionsAfter(6, afterwards)).toEqual(isFlapping ? ['Ready', 'Flapping'] : ['Ready']);
});
