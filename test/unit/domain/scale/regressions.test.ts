import { describe, expect, test } from 'vitest';
import type { ControlPlaneMachine, ControlPlaneView } from '../../../../domain/quorum/control-plane-view.ts';
import { planControlPlane } from '../../../../domain/scale/plan-control-plane.ts';
import { planRemoval } from '../../../../domain/scale/plan-removal.ts';
import { components, controlPlane, dead, learner, member, running, unstarted, view } from '../quorum/support/control-plane.ts';
import { now } from '../support/clusters.ts';

/** Known bugs of other projects, and how Slipway decides in the same situation. Each row is one moment of such a bug. */

const next = (observed: ControlPlaneView, replicas: number) => planControlPlane(observed, { replicas, failureDomains: [] }).next;
const free = (observed: ControlPlaneView, replicas: number) => planControlPlane(observed, { replicas, failureDomains: [] }).free;
const actions = (observed: ControlPlaneView, replicas: number) => free(observed, replicas).map(({ action }) => action);
const [cp1, cp2, cp3] = [controlPlane('cp-1'), controlPlane('cp-2'), controlPlane('cp-3')] as const;
const leading = member('cp-1', { leader: true });
const deletion = { actor: 'ada@laptop', at: now };
const joining = (name: string) => [{ machine: name, change: 'add' }] as const;

type Row = readonly [moment: string, observed: ControlPlaneView, replicas: number, decision: object];

test('while etcd has an alarm, the reason for waiting says how to clear it', () => {
  const full = member('cp-1', { leader: true, healthy: false, alarms: ['NOSPACE'] });
  expect(next(view([cp1], { members: [full] }), 3)).toMatchObject({
    action: 'wait',
    reasons: [expect.stringMatching(/cp-1.*alarm NOSPACE.*slipway ssh cp-1.*alarm disarm/)],
  });
});

describe('a join that failed leaves its learner behind (CAPI#13221, #13667)', () => {
  const rows: readonly Row[] = [
    [
      "if the learner's Machine is gone, the learner is removed before another Machine joins",
      view([cp1, controlPlane('cp-3', 'Provisioned')], { members: [leading, unstarted('cp-2')] }),
      3,
      { action: 'removeMember', memberId: 'id-cp-2' },
    ],
    [
      "if the learner's Machine still exists, its join continues before any other",
      view([cp1, controlPlane('cp-3', 'Provisioned'), controlPlane('cp-4', 'Bootstrapping')], { members: [leading, unstarted('cp-4')] }),
      3,
      { action: 'join', machine: 'cp-4' },
    ],
    [
      "if the learner's Machine is to be removed, the learner is removed first",
      view([cp1, controlPlane('cp-2', 'Bootstrapping', { deletion })], { members: [leading, unstarted('cp-2')] }),
      1,
      { action: 'removeMachine', machine: 'cp-2', stage: 'removeMember' },
    ],
    [
      'if a voter has died meanwhile, the learner is removed before that voter',
      view([cp1, cp2, controlPlane('cp-3', 'Running', { gone: true }), controlPlane('cp-4', 'Bootstrapping')], {
        members: [leading, member('cp-2'), dead('cp-3'), unstarted('cp-4')],
      }),
      3,
      { action: 'removeMember', memberId: 'id-cp-4' },
    ],
  ];
  test.each(rows)('%s', (_moment, observed, replicas, decision) => {
    expect(next(observed, replicas)).toMatchObject(decision);
  });

  test('removes an outdated control plane that stopped half-way through its join before it creates another', () => {
    const half = controlPlane('cp-4', 'Bootstrapping', { outdated: true });
    expect(next(view([cp1, cp2, half], { members: [leading, member('cp-2'), member('cp-4')] }), 3)).toMatchObject({
      action: 'removeMachine',
      machine: 'cp-4',
    });
  });
});

test("a missing control plane joins although another one's controller manager is unhealthy, because waiting could last for ever", () => {
  const sick = controlPlane('cp-2', 'Running', { conditions: components({ ControllerManagerPodHealthy: 'False' }) });
  expect(next(view([cp1, sick, controlPlane('cp-4', 'Provisioned', { prepared: true })]), 3)).toMatchObject({
    action: 'join',
    machine: 'cp-4',
  });
});

