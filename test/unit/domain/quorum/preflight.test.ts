import { describe, expect, test } from 'vitest';
import { preflight, type PreflightRequest } from '../../../../domain/quorum/preflight.ts';
import type { ControlPlaneMachine, ControlPlaneView } from '../../../../domain/quorum/control-plane-view.ts';
import { now } from '../support/clusters.ts';
import { components, controlPlane, dead, learner, member, running, unstarted, view } from './support/control-plane.ts';
import { defined } from '../../../../api/defined.ts';

const cp4 = controlPlane('cp-4', 'Provisioned');
const [cp1, cp2, cp3] = [controlPlane('cp-1'), controlPlane('cp-2'), controlPlane('cp-3')] as const;
const broken = controlPlane('cp-2', 'Running', { conditions: components({ APIServerPodHealthy: 'False' }) });
const sick = controlPlane('cp-2', 'Running', { conditions: components({ ControllerManagerPodHealthy: 'False' }) });
const up: PreflightRequest = { kind: 'scaleUp', machine: cp4 };
const missed: PreflightRequest = { kind: 'scaleUp', machine: cp4, isMissed: true };
const down: PreflightRequest = { kind: 'scaleDown', machine: cp1 };
const remediate: PreflightRequest = { kind: 'remediate', machine: cp2 };
/** Returns three control planes. The etcd members of the named Machines do not answer. */
const withDead = (...names: readonly string[]) =>
  view(running(3), { members: running(3).map(({ name }) => (names.includes(name) ? dead(name) : member(name))) });
/** Returns a one-member control plane with the given etcd version, which a Machine with Kubernetes v1.34.4 is about to join. */
const upgrading = (version?: string, imageTag?: string) =>
  view([cp1], { members: [member('cp-1', defined({ version }))], joining: { version: 'v1.34.4', ...defined({ imageTag }) } });
const unknown = { known: false, reason: 'etcdctl: context deadline exceeded', at: now } as const;

describe('preflight checks of the control plane', () => {
  test('preflight checks run in a fixed order before a control plane is added', () => {
    expect(preflight(view(running(3)), up).checks.map(({ type }) => type)).toEqual([
      'CertificatesAvailable',
      'NoMachineDeleting',
      'NoChangeInFlight',
      'NodeExists',
      'APIServerPodHealthy',
      'ControllerManagerPodHealthy',
      'SchedulerPodHealthy',
      'EtcdPodHealthy',
      'EtcdMembersKnown',
      'EtcdHasQuorum',
      'EtcdMemberHealthy',
      'EtcdMembersMatchMachines',
      'EtcdTargetHealthy',
      'EtcdAcceptsMember',
    ]);
  });

  test('preflight checks run in a fixed order before a healthy control plane is removed', () => {
    expect(preflight(view(running(3)), down).checks.map(({ type }) => type)).toEqual([
      'NoMachineDeleting',
      'NoChangeInFlight',
      'MoreThanOneReplica',
      'NodeExists',
      'APIServerPodHealthy',
      'ControllerManagerPodHealthy',
      'SchedulerPodHealthy',
      'EtcdPodHealthy',
      'EtcdMembersKnown',
      'EtcdHasQuorum',
      'EtcdMemberHealthy',
      'EtcdMembersMatchMachines',
      'EtcdTargetHealthy',
    ]);
  });

  test('a shorter list of preflight checks runs, in a fixed order, before a broken control plane is removed', () => {
    expect(preflight(view(running(3)), remediate).checks.map(({ type }) => type)).toEqual([
      'NoChangeInFlight',
      'MoreThanOneReplica',
      'ControlPlaneOperational',
      'EtcdMembersKnown',
      'EtcdHasQuorum',
      'EtcdTargetHealthy',
    ]);
  });
});

