import { describe, expect, test } from 'vitest';
import type { ControlPlaneMachine, ControlPlaneView } from '../../../../domain/quorum/control-plane-view.ts';
import type { EtcdMember } from '../../../../domain/quorum/etcd-member.ts';
import { planControlPlane } from '../../../../domain/scale/plan-control-plane.ts';
import { planRemoval, type RemovalStage } from '../../../../domain/scale/plan-removal.ts';
import { components, controlPlane, dead, learner, member, running, unstarted, view } from '../quorum/support/control-plane.ts';
import { now } from '../support/clusters.ts';
import { hasJoined } from '../../../../domain/state/machine.ts';
import { automatic } from '../../../../domain/state/operation.ts';
import { defined } from '../../../../api/defined.ts';

/** Each test recreates one moment of a known bug in another project, such as Cluster API, and checks Slipway's decision there. */

const next = (observed: ControlPlaneView, replicas: number) => planControlPlane(observed, { replicas, failureDomains: [] }).next;
const free = (observed: ControlPlaneView, replicas: number) => planControlPlane(observed, { replicas, failureDomains: [] }).free;
const actions = (observed: ControlPlaneView, replicas: number) => free(observed, replicas).map(({ action }) => action);
const [cp1, cp2, cp3] = [controlPlane('cp-1'), controlPlane('cp-2'), controlPlane('cp-3')] as const;
const leading = member('cp-1', { leader: true });
const deletion = { actor: 'ada@laptop', at: now };
const joining = (name: string) => [{ machine: name, change: 'add' }] as const;

/** Returns a control plane with a healthy etcd voter for each joined Machine, led by cp-1. `special` replaces or adds etcd members. */
function led(machines: readonly ControlPlaneMachine[], ...special: readonly EtcdMember[]): ControlPlaneView {
  const usual = machines.filter(hasJoined).map(({ name }) => member(name, { leader: name === 'cp-1' }));
  return view(machines, { members: [...usual.filter(({ id }) => !special.some((other) => other.id === id)), ...special] });
}

const waits = { action: 'wait' };
const joins = (machine: string) => ({ action: 'join', machine });
const removes = (machine: string, stage?: RemovalStage['stage']) => ({ action: 'removeMachine', machine, ...defined({ stage }) });

test('while etcd has an alarm, the reason for waiting says how to clear it', () => {
  const full = member('cp-1', { leader: true, healthy: false, alarms: ['NOSPACE'] });
  expect(next(view([cp1], { members: [full] }), 3)).toMatchObject({
    action: 'wait',
    reasons: [expect.stringMatching(/cp-1.*alarm NOSPACE.*slipway etcd defrag/)],
  });
});

test('if only Machines in Deleting are left of the voters, the planner stops and names the recovery', () => {
  const machines = [controlPlane('cp-1', 'Deleting'), controlPlane('cp-2', 'Deleting'), controlPlane('cp-4', 'Provisioned')];
  expect(next(view(machines, { members: [leading, member('cp-2')] }), 1)).toMatchObject({
    action: 'stop',
    reasons: [expect.stringContaining('slipway recover')],
  });
});

test('of two remediated control planes, the one that can be spared goes first', () => {
  const remediated = { deletion: { actor: automatic, at: now } };
  const machines = [
    { ...cp1, ...remediated },
    { ...cp2, ...remediated, conditions: components({ NodeExists: 'False', APIServerPodHealthy: 'False' }) },
  ];
  expect(next(led([...machines, controlPlane('cp-3', 'Provisioned')]), 1)).toMatchObject(removes('cp-2'));
});

describe('a join that failed leaves its learner behind (CAPI#13221, #13667)', () => {
  const [ready, halfway] = [controlPlane('cp-3', 'Provisioned'), controlPlane('cp-4', 'Bootstrapping')];

  test('if a failed join has left an etcd learner whose Machine is gone, the learner is removed before another Machine joins', () => {
    expect(next(led([cp1, ready], unstarted('cp-2')), 3)).toMatchObject({ action: 'removeMember', memberId: 'id-cp-2' });
  });

  test('if the Machine of a leftover etcd learner still exists, its join continues before any other', () => {
    expect(next(led([cp1, ready, halfway], unstarted('cp-4')), 3)).toMatchObject(joins('cp-4'));
  });

  test('if the Machine of a leftover etcd learner is to be removed, the learner is removed first', () => {
    expect(next(led([cp1, { ...halfway, deletion }], unstarted('cp-4')), 1)).toMatchObject(removes('cp-4', 'removeMember'));
  });

  test('if etcd has a leftover learner and a dead voter, the learner is removed first', () => {
    const observed = led([cp1, cp2, { ...cp3, gone: true }, halfway], dead('cp-3'), unstarted('cp-4'));
    expect(next(observed, 3)).toMatchObject({ action: 'removeMember', memberId: 'id-cp-4' });
  });

  test('the planner removes an outdated control plane that stopped half-way through its join before it creates another', () => {
    expect(next(led([cp1, cp2, { ...halfway, outdated: true }], member('cp-4')), 3)).toMatchObject(removes('cp-4'));
  });
});

