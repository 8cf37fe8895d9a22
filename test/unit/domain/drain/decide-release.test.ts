import { describe, expect, test } from 'vitest';
import { decideRelease, releaseTimeoutMs } from '../../../../domain/drain/decide-release.ts';
import type { DrainPod } from '../../../../domain/drain/drain-pod.ts';
import type { WaitDecision } from '../../../../domain/drain/decide-volume-detach.ts';

const pod = (name: string, rest: Partial<DrainPod> = {}): DrainPod => ({
  namespace: 'shop',
  name,
  uid: name,
  mirror: false,
  emptyDir: false,
  phase: 'Running',
  ...rest,
});
const ending = pod('db-0', { deletingSince: 1, claims: ['shop/data'] });
const daemon = pod('logger', { claims: ['shop/logs'] });
const data = { name: 'pv-1', claim: 'shop/data' };
const logs = { name: 'pv-2', claim: 'shop/logs' };

describe('the wait for Pods and volumes of a Node that is out of service', () => {
  type Facts = Parameters<typeof decideRelease>[0];
  const rows: readonly (readonly [string, Partial<Facts>, WaitDecision])[] = [
    ['ends at once if there are none', {}, { action: 'done' }],
    ['waits for a Pod that is terminating', { pods: [ending] }, { action: 'wait', waitingFor: ['Pod shop/db-0 to be deleted'] }],
    [
      'waits for a volume after its Pod is gone',
      { attached: [data] },
      { action: 'wait', waitingFor: ['pv-1 (PersistentVolumeClaim shop/data) to be detached'] },
    ],
    [
      "does not wait for a DaemonSet's Pod and volume, which stay as long as the Node",
      { pods: [daemon], attached: [logs] },
      { action: 'done' },
    ],
    [
      'does not wait for a mirror Pod, which no kubelet can end',
      { pods: [pod('etcd', { mirror: true, deletingSince: 1 })] },
      { action: 'done' },
    ],
    [
      'continues until just before the timeout',
      { pods: [ending, daemon], elapsedMs: releaseTimeoutMs - 1 },
      { action: 'wait', waitingFor: ['Pod shop/db-0 to be deleted'] },
    ],
    [
      'gives up at the timeout',
      { pods: [ending], attached: [data, logs], elapsedMs: releaseTimeoutMs },
      {
        action: 'giveUp',
        left: [
          'Pod shop/db-0 to be deleted',
          'pv-1 (PersistentVolumeClaim shop/data) to be detached',
          'pv-2 (PersistentVolumeClaim shop/logs) to be detached',
        ],
      },
    ],
  ];
  test.each(rows)("the wait for an out-of-service Node's Pods and volumes %s", (_name, facts, decision) => {
    expect(decideRelease({ pods: [], attached: [], elapsedMs: 0, ...facts })).toEqual(decision);
  });
});
