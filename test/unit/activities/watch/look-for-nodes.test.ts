import { expect, test } from 'vitest';
import { createNodesLook } from '../../../../activities/watch/look-for-drift.ts';
import { createObserver } from '../../../../activities/watch/observer.ts';
import { runningState } from '../../cli/support/sample-cluster.ts';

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
  const {
    identity: cluster,
    machines,
    desired,
    allocation = { host: 'local', loadBalancerAddress: '', apiServerHost: '', apiServerHostPort: 6443 },
  } = runningState();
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