/** The observed state of a control plane of these Machines, in which cp-3 leads etcd. */
const led = (machines: readonly ControlPlaneMachine[]) =>
  view(machines, {
    members: machines.filter(({ phase }) => phase === 'Running').map(({ name }) => member(name, { leader: name === 'cp-3' })),
  });

describe('a broken control plane whose member votes', () => {
  const broken = { conditions: components({ APIServerPodHealthy: 'False' }), deletion };
  const [first, second] = [controlPlane('cp-1', 'Running', broken), controlPlane('cp-2', 'Running', broken)];
  const coming = controlPlane('cp-4', 'Provisioned', { prepared: true });
  const rows: readonly Row[] = [
    ['stays until its replacement has joined', led([first, cp2, cp3, coming]), 3, { action: 'join', machine: 'cp-4' }],
    [
      'stays while its replacement is being provisioned',
      led([first, cp2, cp3, controlPlane('cp-4', 'Provisioning')]),
      3,
      { action: 'wait' },
    ],
    [
      'is removed once its replacement votes',
      led([first, cp2, cp3, controlPlane('cp-4')]),
      3,
      { action: 'removeMachine', machine: 'cp-1' },
    ],
    ['is removed first if no replacement exists beside it', led([first, cp2, cp3]), 3, { action: 'removeMachine', machine: 'cp-1' }],
    [
      'stays if another was already removed, because two voters would become one',
      led([second, cp3, coming]),
      3,
      { action: 'join', machine: 'cp-4' },
    ],
    [
      'is replaced beside another broken one, even if only a health check has reported that',
      led([
        controlPlane('cp-1', 'Running', { deletion: { ...deletion, keep: true } }),
        controlPlane('cp-2', 'Running', { conditions: broken.conditions }),
        cp3,
        coming,
      ]),
      3,
      { action: 'join', machine: 'cp-4' },
    ],
    ['stays as one of two voters, even if no replacement can join yet', led([second, cp3]), 3, { action: 'wait' }],
  ];
  test.each(rows)('%s', (_moment, observed, replicas, decision) => {
    expect(next(observed, replicas)).toMatchObject(decision);
  });
});

describe('a removal that stopped half-way (CAPI#4365)', () => {
  const rows: readonly Row[] = [
    [
      'continues by removing the etcd member if that still exists',
      view([cp1, cp2, controlPlane('cp-3', 'Deleting')], { members: [leading, member('cp-2'), member('cp-3')] }),
      1,
      { action: 'removeMachine', machine: 'cp-3', stage: 'removeMember' },
    ],
    [
      'continues by deleting the Machine if its etcd member is already gone',
      view([cp1, cp2, controlPlane('cp-3', 'Deleting')], { members: [leading, member('cp-2')] }),
      1,
      { action: 'removeMachine', machine: 'cp-3', stage: 'deleteMachine' },
    ],
    [
      "moves the leadership again if the Machine's member has become leader again",
      view([controlPlane('cp-1', 'Deleting'), cp2, cp3], { members: [leading, member('cp-2'), member('cp-3')] }),
      1,
      { action: 'removeMachine', machine: 'cp-1', stage: 'moveLeader' },
    ],
    [
      'waits if another etcd member has died since',
      view([cp1, cp2, controlPlane('cp-3', 'Deleting')], { members: [leading, dead('cp-2'), member('cp-3')] }),
      3,
      { action: 'wait' },
    ],
    [
      'is finished before another Machine joins if the scale is reverted (3 → 1 → 3)',
      view([cp1, cp2, controlPlane('cp-3', 'Deleting'), controlPlane('cp-4', 'Provisioned')], { members: [leading, member('cp-2')] }),
      3,
      { action: 'removeMachine', machine: 'cp-3' },
    ],
  ];
  test.each(rows)('%s', (_moment, observed, replicas, decision) => {
    expect(next(observed, replicas)).toMatchObject(decision);
  });
});

