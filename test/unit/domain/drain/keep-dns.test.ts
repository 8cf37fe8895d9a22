import { expect, test } from 'vitest';
import { decidePods } from '../../../../domain/drain/decide-drain.ts';
import type { DrainPod } from '../../../../domain/drain/drain-pod.ts';
import { keepDns } from '../../../../domain/drain/keep-dns.ts';

const pending = (name: string): DrainPod => ({
  namespace: 'kube-system',
  name,
  uid: name,
  mirror: false,
  emptyDir: false,
  phase: 'Pending',
});
const starting = (name: string, node: string): DrainPod => ({ ...pending(name), node, phase: 'Running' });
const ready = (name: string, node: string): DrainPod => ({ ...starting(name, node), ready: true });
const [a, b] = [ready('a', 'drained'), ready('b', 'drained')];
const ending = { ...a, deletingSince: 1 };

test.for<[string, readonly DrainPod[], string, { elapsedMs?: number; timeoutMs?: number }?]>([
  ['both Pods are on the Node', [a, b], 'evict later'],
  ['the first one is ending, and its successor has no Node yet', [ending, b, pending('c')], 'wait later'],
  ['the successor is starting', [b, starting('c', 'other')], 'later'],
  ['the successor is ready', [ending, b, ready('c', 'other')], 'wait evict'],
  ['the Pod on another Node is ending', [b, { ...ready('c', 'other'), deletingSince: 1 }], 'later'],
  ['no Node can take the successor', [b, pending('c')], 'evict'],
  ['the other Pod has failed for good', [b, { ...starting('c', 'other'), phase: 'Failed' }], 'evict'],
  ['there is only one Pod', [a], 'evict'],
  ['none is ready', [starting('a', 'drained'), starting('b', 'drained')], 'evict evict'],
  ['the successor is not ready after 45 s', [b, starting('c', 'other')], 'evict', { elapsedMs: 45_000 }],
  ["half of the drain's time is used", [b, starting('c', 'other')], 'evict', { elapsedMs: 5000, timeoutMs: 10_000 }],
])('a drain keeps the DNS answering if it can: %s', ([, dnsPods, actions, round]) => {
  const decisions = decidePods(
    dnsPods.filter(({ node }) => node === 'drained'),
    'answers',
    { rules: [] },
  );
  expect(
    keepDns(decisions, { dnsPods, elapsedMs: 0, ...round })
      .map(({ action }) => action)
      .join(' '),
  ).toBe(actions);
});