test("a missing control plane joins although another one's controller manager is unhealthy, because waiting could last for ever", () => {
  const sick = controlPlane('cp-2', 'Running', { conditions: components({ ControllerManagerPodHealthy: 'False' }) });
  expect(next(view([cp1, sick, controlPlane('cp-4', 'Provisioned', { prepared: true })]), 3)).toMatchObject(joins('cp-4'));
});

describe('a broken control plane that is to be replaced and is still an etcd voter', () => {
  const conditions = components({ APIServerPodHealthy: 'False' });
  const first = { ...cp1, conditions, deletion };
  const second = { ...cp2, conditions, deletion };
  const coming = controlPlane('cp-4', 'Provisioned', { prepared: true });
  test.each<readonly [string, readonly ControlPlaneMachine[], object]>([
    ['stays until its replacement has joined', [first, cp2, cp3, coming], joins('cp-4')],
    ['stays while its replacement is being provisioned', [first, cp2, cp3, controlPlane('cp-4', 'Provisioning')], waits],
    ['is removed once its replacement votes', [first, cp2, cp3, controlPlane('cp-4')], removes('cp-1')],
    ['is removed at once if it is one of three voters and no replacement exists yet', [first, cp2, cp3], removes('cp-1')],
    ['stays if another was already removed, because two voters would become one', [second, cp3, coming], joins('cp-4')],
    [
      'stays until its replacement has joined, even if a second control plane is broken too',
      [{ ...cp1, deletion: { ...deletion, keep: true } }, { ...cp2, conditions }, cp3, coming],
      joins('cp-4'),
    ],
    ['stays as one of two voters, even if no replacement can join yet', [second, cp3], waits],
  ])('a broken control plane that still votes in etcd %s', (_moment, machines, decision) => {
    const members = machines.filter(hasJoined).map(({ name }) => member(name, { leader: name === 'cp-3' }));
    expect(next(view(machines, { members }), 3)).toMatchObject(decision);
  });
});

describe('the removal of a control plane that stopped half-way (CAPI#4365)', () => {
  const machines = [cp1, cp2, controlPlane('cp-3', 'Deleting')];

  test('an interrupted control-plane removal resumes with the etcd member if that still exists, and otherwise with the Machine', () => {
    expect(next(led(machines, member('cp-3')), 1)).toMatchObject(removes('cp-3', 'removeMember'));
    expect(next(led(machines), 1)).toMatchObject(removes('cp-3', 'deleteMachine'));
  });

  test("an interrupted control-plane removal moves etcd's leadership again if its member has become leader again", () => {
    expect(next(led([controlPlane('cp-1', 'Deleting'), cp2, cp3], leading), 1)).toMatchObject(removes('cp-1', 'moveLeader'));
  });

  test('an interrupted control-plane removal waits if another etcd member has died meanwhile', () => {
    expect(next(led(machines, dead('cp-2'), member('cp-3')), 3)).toMatchObject(waits);
  });

  test('an interrupted control-plane removal is finished before another Machine joins if the scale is reverted (3 → 1 → 3)', () => {
    expect(next(led([...machines, controlPlane('cp-4', 'Provisioned')]), 3)).toMatchObject(removes('cp-3'));
  });
});

test('a control plane whose join stopped at the learner stage finishes joining before surplus Machines are removed', () => {
  const going = [controlPlane('cp-1', 'Running', { deletion }), controlPlane('cp-2', 'Running', { deletion })];
  const machines = [...going, cp3, controlPlane('cp-4'), controlPlane('cp-5', 'Bootstrapping')];
  expect(next(led(machines, unstarted('cp-5')), 3)).toMatchObject(joins('cp-5'));
});

describe("an etcd member whose name differs from its Machine's (CAPI#4239)", () => {
  const members = [leading, member('cp-2'), member('cp-3', { name: 'ip-10-0-0-3' })];

  test('an etcd member with an unknown name belongs to the Machine with its address, and is removed with it', () => {
    expect(next(view(running(3), { members }), 3)).toMatchObject({ action: 'done' });
    expect(next(view([cp1, cp2, controlPlane('cp-3', 'Deleting')], { members }), 1)).toMatchObject(removes('cp-3', 'removeMember'));
  });

  test('no etcd voter is removed if neither names nor addresses of members match the Machines (kind#1689, kind#2045)', () => {
    const strangers = [1, 2, 3].map((index) =>
      member(`cp-${index}`, { name: `old-${index}`, peerUrls: [`https://172.18.0.${index}:2380`] }),
    );
    expect(next(view(running(3), { members: strangers }), 1)).toMatchObject({
      action: 'wait',
      checks: [{ type: 'EtcdMembersMatchMachines', status: 'False' }],
    });
  });
});