test('an interrupted join with a learner continues first, although there are too many Machines and others are to be removed', () => {
  const going = [controlPlane('cp-1', 'Running', { deletion }), controlPlane('cp-2', 'Running', { deletion })];
  const machines = [...going, cp3, controlPlane('cp-4'), controlPlane('cp-5', 'Bootstrapping')];
  const members = [leading, member('cp-2'), member('cp-3'), member('cp-4'), unstarted('cp-5')];
  expect(next(view(machines, { members }), 3)).toMatchObject({ action: 'join', machine: 'cp-5' });
});

describe("an etcd member whose name differs from its Machine's (CAPI#4239)", () => {
  const members = [leading, member('cp-2'), member('cp-3', { name: 'ip-10-0-0-3' })];

  test('an etcd member with an unknown name belongs to the Machine with its address, and is removed with it', () => {
    expect(next(view(running(3), { members }), 3)).toMatchObject({ action: 'done' });
    expect(next(view([cp1, cp2, controlPlane('cp-3', 'Deleting')], { members }), 1)).toMatchObject({
      machine: 'cp-3',
      stage: 'removeMember',
    });
  });

  test('removes no voter if neither names nor addresses of members match the Machines (kind#1689, kind#2045)', () => {
    const strangers = [1, 2, 3].map((index) =>
      member(`cp-${index}`, { name: `old-${index}`, peerUrls: [`https://172.18.0.${index}:2380`] }),
    );
    expect(next(view(running(3), { members: strangers }), 1)).toMatchObject({
      action: 'wait',
      checks: [{ type: 'EtcdMembersMatchMachines', status: 'False' }],
    });
  });
});

describe('a change of size that is reverted seconds later (CAPI#11772)', () => {
  const newer = controlPlane('cp-2', 'Bootstrapping', { outdated: true });
  const rows: readonly Row[] = [
    [
      'waits until the running join of the new control plane has ended',
      view([cp1, newer], { members: [leading], inFlight: joining('cp-2') }),
      1,
      { action: 'wait', checks: [{ type: 'NoChangeInFlight' }] },
    ],
    [
      "removes the new control plane's learner before its Machine",
      view([cp1, newer], { members: [leading, unstarted('cp-2')] }),
      1,
      { action: 'removeMachine', machine: 'cp-2', stage: 'removeMember' },
    ],
    [
      "removes the new control plane's voting member before its Machine",
      view([cp1, newer], { members: [leading, member('cp-2')] }),
      1,
      { action: 'removeMachine', machine: 'cp-2', stage: 'removeMember' },
    ],
    [
      'first moves the leadership if the new control plane leads etcd',
      view([cp1, newer], { members: [member('cp-1'), member('cp-2', { leader: true })] }),
      1,
      { action: 'removeMachine', machine: 'cp-2', stage: 'moveLeader' },
    ],
    [
      'waits if the new control plane votes and has died, because etcd has no majority',
      view([cp1, newer], { members: [member('cp-1', { healthy: false }), dead('cp-2')] }),
      1,
      { action: 'wait', checks: [{ type: 'EtcdHasQuorum', status: 'False' }] },
    ],
  ];
  test.each(rows)('%s', (_moment, observed, replicas, decision) => {
    expect(next(observed, replicas)).toMatchObject(decision);
  });

  test('1 → 3 → 1: the scale is not done before the unused new Machines are gone', () => {
    const observed = view([cp1, controlPlane('cp-2', 'Provisioned')], { members: [leading] });
    expect(next(observed, 1)).toMatchObject({ action: 'wait', reasons: ['cp-2 must be removed first'] });
  });

  test('1 → 3: prepares all new control planes at once, also during a join, and the first prepared one joins next', () => {
    const newcomers = [
      controlPlane('cp-2', 'Provisioned'),
      controlPlane('cp-3', 'Provisioned', { prepared: true }),
      controlPlane('cp-4', 'Provisioned'),
    ];
    const observed = view([cp1, ...newcomers], { members: [leading] });
    const prepared = [
      { action: 'prepare', machine: 'cp-2' },
      { action: 'prepare', machine: 'cp-4' },
    ];
    expect(free(observed, 5)).toMatchObject(prepared);
    expect(next(observed, 5)).toMatchObject({ action: 'join', machine: 'cp-3' });
    expect(free({ ...observed, inFlight: joining('cp-3') }, 5)).toMatchObject(prepared);
    const unprepared = view([cp1, controlPlane('cp-2', 'Provisioned')], { members: [leading] });
    expect(next(unprepared, 3)).toMatchObject({ action: 'wait', reasons: ['cp-2 is prepared first'] });
  });

  test('prepares no control plane while the API server does not answer, or after the scale was reverted', () => {
    const both = [cp1, controlPlane('cp-2', 'Provisioned')];
    expect(actions(view(both, { members: [leading] }), 3)).toContain('prepare');
    expect(actions(view(both, { members: [dead('cp-1')] }), 3)).not.toContain('prepare');
    expect(actions(view(both, { etcd: { known: false, reason: 'no answer', at: now } }), 3)).not.toContain('prepare');
    expect(actions(view(both, { members: [leading] }), 1)).toEqual(['discard']);
  });

  test('1 → 3 → 1: removes a Machine that kubeadm has not changed at once, even during a join', () => {
    const observed = view([cp1, controlPlane('cp-2', 'Bootstrapping'), controlPlane('cp-3', 'Provisioned')], {
      members: [leading],
      inFlight: joining('cp-2'),
    });
    expect(free(observed, 1)).toMatchObject([{ action: 'discard', machine: 'cp-3' }]);
  });
});

