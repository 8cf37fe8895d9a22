import { describe, expect, test } from 'vitest';
import { decideVolumeDetach, type VolumeDetachFacts, type WaitDecision } from '../../../../domain/drain/decide-volume-detach.ts';

const data = { name: 'pv-1', claim: 'shop/data' };
const logs = { name: 'pv-2', claim: 'kube-system/logs' };

describe('volumes of a Machine that is being removed', () => {
  type Row = readonly [string, Partial<VolumeDetachFacts>, Partial<WaitDecision>];
  const rows: readonly Row[] = [
    ['are not waited for if there are none', {}, { action: 'done' }],
    [
      'are waited for while one is attached',
      { attached: [data] },
      { action: 'wait', waitingFor: ['pv-1 (PersistentVolumeClaim shop/data)'] },
    ],
    ['are waited for even if no claim names them', { attached: [{ name: 'pv-9' }] }, { action: 'wait', waitingFor: ['pv-9'] }],
    [
      "are not waited for if they belong to a DaemonSet's Pod",
      { attached: [logs], claimsOfLeftPods: ['kube-system/logs'] },
      { action: 'done' },
    ],
    [
      "are waited for beside a DaemonSet's volume, which is ignored",
      { attached: [data, logs], claimsOfLeftPods: ['kube-system/logs'] },
      { action: 'wait', waitingFor: ['pv-1 (PersistentVolumeClaim shop/data)'] },
    ],
    [
      'are not waited for if the Node does not answer',
      { attached: [data], reachable: false },
      { action: 'giveUp', left: ['pv-1 (PersistentVolumeClaim shop/data)'] },
    ],
    ['are waited for until just before the timeout', { attached: [data], timeoutMs: 60_000, elapsedMs: 59_999 }, { action: 'wait' }],
    [
      'are given up at the timeout',
      { attached: [data], timeoutMs: 60_000, elapsedMs: 60_000 },
      { action: 'giveUp', left: ['pv-1 (PersistentVolumeClaim shop/data)'] },
    ],
    ['are still waited for after a day without a timeout', { attached: [data], elapsedMs: 86_400_000 }, { action: 'wait' }],
    ['are waited for without limit if the timeout is 0', { attached: [data], timeoutMs: 0, elapsedMs: 86_400_000 }, { action: 'wait' }],
  ];
  test.each(rows)('%s', (_name, facts, decision) => {
    expect(decideVolumeDetach({ attached: [], claimsOfLeftPods: [], reachable: true, elapsedMs: 0, ...facts })).toMatchObject(decision);
  });
});
