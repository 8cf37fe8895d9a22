import { describe, expect, test } from 'vitest';
import { decideDrain, decidePod, type PodDecision } from '../../../../domain/drain/decide-drain.ts';
import type { DrainPod, EvictionAnswer } from '../../../../domain/drain/drain-pod.ts';
import { judgeNode } from '../../../../domain/drain/node-reachability.ts';

const web: DrainPod = {
  namespace: 'shop',
  name: 'web-1',
  uid: 'uid-web-1',
  controller: { kind: 'ReplicaSet', name: 'web' },
  mirror: false,
  emptyDir: false,
  phase: 'Running',
};
const pod = (facts: Partial<DrainPod>): DrainPod => ({ ...web, ...facts });
const { controller: _controller, ...bare } = web;
const numbered = (index: number): DrainPod => pod({ name: `web-${index}`, uid: `uid-web-${index}` });

describe('what a drain does with a Pod', () => {
  type Row = readonly [string, DrainPod, Readonly<Record<'answers' | 'silent' | 'lost', PodDecision['action']>>];
  const evicted = { answers: 'evict', silent: 'evict', lost: 'delete' } as const;
  const left = { answers: 'leave', silent: 'leave', lost: 'leave' } as const;
  const rows: readonly Row[] = [
    ["a ReplicaSet's Pod is evicted, or deleted if its Node is lost", web, evicted],
    ["a DaemonSet's Pod stays", pod({ controller: { kind: 'DaemonSet', name: 'kube-proxy' } }), left],
    ['a static Pod stays', pod({ mirror: true, controller: { kind: 'Node', name: 'w-1' } }), left],
    ['a Pod with an emptyDir is evicted, or deleted if its Node is lost', pod({ emptyDir: true }), evicted],
    ['a Pod without a controller is evicted, or deleted if its Node is lost', bare, evicted],
    ['a Pending Pod is evicted, or deleted if its Node is lost', pod({ phase: 'Pending' }), evicted],
    ['a Pod in the phase Unknown is evicted, or deleted if its Node is lost', pod({ phase: 'Unknown' }), evicted],
    ['a Pod that has succeeded stays', pod({ phase: 'Succeeded' }), left],
    ['a Pod that has failed stays', pod({ phase: 'Failed' }), left],
    [
      'a terminating Pod is waited for only while its kubelet answers',
      pod({ deletingSince: 1000 }),
      { answers: 'wait', silent: 'leave', lost: 'leave' },
    ],
  ];
  test.each(rows)('in a drain, %s', (_name, subject, actions) => {
    for (const reachability of ['answers', 'silent', 'lost'] as const) {
      expect(decidePod(subject, reachability).action).toBe(actions[reachability]);
    }
  });

  test('the decision to evict a Pod warns if its emptyDir data is lost or no controller recreates it', () => {
    expect(decidePod({ ...bare, emptyDir: true }, 'answers').reasons).toEqual([
      'no controller recreates the Pod',
      "the Pod's emptyDir data is lost",
    ]);
    expect(decidePod(web, 'answers').reasons).toEqual([]);
  });
});

function round(
  pods: readonly DrainPod[],
  facts: { readonly answers?: Readonly<Record<string, EvictionAnswer>>; readonly elapsedMs?: number; readonly timeoutMs?: number } = {},
) {
  const { answers = {}, elapsedMs = 0, ...limit } = facts;
  return decideDrain({
    decisions: pods.map((subject) => decidePod(subject, 'answers')),
    answers: new Map(Object.entries(answers)),
    elapsedMs,
    ...limit,
  });
}

const refused: EvictionAnswer = {
  kind: 'refused',
  budgets: ['web'],
  message: "Cannot evict pod as it would violate the pod's disruption budget.",
};

