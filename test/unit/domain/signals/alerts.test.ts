import { describe, expect, test } from 'vitest';
import { breakfix } from '../../../../domain/commands/breakfix.ts';
import { beginRemediations } from '../../../../domain/commands/remediate.ts';
import { nextRemediation } from '../../../../domain/remediation/decide-remediation.ts';
import { alertedMachines } from '../../../../domain/remediation/find-alerted.ts';
import { remediationConditions } from '../../../../domain/remediation/conditions.ts';
import { currentAlerts, recordAlerts } from '../../../../domain/signals/alerts.ts';
import { signalsOf } from '../../../../domain/signals/signals.ts';
import type { AlertReport, MachineAlert } from '../../../../domain/state/alert.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import { wholeCluster } from '../rollout/support/rolling.ts';
import { machine, now, withMachine } from '../support/clusters.ts';
import { decide, minute, restarted, second, tells, withCheck } from '../remediation/support/unhealthy.ts';

const atRest = wholeCluster(3, 5);

/** A health report in which Slipway's own check finds the Node of Machine w-1 not Ready. */
const health = tells('Ready=False', 'w-1');

const alert = (signal: string, of: string, since = now, id = '1'): MachineAlert => ({
  machine: of,
  signal,
  id,
  message: `alert ${signal}`,
  since,
});
const report = (change: Partial<AlertReport>): AlertReport => ({ uid: atRest.identity.uid, firing: [], resolved: [], ...change });
const hear = (state: ClusterState, change: Partial<AlertReport>, at = now): ClusterState => recordAlerts(state, report(change), at);

describe('alerts from Alertmanager', () => {
  test.each([
    ['alert/KubeNodeNotReady', 'restarts the Machine', 'restart'],
    ['alert/KubeNodeUnreachable', 'restarts the Machine', 'restart'],
    ['alert/NodeRAIDDegraded', 'sets the Machine aside for manual repair', 'breakfix'],
    ['alert/NodeRAIDDiskFailure', 'sets the Machine aside for manual repair', 'breakfix'],
    ['alert/NodeClockSkewDetected', 'causes no repair', 'none'],
  ])('the remediation signal %s %s', (signal, _effect, action) => {
    const seen = signal.startsWith('alert/KubeNode') ? { ...atRest, health } : atRest;
    expect(decide(hear(seen, { firing: [alert(signal, 'w-1')] }), 'w-1', now).action).toBe(action);
  });

  test("an alert that Slipway's own check does not confirm is recorded, but repairs nothing", () => {
    const ready = hear(atRest, { firing: [alert('alert/KubeNodeNotReady', 'w-1')] });
    const rules = [{ signal: 'alert/KubeNodeNotReady', action: 'reprovision', afterSeconds: 0 }] as const;
    const eager = { ...ready, desired: { ...ready.desired, remediation: { rules } } };
    expect([decide(ready, 'w-1', now).action, decide(eager, 'w-1', now).action]).toEqual(['none', 'none']);
    expect(remediationConditions(ready, machine('w-1', 'Running'), now)).toMatchObject([
      { type: 'HealthCheckSucceeded', status: 'True', reason: 'AlertNotConfirmed', message: expect.stringContaining('KubeNodeNotReady') },
    ]);
    expect(decide({ ...eager, health }, 'w-1', now).action).toBe('reprovision');
  });

  test('a repeated alert changes nothing, and resolving an alert keeps other alerts of the same name', () => {
    const [first, other] = [alert('alert/NodeRAIDDiskFailure', 'w-1', now, 'md0'), alert('alert/NodeRAIDDiskFailure', 'w-1', now, 'md1')];
    const told = hear(atRest, { firing: [first, other] });
    expect(hear(told, { firing: [other] })).toBe(told);
    expect(hear(told, { resolved: [first] }).alerts).toEqual([{ ...other, heardAt: now }]);
    expect(hear(told, { resolved: [first, other] })).not.toHaveProperty('alerts');
    expect(hear(atRest, { resolved: [first] })).toBe(atRest);
  });

  test('an alert that is never resolved, as in a silenced group, expires 13 hours after Alertmanager last sent it', () => {
    const hour = 60 * minute;
    const firing = [alert('alert/KubeNodeNotReady', 'w-1')];
    const repeated = hear(hear(atRest, { firing }), { firing }, now + 12 * hour);
    expect(nextRemediation(repeated, now + 12 * hour)).toBe(now + 25 * hour);
    expect(beginRemediations(repeated, now + 25 * hour - 1)).toBe(repeated);
    expect(beginRemediations(repeated, now + 25 * hour)).not.toHaveProperty('alerts');
  });

  test('a cluster ignores alerts for another cluster with the same name and for Machines that are gone', () => {
    const firing = [alert('alert/KubeNodeNotReady', 'w-1')];
    expect(recordAlerts(atRest, report({ uid: 'another', firing }), now)).toBe(atRest);
    expect(hear(atRest, { firing: [alert('alert/KubeNodeNotReady', 'w-9')] })).toBe(atRest);
    const without = { ...hear(atRest, { firing }), machines: atRest.machines.filter(({ name }) => name !== 'w-1') };
    expect(signalsOf(without)).toEqual([]);
    expect(hear(without, { firing: [alert('alert/KubeNodeNotReady', 'w-2')] }).alerts).toHaveLength(1);
  });

  test('a cluster keeps only the newest of a thousand alerts', () => {
    const firing = Array.from({ length: 1000 }, (_, index) => alert('alert/DiskSlow', 'w-1', now, String(index)));
    const { alerts = [] } = hear(atRest, { firing });
    expect(alerts.length).toBeLessThan(300);
    expect(alerts.at(-1)?.id).toBe('999');
  });

  const recovered = restarted('w-1', now, now + minute);

  test("an alert from before the end of a Machine's successful restart causes no repair, but a newer one does", () => {
    const repaired = { ...atRest, remediations: [recovered] };
    const stale = hear(repaired, { firing: [alert('alert/KubeNodeNotReady', 'w-1', now + 30 * second)] }, now + 5 * minute);
    expect(decide(stale, 'w-1', now + 5 * minute).action).toBe('none');
    const next = hear({ ...repaired, health }, { firing: [alert('alert/KubeNodeNotReady', 'w-1', now + 20 * minute)] }, now + 20 * minute);
    expect(decide(next, 'w-1', now + 21 * minute)).toMatchObject({
      action: 'reprovision',
      reasons: [expect.any(String), 'it was restarted less than an hour ago'],
    });
  });

  test('a RAID alert from before a restart still sets the Machine aside for manual repair, because a restart does not fix a disk', () => {
    const state = hear({ ...atRest, remediations: [recovered] }, { firing: [alert('alert/NodeRAIDDegraded', 'w-1')] });
    expect(decide(state, 'w-1', now + 5 * minute).action).toBe('breakfix');
  });

  test('an alert from before a person returned the Machine to service no longer counts', () => {
    const state = hear(atRest, { firing: [alert('alert/NodeRAIDDegraded', 'w-1')] });
    const back = withMachine(state, 'w-1', { phaseSince: now + minute });
    expect(decide(back, 'w-1', now + 2 * minute).action).toBe('none');
  });

  test.each([
    ['alert/NodeRAIDDegraded', 15, 'is ignored, because the array rebuilds', 0],
    ['alert/NodeRAIDDegraded', 120, 'counts, because the array was whole before', 1],
    ['alert/NodeRAIDDiskFailure', 15, 'counts', 1],
  ])('%s that begins %i minutes after a return from breakfix %s', (signal, minutes, _what, count) => {
    const ticket = { machine: machine('w-9'), since: now, actor: 'slipway', reason: 'a disk has failed' };
    const returned = breakfix({ ...atRest, breakfix: [ticket] }, { actor: 'ada', machine: 'w-9', how: 'return' }, now);
    const since = now + minutes * minute;
    const state = returned.action === 'accept' ? hear(returned.state, { firing: [alert(signal, 'w-9', since)] }, since) : undefined;
    expect(state && currentAlerts(state)).toHaveLength(count);
  });

  test('for alerts based on Node conditions, a MachineHealthCheck decides how long the condition may last', () => {
    const checked = withCheck(atRest, { nodeConditions: [{ type: 'Ready', status: 'Unknown', timeoutSeconds: 3600 }] });
    expect(decide(hear(checked, { firing: [alert('alert/KubeNodeNotReady', 'w-1')] }), 'w-1', now).action).toBe('none');
    expect(decide(hear(checked, { firing: [alert('alert/NodeRAIDDegraded', 'w-1')] }), 'w-1', now).action).toBe('breakfix');
  });
});