describe('decisions made at the same time (CAPI#8250)', () => {
  test.each([1, 3, 5])('begins no membership change while another one runs, whatever size is wanted: %i', (replicas) => {
    const observed = view([...running(3), controlPlane('cp-4', 'Provisioned')], { inFlight: [{ machine: 'cp-3', change: 'remove' }] });
    expect(next(observed, replicas)).toMatchObject({
      action: 'wait',
      checks: [{ type: 'NoChangeInFlight', message: 'cp-3 is being removed: one membership change at a time' }],
    });
  });
});

describe('a voter that is removed while its replacement is a learner (k0smotron#1481)', () => {
  const old = controlPlane('cp-1', 'Running', { deletion });
  const rows: readonly Row[] = [
    ['the old voter stays while its replacement does not exist yet', view([old], { members: [leading] }), 1, { action: 'wait' }],
    [
      'the join of the replacement continues while it is a learner',
      view([old, controlPlane('cp-2', 'Bootstrapping')], { members: [leading, learner('cp-2')] }),
      1,
      { action: 'join', machine: 'cp-2' },
    ],
    [
      'the join of the replacement continues if its member votes but the join has not finished',
      view([old, controlPlane('cp-2', 'Bootstrapping')], { members: [leading, member('cp-2')] }),
      1,
      { action: 'join', machine: 'cp-2' },
    ],
    [
      'the old voter stays while the API server of its replacement is starting',
      view([old, controlPlane('cp-2', 'Joined', { conditions: components({ APIServerPodHealthy: 'False' }) })], {
        members: [leading, member('cp-2')],
      }),
      1,
      { action: 'wait' },
    ],
    [
      'the old voter hands the leadership over once its replacement serves',
      view([old, cp2], { members: [leading, member('cp-2')] }),
      1,
      { action: 'removeMachine', machine: 'cp-1', stage: 'moveLeader' },
    ],
    [
      "the old voter stays while another control plane's API server is unhealthy",
      view([old, cp2, cp3, controlPlane('cp-4', 'Running', { conditions: components({ APIServerPodHealthy: 'False' }) })], {
        members: [leading, member('cp-2'), member('cp-3'), member('cp-4')],
      }),
      3,
      { action: 'wait', reasons: ['APIServerPodHealthy: cp-4: APIServerPodHealthy is False'] },
    ],
    [
      'the old voter is removed once its replacement leads',
      view([old, cp2], { members: [member('cp-1'), member('cp-2', { leader: true })] }),
      1,
      { action: 'removeMachine', machine: 'cp-1', stage: 'removeMember' },
    ],
  ];
  test.each(rows)('%s', (_moment, observed, replicas, decision) => {
    expect(next(observed, replicas)).toMatchObject(decision);
  });
});

