import { describe, expect, test } from 'vitest';
import type { WorkloadObject } from '../../../simulator/protocol.ts';
import { runningCluster, type Drive } from './support/drive.ts';

const namespace = 'shop';

/** Returns the test's own Pods on a Node, without kube-proxy. */
function podsOn(drive: Drive, node: string): readonly string[] {
  return drive.cluster.workloads.pods.filter((pod) => pod.namespace === namespace && pod.node === node).map(({ name }) => name);
}

function deployment(name: string, replicas: number, labels: Readonly<Record<string, string>> = { app: name }): WorkloadObject {
  return { kind: 'Deployment', namespace, name, replicas, labels, emptyDir: false, graceSeconds: 10 };
}

function budget(name: string, limits: { readonly minAvailable?: number; readonly maxUnavailable?: number }, app = 'web'): WorkloadObject {
  return { kind: 'PodDisruptionBudget', namespace, name, selector: { app }, ...limits };
}

function withObjects(...objects: readonly WorkloadObject[]): Drive {
  const drive = runningCluster(1, 2);
  drive.ask('apply', { objects: [...objects] });
  return drive;
}

function evictFirst(drive: Drive): unknown {
  const pod = drive.cluster.workloads.pods.find(
    (candidate) => candidate.namespace === namespace && candidate.terminatingSince === undefined,
  );
  return drive.ask('evictPod', { namespace, name: pod?.name ?? 'none' });
}

describe('the simulated eviction API, with PodDisruptionBudgets', () => {
  test.each([
    { what: 'no budget', objects: [], status: 201 },
    { what: 'a budget that allows a disruption', objects: [budget('b', { minAvailable: 2 })], status: 201 },
    { what: 'a budget that allows no further disruption', objects: [budget('b', { minAvailable: 3 })], status: 429 },
    { what: 'a budget of zero unavailable Pods', objects: [budget('b', { maxUnavailable: 0 })], status: 429 },
    { what: "another app's budget", objects: [budget('b', { maxUnavailable: 0 }, 'other')], status: 201 },
    { what: 'two budgets', objects: [budget('a', { maxUnavailable: 3 }), budget('b', { maxUnavailable: 3 })], status: 500 },
  ])('a simulated eviction with $what is answered with $status', ({ objects, status }) => {
    const drive = withObjects(deployment('web', 3), ...objects);
    expect(evictFirst(drive)).toMatchObject({ status, ...(status === 429 ? { budget: 'b' } : {}) });
  });

  test('a simulated PodDisruptionBudget for one unavailable Pod allows the next eviction only when the replacement is running', () => {
    const drive = withObjects(deployment('web', 3), budget('b', { maxUnavailable: 1 }));
    for (const node of ['w-1', 'w-2']) drive.ask('cordonNode', { node, unschedulable: true });
    expect(evictFirst(drive)).toMatchObject({ status: 201 });
    expect(evictFirst(drive)).toMatchObject({ status: 429, cause: expect.stringContaining('needs 2 healthy pods and has 2 currently') });
    drive.ask('cordonNode', { node: 'w-2', unschedulable: false });
    drive.wait(10_000);
    expect(evictFirst(drive)).toMatchObject({ status: 201 });
  });

  test('evicting a Pod that does not exist is answered with 404', () => {
    expect(withObjects().ask('evictPod', { namespace, name: 'gone' })).toMatchObject({ status: 404 });
  });
});

test('an evicted Pod ends after its grace period, and is created again on another Node', () => {
  const drive = withObjects(deployment('web', 2));
  drive.ask('cordonNode', { node: 'w-1', unschedulable: true });
  const [pod] = podsOn(drive, 'w-1');
  drive.ask('evictPod', { namespace, name: pod ?? '' });
  drive.wait(9999);
  expect(podsOn(drive, 'w-1')).toHaveLength(1);
  drive.wait(1);
  expect(podsOn(drive, 'w-1')).toHaveLength(0);
  expect(podsOn(drive, 'w-2')).toHaveLength(2);
});

test('DaemonSet Pods run on every Node and static Pods on control planes, and neither are moved', () => {
  const drive = withObjects({ kind: 'DaemonSet', namespace, name: 'logs', replicas: 0, labels: {}, emptyDir: false, graceSeconds: 1 });
  expect(drive.ask('listPods', { node: 'w-1' })).toMatchObject([
    { namespace: 'kube-system', owner: 'DaemonSet' },
    { namespace, owner: 'DaemonSet' },
  ]);
  expect(drive.ask('listPods', { node: 'cp-1' })).toHaveLength(2 + 4);
  evictFirst(drive);
  drive.wait(2000);
  expect(drive.cluster.nodes.map(({ name }) => podsOn(drive, name).length)).toEqual([1, 1, 1]);
});

test('a deleted Pod on an unreachable Node stays until the Node is marked as out of service', () => {
  const drive = withObjects(deployment('web', 2));
  drive.ask('control/setPower', { machine: 'w-1', on: false });
  drive.wait(60_000);
  const [pod] = podsOn(drive, 'w-1');
  drive.ask('deletePod', { namespace, name: pod ?? '', graceSeconds: 1 });
  drive.wait(600_000);
  expect(podsOn(drive, 'w-1')).toHaveLength(1);
  drive.ask('declareOutOfService', { node: 'w-1' });
  expect(podsOn(drive, 'w-1')).toHaveLength(0);
});
