import { describe, expect, test } from 'vitest';
import { resultOf } from '../../../../domain/commands/command.ts';
import { decide, type CommandName, type Requests } from '../../../../domain/commands/commands.ts';
import { beginMaintenance, decideMaintenance, maintenanceRetries } from '../../../../domain/commands/maintain.ts';
import { beginRemediations } from '../../../../domain/commands/remediate.ts';
import { recordHealth } from '../../../../domain/health/record-health.ts';
import { currentNotices } from '../../../../domain/notices/decide-notices.ts';
import { stepsToStop } from '../../../../domain/progress/steps-to-stop.ts';
import { nextDue } from '../../../../domain/rollout/decide-due.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import type { HealthReport } from '../../../../domain/state/control-plane-health.ts';
import { nextForLost } from '../../../../domain/status/lost-next.ts';
import { waysOutOf } from '../../../../domain/status/ways-out.ts';
import { healthyFacts } from '../../../healthy-facts.ts';
import { withControlPlane } from '../rollout/support/desired-changes.ts';
import { controlPlaneOwner, madeFrom, poolOwner, wholeCluster } from '../rollout/support/rolling.ts';
import { accepted, now } from '../support/clusters.ts';
import { actor } from '../support/commands.ts';
import { pass as onePass } from '../support/lifecycle.ts';
import { endSteps, starts, startStep, withMember } from '../support/steps.ts';
import { tryCommand } from '../support/try-command.ts';

const hour = 3_600_000;
const day = 24 * hour;
const whole = wholeCluster();
const expiring = [{ kind: 'machine', name: 'cp-1', endsAt: now + 59 * day }] as const;
const space = (dbBytes: number) => ({ etcdSpace: { dbBytes, quotaBytes: 100 } });
const evidence = { at: 'somewhere', error: 'KubeadmFailedError', message: 'kubeadm exited with 1', attempts: 1 };

const after = <Name extends CommandName>(state: ClusterState, name: Name, request: Requests[Name]): ClusterState =>
  accepted(decide(name, state, request, now));
const told = (state: ClusterState, report: Partial<HealthReport>, at = now): ClusterState =>
  recordHealth(state, { uid: state.identity.uid, lost: [], measuredAt: at, ...report }, at);
/** Runs one pass of the cluster workflow over a healthy cluster. */
const pass = (state: ClusterState, at = now): ClusterState => onePass(beginMaintenance(state, at), at, healthyFacts(state.machines)).state;
const phases = ({ operations }: ClusterState) => operations.slice(1).map(({ verb, phase }) => `${verb} ${phase}`);
const noticeKinds = (state: ClusterState) => currentNotices(state, now).map(({ kind }) => kind);

/** Returns the next rollout of a single control plane with certificatesExpiryDays. */
function dueOfOnly(infrastructure: ClusterState['desired']['controlPlane']['infrastructure']) {
  const state = wholeCluster(1);
  const desired = withControlPlane({ infrastructure, rollout: { certificatesExpiryDays: 30 } })(state.desired);
  return nextDue({ ...state, desired, machines: madeFrom(desired, state.machines) }, now);
}

const renewing = pass(told(whole, { expiring }));
const blocked = endSteps(renewing, { kind: 'blocked', evidence });
const defragmentedTo = (etcdBytes: number) => endSteps(pass(told(whole, space(85))), { kind: 'done', etcdBytes });

describe('whether the health watch starts a maintenance', () => {
  test.for<readonly [string, ClusterState, 'renew' | 'defrag', string]>([
    ['a healthy cluster', whole, 'renew', 'none'],
    ['certificates that expire', told(whole, { expiring }), 'renew', 'start'],
    ['certificates that have expired, and with them the quorum', told(whole, { expiring, quorumLost: 'no majority' }), 'renew', 'start'],
    ['an authority that expires', told(whole, { expiring: [{ kind: 'authority', name: 'cp-1', endsAt: now }] }), 'renew', 'none'],
    ['certificates of a stopped Machine', told(whole, { expiring, lost: [{ name: 'cp-1', state: 'stopped' }] }), 'renew', 'none'],
    ['a paused cluster', told(after(whole, 'pause', { actor, paused: true }), { expiring }), 'renew', 'none'],
    ['a renewal that is under way', renewing, 'renew', 'none'],
    ['a renewal that is Blocked', blocked, 'renew', 'wait'],
    ['an etcd near its quota', told(whole, space(80)), 'defrag', 'start'],
    ['an etcd that has not grown since its defragmentation', told(defragmentedTo(82), space(84), now + 1), 'defrag', 'none'],
    ['an etcd that has grown since', told(defragmentedTo(82), space(90), now + 1), 'defrag', 'start'],
    ['an alarm', told(defragmentedTo(98), { etcdSpace: { dbBytes: 100, quotaBytes: 100, alarm: true } }, now + 1), 'defrag', 'start'],
    [
      'a reading from before the defragmentation',
      told(defragmentedTo(10), { ...space(85), measuredAt: now - 1 }, now + 1),
      'defrag',
      'none',
    ],
  ])('%s', ([, state, verb, action]) => {
    expect(decideMaintenance(state, verb, now).action).toBe(action);
  });

  test('a Blocked renewal is superseded by a new one after six hours', () => {
    expect(maintenanceRetries(blocked, now)).toEqual([now + 6 * hour]);
    expect(phases(pass(blocked, now + 6 * hour))).toEqual(['renew Superseded', 'renew Running']);
  });

  test('people get a notice only if no maintenance is under way, or it has not helped', () => {
    expect(noticeKinds(renewing)).toEqual([]);
    expect(noticeKinds(blocked)).toEqual(['Blocked', 'CertificatesExpire']);
    expect(noticeKinds(pass(told(whole, space(85))))).toEqual([]);
    expect(noticeKinds(pass(told(defragmentedTo(82), space(84), now + 1)))).toEqual(['EtcdFull']);
  });
});