describe('the preflight checks for adding or removing a control-plane Machine', () => {
  type Row = readonly [name: string, request: PreflightRequest, observed: ControlPlaneView, waitsFor: readonly string[]];
  const rows: readonly Row[] = [
    ['allow creating the first control plane', up, view([]), []],
    ['allow adding a Machine to a healthy control plane', up, view(running(3)), []],
    [
      "hold back adding a Machine while the cluster's certificates are missing",
      up,
      view(running(1), { certificates: 'False' }),
      ['CertificatesAvailable'],
    ],
    [
      'hold back adding a Machine if the certificates could not be checked',
      up,
      view(running(1), { certificates: 'Unknown' }),
      ['CertificatesAvailable'],
    ],
    ['hold back adding a Machine during a deletion', up, view([cp1, cp2, controlPlane('cp-3', 'Deleting')]), ['NoMachineDeleting']],
    [
      'hold back adding a Machine during another join',
      up,
      view(running(3), { inFlight: [{ machine: 'cp-5', change: 'add' }] }),
      ['NoChangeInFlight'],
    ],
    [
      'allow a join that repeats its checks while it is itself in flight',
      up,
      view(running(3), { inFlight: [{ machine: 'cp-4', change: 'add' }] }),
      [],
    ],
    ['hold back adding a Machine with an API server down', up, view([cp1, broken, cp3]), ['APIServerPodHealthy']],
    [
      'hold back adding a Machine while another one was not observed',
      up,
      view([cp1, controlPlane('cp-2', 'Running', { conditions: [] })]),
      ['NodeExists', 'APIServerPodHealthy', 'ControllerManagerPodHealthy', 'SchedulerPodHealthy', 'EtcdPodHealthy'],
    ],
    ['allow replacing a missing Machine while a controller manager is down', missed, view([cp1, sick]), []],
    ['hold back replacing a missing Machine if no other one is fully healthy', missed, view([broken, sick]), ['ControlPlaneOperational']],
    [
      'hold back replacing a missing Machine while an etcd member is dead',
      missed,
      view([cp1, sick, cp3], { members: [member('cp-1'), member('cp-2'), dead('cp-3')] }),
      ['EtcdMemberHealthy', 'EtcdTargetHealthy', 'EtcdAcceptsMember'],
    ],
    ['allow adding a Machine while the newest Machine still starts its API server', up, view([cp1, controlPlane('cp-2', 'Joined')]), []],
    ['allow adding a Machine while another Machine waits to join', up, view([cp1, controlPlane('cp-2', 'Provisioned')]), []],
    ['hold back adding a Machine if etcd was not observed', up, view(running(3), { etcd: unknown }), ['EtcdMembersKnown']],
    ['hold back adding a Machine if etcd lists no members', up, view(running(1), { members: [] }), ['EtcdMembersKnown']],
    [
      'hold back adding a Machine while an etcd member is dead',
      up,
      withDead('cp-3'),
      ['EtcdMemberHealthy', 'EtcdTargetHealthy', 'EtcdAcceptsMember'],
    ],
    ['hold back adding a Machine with two of three members dead', up, withDead('cp-2', 'cp-3'), ['EtcdHasQuorum']],
    [
      'hold back adding a Machine while etcd has an alarm',
      up,
      view(running(1), { members: [member('cp-1', { alarms: ['NOSPACE'] })] }),
      ['EtcdMemberHealthy', 'EtcdTargetHealthy', 'EtcdAcceptsMember'],
    ],
    [
      'hold back adding a Machine while etcd has a learner without a Machine',
      up,
      view([cp1], { members: [member('cp-1'), unstarted('cp-9')] }),
      ['EtcdMembersMatchMachines', 'EtcdTargetHealthy', 'EtcdAcceptsMember'],
    ],
    ['allow adding a Machine with etcd 3.6 to a member of 3.5.26', up, upgrading('3.5.26'), []],
    ['hold back adding a Machine with etcd 3.6 to a member of 3.5.25', up, upgrading('3.5.25'), ['EtcdUpgradeSafe']],
    ['hold back adding a Machine with etcd 3.6 to a member of unknown version', up, upgrading(), ['EtcdUpgradeSafe']],
    ['allow adding a Machine with the same etcd version', up, upgrading('3.5.24', '3.5.24-0'), []],
    [
      'allow resuming a join whose own member has not started',
      up,
      { ...view([cp1, cp4], { members: [member('cp-1', { version: '3.5.35' }), unstarted('cp-4')] }), joining: { version: 'v1.34.4' } },
      [],
    ],
    [
      'hold back adding a Machine while another one has no etcd member',
      up,
      view([cp1, cp2], { members: [member('cp-1')] }),
      ['EtcdMemberHealthy', 'EtcdMembersMatchMachines'],
    ],
    [
      'allow resuming a join whose etcd learner already exists',
      { kind: 'scaleUp', machine: controlPlane('cp-4', 'Bootstrapping') },
      view([cp1, controlPlane('cp-4', 'Bootstrapping')], { members: [member('cp-1'), unstarted('cp-4')] }),
      [],
    ],

    ['allow scaling down a healthy control plane', down, view(running(3)), []],
    ['allow removing a broken Machine in a scale-down', { kind: 'scaleDown', machine: broken }, view([cp1, broken, cp3]), []],
    ['hold back scaling down while another Machine is broken', down, view([cp1, broken, cp3]), ['APIServerPodHealthy']],
    [
      'hold back scaling down while the newest Machine still starts',
      down,
      view([cp1, cp2, controlPlane('cp-3', 'Joined', { conditions: components({ NodeExists: 'Unknown' }) })]),
      ['NodeExists'],
    ],
    ['hold back scaling down to no Machine', down, view([cp1]), ['MoreThanOneReplica', 'EtcdTargetHealthy']],
    [
      'hold back scaling down while a learner catches up',
      down,
      view([cp1, cp2, cp3], { members: [member('cp-1'), member('cp-2'), learner('cp-3')] }),
      ['EtcdMemberHealthy', 'EtcdTargetHealthy'],
    ],
    ['hold back scaling down while another member fails', down, withDead('cp-3'), ['EtcdMemberHealthy', 'EtcdTargetHealthy']],

    ['allow removing a dead Machine', remediate, withDead('cp-2'), []],
    ['hold back removing a Machine although another is dead', remediate, withDead('cp-3'), ['EtcdTargetHealthy']],
    ['hold back removing the only Machine', remediate, view([cp2]), ['MoreThanOneReplica', 'ControlPlaneOperational', 'EtcdTargetHealthy']],
    [
      'hold back removing the only Machine whose components are all healthy',
      remediate,
      view([controlPlane('cp-1', 'Running', { conditions: components({ SchedulerPodHealthy: 'False' }) }), cp2]),
      ['ControlPlaneOperational'],
    ],
    ['allow removing a Machine whose member is gone already', remediate, view([cp1, cp2], { members: [member('cp-1')] }), []],
    [
      'allow removing the first of two dead Machines out of five',
      remediate,
      view(running(5), { members: [member('cp-1'), dead('cp-2'), dead('cp-3'), member('cp-4'), member('cp-5')] }),
      [],
    ],
  ];
  test.each(rows)('the preflight checks of a control-plane change %s', (_name, request, observed, waitsFor) => {
    const result = preflight(observed, request);
    expect(result.checks.filter(({ status }) => status !== 'True').map(({ type }) => type)).toEqual(waitsFor);
    expect(result.action).toBe(waitsFor.length === 0 ? 'go' : 'wait');
    expect(result.reasons.length).toBeGreaterThan(0);
  });
});