describe("whether a drain can rely on a Node's kubelet to terminate Pods", () => {
  const [since, minutes] = [Date.UTC(2026, 10, 20), 60_000];
  test.each([
    ['counts as responsive if it is Ready', 'True', 'running', 60, 'answers'],
    ['counts as responsive if its kubelet reports that it is not Ready', 'False', 'running', 60, 'answers'],
    ['is not yet lost after one minute without a report, so PodDisruptionBudgets still apply', 'Unknown', 'running', 1, 'silent'],
    ['counts as lost after five minutes without a report', 'Unknown', 'running', 5, 'lost'],
    ['counts as lost at once if its Machine is switched off', 'Unknown', 'stopped', 0, 'lost'],
    ['is not waited for if its Machine is gone, although it is still Ready', 'True', 'absent', 60, 'silent'],
    ['counts as lost at once if its Machine is gone', 'Unknown', 'absent', 0, 'lost'],
  ] as const)('in a drain, the Node %s', (_name, ready, machine, after, reachability) => {
    expect(judgeNode({ node: { ready, readySince: since }, machine, now: since + after * minutes })).toBe(reachability);
  });

  test('a running Machine that never had a Node counts as responsive', () => {
    expect(judgeNode({ machine: 'running', now: since })).toBe('answers');
  });
});

describe('a drain', () => {
  test('a drain is done once only DaemonSet Pods and finished Pods are left', () => {
    expect(round([pod({ controller: { kind: 'DaemonSet', name: 'kube-proxy' } }), pod({ phase: 'Succeeded' })])).toMatchObject({
      action: 'done',
    });
    expect(round([])).toEqual({ action: 'done', reasons: [] });
  });

  type Row = readonly [string, Parameters<typeof round>, object];
  const rows: readonly Row[] = [
    ['waits for a Pod that is terminating', [[pod({ deletingSince: 1000 })]], { action: 'again', waitingFor: 'Pod shop/web-1 to end' }],
    [
      'waits for a Pod that was just evicted',
      [[web], { answers: { 'uid-web-1': { kind: 'accepted' } } }],
      { action: 'again', waitingFor: 'Pod shop/web-1 to end' },
    ],
    [
      'names the PodDisruptionBudget that refuses an eviction',
      [[web], { answers: { 'uid-web-1': refused } }],
      { action: 'again', waitingFor: 'Pod shop/web-1: PodDisruptionBudget web allows no disruption now' },
    ],
    [
      'reports an eviction that fails with a 409 conflict, and tries again',
      [[web], { answers: { 'uid-web-1': { kind: 'failed', message: '409: the object has been modified' } } }],
      { action: 'again', waitingFor: 'Pod shop/web-1: 409: the object has been modified' },
    ],
    [
      'fails for a Pod with several PodDisruptionBudgets, because waiting cannot help',
      [[web], { answers: { 'uid-web-1': { kind: 'several', message: 'This pod has more than one PodDisruptionBudget' } } }],
      { action: 'giveUp', reasons: ['Pod shop/web-1: This pod has more than one PodDisruptionBudget'] },
    ],
    [
      'is still waiting 1 ms before nodeDrainTimeout',
      [[web], { answers: { 'uid-web-1': refused }, timeoutMs: 60_000, elapsedMs: 59_999 }],
      { action: 'again' },
    ],
    [
      'gives up at nodeDrainTimeout',
      [[web], { answers: { 'uid-web-1': refused }, timeoutMs: 60_000, elapsedMs: 60_000 }],
      { action: 'timeout', reasons: ['Pod shop/web-1: PodDisruptionBudget web allows no disruption now'] },
    ],
    ['treats a timeout of 0 as no timeout', [[web], { timeoutMs: 0, elapsedMs: 86_400_000 }], { action: 'again' }],
    [
      'names only the first three of the Pods that it waits for',
      [[1, 2, 3, 4, 5].map(numbered)],
      { waitingFor: 'Pod shop/web-1 to end; Pod shop/web-2 to end; Pod shop/web-3 to end; and 2 more' },
    ],
  ];
  test.each(rows)('a drain %s', (_name, parameters, progress) => {
    expect(round(...parameters)).toMatchObject(progress);
  });
});