describe('a renewal of certificates', () => {
  test('ends with its step, and a reading from before does not start another', () => {
    const done = endSteps(renewing, { kind: 'done', renewed: ['cp-1', 'cp-2'] });
    expect(done.machines.map(({ renewedAt }) => renewedAt)).toEqual([now, now, undefined, undefined, undefined]);
    expect(phases(pass(told(done, { expiring, measuredAt: now - 1 }, now + 1)))).toEqual(['renew Succeeded']);
  });

  test('takes the place of the rollout of certificatesExpiryDays only if the Machine cannot be replaced', () => {
    expect(dueOfOnly({ extraMounts: [] })).toBeDefined();
    expect(dueOfOnly({ extraMounts: [], ssh: {} })).toBeUndefined();
  });

  test('holds remediations, because it may cure what they would restart', () => {
    const nodes = [{ machine: 'cp-1', signal: 'APIServerDown', message: '' }] as const;
    expect(beginRemediations(told(whole, { nodes }), now + hour).remediations).toHaveLength(1);
    const down = told(renewing, { nodes, expiring });
    expect(beginRemediations(down, now + hour).remediations).toBeUndefined();
    // The health watch needs more than a minute to confirm that the API server is back.
    const done = endSteps(down, { kind: 'done', renewed: ['cp-1'] }, [], now + hour);
    expect(beginRemediations(done, now + hour + 90_000).remediations).toBeUndefined();
    expect(beginRemediations(done, now + hour + 120_000).remediations).toHaveLength(1);
  });

  test.for([
    [now, 'slipway certs renew'],
    [now + 1, 'slipway recover'],
  ] as const)('is advised in place of a recovery if the quorum was lost after the certificates had expired', ([endsAt, command]) => {
    const state = told(whole, { expiring: [{ kind: 'machine', name: 'cp-1', endsAt }], quorumLost: 'no majority' });
    expect(nextForLost({ state }, now + 3_600_000)).toMatchObject([{ command: expect.stringContaining(command) }]);
  });

  test('is followed by a second command, and stopped by a cancel or a delete', () => {
    expect(resultOf(decide('renewCertificates', renewing, { actor }, now))).toBe('attached');
    expect(stepsToStop(renewing)).toEqual([]);
    expect(stepsToStop(after(renewing, 'cancel', { actor, operationId: 'demo-renew-2' }))).toHaveLength(1);
    expect(stepsToStop(after(renewing, 'delete', { actor, prepared: [] }))).toHaveLength(1);
  });

  test('that is Blocked suggests commands that work', async () => {
    const next = blocked.operations.slice(-1).flatMap((operation) => waysOutOf(blocked, operation));
    expect(await Promise.all(next.map((command) => tryCommand(blocked, command, now)))).toEqual(['resumed resume', 'changed resume']);
  });
});

describe('a maintenance beside other operations', () => {
  const restarting = after(whole, 'restart', { actor, owner: controlPlaneOwner });
  const removing = startStep(restarting, 'RemoveMachine', 'cp-3');
  const alarmed = withMember(healthyFacts(whole.machines), 'cp-1', { alarms: ['NOSPACE'] });

  test('supersedes none, and no other step starts while its own runs', () => {
    const scaling = after(whole, 'scale', { actor, owner: poolOwner, replicas: 1 });
    const both = after(after(scaling, 'defragmentEtcd', { actor }), 'renewCertificates', { actor });
    expect(starts(both)).toEqual(['DefragmentEtcd']);
    expect(starts(pass(both))).toEqual([]);
    const second = pass(endSteps(pass(both), { kind: 'done' }));
    expect(phases(second)).toEqual(['scale Running', 'defrag Succeeded', 'renew Running']);
    expect(starts(endSteps(second, { kind: 'done' }))).toEqual([expect.stringContaining('RemoveMachine w-')]);
  });

  test.for(['renewCertificates', 'defragmentEtcd'] as const)('lets a stopped Machine be started during %s', (command) => {
    const stopped = told(pass(after(whole, command, { actor })), { lost: [{ name: 'cp-1', state: 'stopped' }] });
    expect(starts(beginRemediations(stopped, now))).toEqual(['RestartMachine cp-1']);
  });

  test('waits for a step of the control plane, unless that may be waiting for the maintenance', () => {
    const [renew, defragment] = [after(removing, 'renewCertificates', { actor }), after(removing, 'defragmentEtcd', { actor })];
    expect(starts(renew)).not.toContain('RenewCertificates');
    expect(starts(told(renew, { unseen: 'certificate has expired' }))).toEqual(['RenewCertificates']);
    expect(starts(defragment)).not.toContain('DefragmentEtcd');
    expect(starts(defragment, alarmed)).toEqual(['DefragmentEtcd']);
  });

  test('a defragmentation that waits for an unhealthy member lets other operations go on', () => {
    const both = after(after(whole, 'scale', { actor, owner: poolOwner, replicas: 1 }), 'defragmentEtcd', { actor });
    expect(starts(both, withMember(healthyFacts(whole.machines), 'cp-2', { healthy: false }))).toEqual([
      expect.stringContaining('RemoveMachine w-'),
    ]);
  });
});