function nodeExists(machines: readonly ControlPlaneMachine[]) {
  return preflight(view(machines), up).checks.find(({ type }) => type === 'NodeExists');
}

describe('messages of failed preflight checks', () => {
  test('a failed preflight check names the Machines or etcd members that cause it', () => {
    expect(preflight(view([cp1, broken, cp3], { members: [member('cp-1'), member('cp-2'), dead('cp-3')] }), up).reasons).toEqual([
      'APIServerPodHealthy: cp-2: APIServerPodHealthy is False',
      'EtcdMemberHealthy: cp-3: its etcd member does not answer',
      'EtcdTargetHealthy: etcd would have 4 voters, 2 of them unhealthy, quorum 3, no majority; member cp-3 is not healthy',
      'EtcdAcceptsMember: member cp-3 is not healthy',
    ]);
  });

  test('a preflight check is Unknown if one Machine could not be observed, but False if it fails on another Machine', () => {
    const unobserved = controlPlane('cp-2', 'Running', { conditions: components({ NodeExists: 'Unknown' }) });
    expect(nodeExists([cp1, unobserved])).toMatchObject({
      status: 'Unknown',
      reason: 'NotObserved',
      message: 'cp-2: NodeExists is Unknown',
    });
    expect(nodeExists([controlPlane('cp-1', 'Running', { conditions: components({ NodeExists: 'False' }) }), unobserved])).toMatchObject({
      status: 'False',
      message: 'cp-1: NodeExists is False; cp-2: NodeExists is Unknown',
    });
  });
});