describe('finding the Machine that an alert belongs to', () => {
  const demo = { identity: { name: 'demo' }, machines: [machine('w-1'), machine('w-2')] };
  const other = { identity: { name: 'other' }, machines: [machine('w-3'), { ...machine('w-4'), address: machine('w-1').address }] };
  const find = alertedMachines([demo, other]);
  const address = machine('w-2').address;

  test.each<readonly [string, Readonly<Record<string, string>>, string | undefined]>([
    ['by the label node, as kube-state-metrics sets it', { node: 'w-2', instance: '10.244.0.7:8443' }, 'w-2'],
    ["by the label instance, if it is a Node's name", { instance: 'w-3' }, 'w-3'],
    ['by the label instance, if it is an address with a port', { instance: `${address}:9100` }, 'w-2'],
    ['by exported_node, because node then names where kube-state-metrics runs', { node: 'w-1', exported_node: 'w-2' }, 'w-2'],
    ['only in the cluster that its label names', { cluster: 'other', instance: `${machine('w-1').address}:9100` }, 'w-4'],
    ['none in another cluster', { cluster: 'elsewhere', node: 'w-1' }, undefined],
    ['none if several Machines match', { instance: `${machine('w-1').address}:9100` }, undefined],
    ['none if the label node names an unknown Node, whatever other labels say', { node: 'theirs', instance: 'w-1' }, undefined],
    ['none without a matching label', { job: 'kubelet' }, undefined],
  ])('an alert is matched to a Machine %s', (_how, labels, name) => {
    expect(find(labels)?.machine.name).toBe(name);
  });
});