describe('scaling a control plane up, and back down seconds later (CAPI#11772)', () => {
  const newer = controlPlane('cp-2', 'Bootstrapping', { outdated: true });

  test('reverting a scale-up waits until the running join of the new control plane has ended', () => {
    expect(next({ ...led([cp1, newer]), inFlight: joining('cp-2') }, 1)).toMatchObject({
      ...waits,
      checks: [{ type: 'NoChangeInFlight' }],
    });
  });

  test("reverting a scale-up removes the new control plane's learner or voting member before its Machine", () => {
    expect(next(led([cp1, newer], unstarted('cp-2')), 1)).toMatchObject(removes('cp-2', 'removeMember'));
    expect(next(led([cp1, newer], member('cp-2')), 1)).toMatchObject(removes('cp-2', 'removeMember'));
  });

  test('reverting a scale-up first moves the leadership if the new control plane leads etcd', () => {
    expect(next(led([cp1, newer], member('cp-1'), member('cp-2', { leader: true })), 1)).toMatchObject(removes('cp-2', 'moveLeader'));
  });

  test('reverting a scale-up waits if the new control plane votes and has died, because etcd has no majority', () => {
    const observed = led([cp1, newer], dead('cp-1'), dead('cp-2'));
    expect(next(observed, 1)).toMatchObject({ ...waits, checks: [{ type: 'EtcdHasQuorum', status: 'False' }] });
  });

  test('scaling a control plane 1 → 3 → 1 is not done before the unused new Machines are gone', () => {
    const observed = led([cp1, controlPlane('cp-2', 'Provisioned')]);
    expect(next(observed, 1)).toMatchObject({ action: 'wait', reasons: ['cp-2 must be removed first'] });
  });

  test('scaling 1 → 3 prepares all new control planes at once, also during a join, and the first prepared one joins next', () => {
    const newcomers = [
      controlPlane('cp-2', 'Provisioned'),
      controlPlane('cp-3', 'Provisioned', { prepared: true }),
      controlPlane('cp-4', 'Provisioned'),
    ];
    const observed = led([cp1, ...newcomers]);
    const prepared = [
      { action: 'prepare', machine: 'cp-2' },
      { action: 'prepare', machine: 'cp-4' },
    ];
    expect(free(observed, 5)).toMatchObject(prepared);
    expect(next(observed, 5)).toMatchObject(joins('cp-3'));
    expect(free({ ...observed, inFlight: joining('cp-3') }, 5)).toMatchObject(prepared);
    const unprepared = led([cp1, controlPlane('cp-2', 'Provisioned')]);
    expect(next(unprepared, 3)).toMatchObject({ action: 'wait', reasons: ['cp-2 is prepared first'] });
  });

  test('a scale-up prepares no control plane while the API server does not answer, or after the scale was reverted', () => {
    const both = [cp1, controlPlane('cp-2', 'Provisioned')];
    expect(actions(led(both), 3)).toContain('prepare');
    expect(actions(view(both, { members: [dead('cp-1')] }), 3)).not.toContain('prepare');
    expect(actions(view(both, { etcd: { known: false, reason: 'no answer', at: now } }), 3)).not.toContain('prepare');
    expect(actions(led(both), 1)).toEqual(['discard']);
  });

  test('scaling a control plane 1 → 3 → 1 at once removes a Machine on which kubeadm has not run, even while another one joins', () => {
    const observed = view([cp1, controlPlane('cp-2', 'Bootstrapping'), controlPlane('cp-3', 'Provisioned')], {
      members: [leading],
      inFlight: joining('cp-2'),
    });
    expect(free(observed, 1)).toMatchObject([{ action: 'discard', machine: 'cp-3' }]);
  });
});

describe("concurrent changes of etcd's membership (CAPI#8250)", () => {
  test.each([1, 3, 5])("no change of etcd's membership begins during a member's removal, with %i replicas wanted", (replicas) => {
    const observed = view([...running(3), controlPlane('cp-4', 'Provisioned')], { inFlight: [{ machine: 'cp-3', change: 'remove' }] });
    expect(next(observed, replicas)).toMatchObject({
      action: 'wait',
      checks: [{ type: 'NoChangeInFlight', message: 'cp-3 is being removed: one membership change at a time' }],
    });
  });
});

