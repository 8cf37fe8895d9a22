import { describe, expect, test } from 'vitest';
import { decideVolumeDetach, type VolumeDetachFacts, type WaitDecision } from '../../../../domain/drain/decide-volume-detach.ts';

const data = { name: 'pv-1', claim: 'shop/data' };
const logs = { name: 'pv-2', claim: 'kube-system/logs' };

describe('before a Machine is removed, the wait for its volumes to detach', () => {
  type Row = readonly [string, Partial<VolumeDetachFacts>, Partial<WaitDecision>];
  const rows: readonly Row[] = [
    ['ends at once if none is attached', {}, { action: 'done' }],
    [
      'continues while a volume is attached',
      { attached: [data] },
      { action: 'wait', waitingFor: ['pv-1 (PersistentVolumeClaim shop/data)'] },
    ],
    ['includes a volume without a PersistentVolumeClaim', { attached: [{ name: 'pv-9' }] }, { action: 'wait', waitingFor: ['pv-9'] }],
    ["ignores the volume of a DaemonSet's Pod", { attached: [logs], claimsOfLeftPods: ['kube-system/logs'] }, { action: 'done' }],
    [
      "continues for an ordinary volume while it ignores that of a DaemonSet's Pod",
      { attached: [data, logs], claimsOfLeftPods: ['kube-system/logs'] },
      { action: 'wait', waitingFor: ['pv-1 (PersistentVolumeClaim shop/data)'] },
    ],
    [
      'gives up if the Node does not answer',
      { attached: [data], reachable: false },
      { action: 'giveUp', left: ['pv-1 (PersistentVolumeClaim shop/data)'] },
    ],
    ['continues until just before the timeout', { attached: [data], timeoutMs: 60_000, elapsedMs: 59_999 }, { action: 'wait' }],
    [
      'gives up at the timeout',
      { attached: [data], timeoutMs: 60_000, elapsedMs: 60_000 },
      { action: 'giveUp', left: ['pv-1 (PersistentVolumeClaim shop/data)'] },
    ],
    ['continues after a day if no timeout is set', { attached: [data], elapsedMs: 86_400_000 }, { action: 'wait' }],
    ['has no limit if the timeout is 0', { attached: [data], timeoutMs: 0, elapsedMs: 86_400_000 }, { action: 'wait' }],
  ];
  test.each(rows)("before a Machine's removal, the wait for its volumes to detach %s", (_name, facts, decision) => {
    expect(decideVolumeDetach({ attached: [], claimsOfLeftPods: [], reachable: true, elapsedMs: 0, ...facts })).toMatchObject(decision);
  });
});