describe('joins that kubeadm left unfinished', () => {
  test('a member promoted before it started (kubeadm#3287) counts as unhealthy, and its join continues', () => {
    const early = member('cp-4', { name: '', healthy: false });
    const observed = view([...running(3), controlPlane('cp-4', 'Bootstrapping'), controlPlane('cp-5', 'Provisioned')], {
      members: [leading, member('cp-2'), member('cp-3'), early],
    });
    expect(next(observed, 5)).toMatchObject({ action: 'join', machine: 'cp-4' });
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
  const rows: readonly Row[] = [
    [
      "if a control plane's container was removed by force, its member is removed before its replacement joins",
      view([cp1, cp2, controlPlane('cp-3', 'Running', { gone: true }), controlPlane('cp-4', 'Provisioned')], {
        members: [leading, member('cp-2'), dead('cp-3')],
      }),
      3,
      { action: 'removeMachine', machine: 'cp-3', stage: 'removeMember' },
    ],
    [
      'scaling 3 → 1 with a dead member removes the dead one first',
      view(running(3), { members: [leading, member('cp-2'), dead('cp-3')] }),
      1,
      { action: 'removeMachine', machine: 'cp-3', stage: 'removeMember' },
    ],
    [
      'scaling 3 → 5 with a dead member is refused with the reason',
      view([...running(3), controlPlane('cp-4', 'Provisioned')], { members: [leading, member('cp-2'), dead('cp-3')] }),
      5,
      { action: 'wait' },
    ],
    [
      "the leader's Machine is removed: the leadership moves first",
      view([controlPlane('cp-1', 'Running', { deleteFirst: true }), cp2, cp3], { members: [leading, member('cp-2'), member('cp-3')] }),
      1,
      { action: 'removeMachine', machine: 'cp-1', stage: 'moveLeader' },
    ],
    [
      'no change begins if two of three members are lost',
      view(running(3), { members: [leading, dead('cp-2'), dead('cp-3')] }),
      1,
      { action: 'wait' },
    ],
    [
      'no change begins if all control planes are gone',
      view([controlPlane('cp-1', 'Running', { gone: true })], { members: [] }),
      1,
      { action: 'stop' },
    ],
    [
      'a learner never catches up, and 5 is no longer wanted: only the learner is removed',
      view([...running(3), controlPlane('cp-4', 'Bootstrapping')], {
        members: [leading, member('cp-2'), member('cp-3'), learner('cp-4', { healthy: true })],
      }),
      3,
      { action: 'removeMachine', machine: 'cp-4', stage: 'removeMember' },
    ],
    [
      'no voter is removed while etcd cannot be observed',
      view(running(3), { etcd: { known: false, reason: 'ssh: connection refused', at: now } }),
      1,
      { action: 'wait', checks: [{ type: 'EtcdMembersKnown', status: 'Unknown', message: 'ssh: connection refused' }] },
    ],
    [
      'growth is refused while etcd has a NOSPACE alarm, and the reason names the alarm',
      view([cp1, controlPlane('cp-2', 'Provisioned')], { members: [member('cp-1', { leader: true, alarms: ['NOSPACE'] })] }),
      3,
      { action: 'wait' },
    ],
    ['an even number of replicas is refused', view(running(3)), 2, { action: 'stop' }],
    [
      'a healthy control plane of the wanted size needs no step',
      view(running(3), { members: [leading, member('cp-2'), member('cp-3')] }),
      3,
      { action: 'done' },
    ],
  ];
  test.each(rows)('%s', (_moment, observed, replicas, decision) => {
    expect(next(observed, replicas)).toMatchObject(decision);
  });

  test("removes no healthy voter while etcd's leader is unknown", () => {
    const observed = view(running(3));
    expect(planRemoval(observed, cp1)).toMatchObject({ stage: 'wait', reasons: ["EtcdLeaderKnown: etcd's leader is unknown"] });
  });
});