describe('replacing a control plane whose etcd member votes (k0smotron#1481)', () => {
  const old = controlPlane('cp-1', 'Running', { deletion });
  const conditions = components({ APIServerPodHealthy: 'False' });

  test('an etcd voter that is to be replaced stays while its replacement does not exist yet', () => {
    expect(next(led([old]), 1)).toMatchObject(waits);
  });

  test('the unfinished join of a replacement control plane continues, whether its etcd member is a learner or votes', () => {
    const machines = [old, controlPlane('cp-2', 'Bootstrapping')];
    expect(next(led(machines, learner('cp-2')), 1)).toMatchObject(joins('cp-2'));
    expect(next(led(machines, member('cp-2')), 1)).toMatchObject(joins('cp-2'));
  });

  test('an etcd voter that is being replaced stays while the API server of its replacement is starting', () => {
    expect(next(led([old, controlPlane('cp-2', 'Joined', { conditions })]), 1)).toMatchObject(waits);
  });

  test("an etcd voter that is being replaced stays while another control plane's API server is unhealthy", () => {
    const observed = led([old, cp2, cp3, controlPlane('cp-4', 'Running', { conditions })]);
    expect(next(observed, 3)).toMatchObject({ ...waits, reasons: ['APIServerPodHealthy: cp-4: APIServerPodHealthy is False'] });
  });

  test('an etcd voter that is being replaced hands the leadership to its healthy replacement, and is removed afterwards', () => {
    expect(next(led([old, cp2]), 1)).toMatchObject(removes('cp-1', 'moveLeader'));
    expect(next(led([old, cp2], member('cp-1'), member('cp-2', { leader: true })), 1)).toMatchObject(removes('cp-1', 'removeMember'));
  });
});

describe('joins that kubeadm left unfinished', () => {
  test('an etcd member promoted before it started (kubeadm#3287) counts as unhealthy, and its join continues', () => {
    const early = member('cp-4', { name: '', healthy: false });
    const observed = led([...running(3), controlPlane('cp-4', 'Bootstrapping'), controlPlane('cp-5', 'Provisioned')], early);
    expect(next(observed, 5)).toMatchObject(joins('cp-4'));
    expect(planRemoval(observed, cp1)).toMatchObject({ stage: 'wait' });
  });

  test('a repeated join keeps its etcd member (kubeadm#2095, #2736)', () => {
    const observed = view([cp1, controlPlane('cp-2', 'Bootstrapping')], { members: [leading, learner('cp-2', { healthy: true })] });
    expect(next(observed, 3)).toMatchObject({
      action: 'join',
      machine: 'cp-2',
      reasons: ['its join continues with its existing etcd learner'],
    });
  });
});

describe('faults of etcd and of machines', () => {
  const [three, ready] = [running(3), controlPlane('cp-4', 'Provisioned')];
  test.each<readonly [moment: string, observed: ControlPlaneView, replicas: number, decision: object]>([
    [
      "if a control plane's container was removed by force, its member is removed before its replacement joins",
      led([cp1, cp2, { ...cp3, gone: true }, ready], dead('cp-3')),
      3,
      removes('cp-3', 'removeMember'),
    ],
    ['scaling 3 → 1 with a dead member removes the dead one first', led(three, dead('cp-3')), 1, removes('cp-3', 'removeMember')],
    ['scaling 3 → 5 with a dead member waits', led([...three, ready], dead('cp-3')), 5, waits],
    [
      "the leadership moves before the leader's Machine is removed",
      led([{ ...cp1, deleteFirst: true }, cp2, cp3]),
      1,
      removes('cp-1', 'moveLeader'),
    ],
    ['no change begins if two of three members are lost', led(three, dead('cp-2'), dead('cp-3')), 1, waits],
    ['no change begins if all control planes are gone', view([{ ...cp1, gone: true }], { members: [] }), 1, { action: 'stop' }],
    [
      'scaling back to 3 while a fourth member is still a learner removes that learner',
      led([...three, controlPlane('cp-4', 'Bootstrapping')], learner('cp-4', { healthy: true })),
      3,
      removes('cp-4', 'removeMember'),
    ],
    [
      'no voter is removed while etcd cannot be observed',
      view(three, { etcd: { known: false, reason: 'ssh: connection refused', at: now } }),
      1,
      { ...waits, checks: [{ type: 'EtcdMembersKnown', status: 'Unknown', message: 'ssh: connection refused' }] },
    ],
    ['growth waits while etcd has a NOSPACE alarm', led([cp1, ready], { ...leading, alarms: ['NOSPACE'] }), 3, waits],
    ['an even number of replicas is refused', view(three), 2, { action: 'stop' }],
    ['a healthy control plane of the wanted size needs no step', led(three), 3, { action: 'done' }],
  ])('%s', (_moment, observed, replicas, decision) => {
    expect(next(observed, replicas)).toMatchObject(decision);
  });

  test("the planner removes no healthy voter while etcd's leader is unknown", () => {
    const observed = view(running(3));
    expect(planRemoval(observed, cp1)).toMatchObject({ stage: 'wait', reasons: ["EtcdLeaderKnown: etcd's leader is unknown"] });
  });
});
