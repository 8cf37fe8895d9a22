import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { DesiredCluster } from '../../../../api/desired-cluster.ts';
import { WEEKDAYS, type MaintenanceSchedule } from '../../../../api/maintenance-schedule.ts';
import { OIDC_DEFAULTS } from '../../../../api/oidc-login.ts';
import { groupsOfCluster } from '../../../../domain/autoscaler/read/groups-of-cluster.ts';
import { autoscaleGroup } from '../../../../domain/commands/autoscale.ts';
import { decide, type CommandName, type Requests } from '../../../../domain/commands/commands.ts';
import { correctDrift } from '../../../../domain/commands/correct-drift.ts';
import { beginMaintenance } from '../../../../domain/commands/maintain.ts';
import { overrideCommand, windowHoldUps } from '../../../../domain/holds/window.ts';
import { recordStarted } from '../../../../domain/progress/record-started.ts';
import { requestEntries } from '../../../../domain/journal/journal.ts';
import { currentNotices } from '../../../../domain/notices/decide-notices.ts';
import { orderOf } from '../../../../domain/plan/agreed-plan.ts';
import { projectHolds } from '../../../../domain/plan/project-holds.ts';
import { projectSteps } from '../../../../domain/plan/project-steps.ts';
import { startOperation } from '../../../../domain/state/accept-command.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import { estimateSteps, recordDuration } from '../../../../domain/progress/durations.ts';
import { unfinishedOperations } from '../../../../domain/state/operations-of.ts';
import type { Step } from '../../../../domain/state/step.ts';
import { viewCluster } from '../../../../domain/status/cluster-view.ts';
import { findWaits } from '../../../../domain/status/waits.ts';
import { windowConditions } from '../../../../domain/status/window-status.ts';
import { stepKinds } from '../../../../domain/steps/step-kinds.ts';
import { howMany } from '../../../how-many.ts';
import { accepted, placement, step } from '../support/clusters.ts';
import { actor } from '../support/commands.ts';
import { clusterOf, clusters, happenings, image, upgraded, want, wanted, withControlPlane, withPools } from './support/desired-changes.ts';
import { finish, happen, look, mayHappen, rest, runningSteps, settle, type Look } from './support/happenings.ts';
import { controlPlaneOwner, poolOwner } from './support/rolling.ts';
import { ofEachLook } from './support/rules.ts';
import { factsOf, worldOf, type World } from './support/world.ts';
import { beginRemediations } from '../../../../domain/commands/remediate.ts';

const [minute, day] = [60_000, 86_400_000];
const nights: MaintenanceSchedule = { windows: [{ days: WEEKDAYS, start: '22:00', end: '23:00' }] };
const scheduled = (maintenanceSchedule: MaintenanceSchedule) => (desired: DesiredCluster) => ({ ...desired, maintenanceSchedule });
/** Returns a cluster at 13:00 on 20 November 2026, when its window is closed. */
const closed = (desired = wanted(3, [{ replicas: 3 }])) => worldOf(scheduled(nights)(desired));
const at = (world: World, time: string): World => ({ ...world, now: Date.parse(`2026-11-${time}Z`) });
const run = (world: World) => rest(settle(world));
const change = (world: World, how: (state: ClusterState) => ClusterState): World => ({ ...world, state: how(world.state) });
const send = <Name extends CommandName>(world: World, name: Name, request: Requests[Name]) =>
  change(world, (state) => accepted(decide(name, state, request, world.now)));
const stands = ({ state }: World) => state.operations.slice(1).map(({ verb, phase }) => `${verb} ${phase}`);
const names = ({ state }: World) => state.machines.map(({ name }) => name);
const added = (world: World, before: World) => names(world).filter((name) => !names(before).includes(name));
const newImage = want('', withPools(image('b')));

describe.each([
  ['a control plane', closed(), withControlPlane(image('b')), 3],
  ['a control plane without surge', closed(wanted(3, [], { rollout: { maxSurge: 0 } })), withControlPlane(image('b')), 3],
  ['a pool', closed(), withPools(image('b')), 3],
  ['a pool without surge', closed(wanted(1, [{ replicas: 3, maxSurge: 0, maxUnavailable: 1 }])), withPools(image('b')), 3],
  ['a pool that may lack a Machine', closed(wanted(1, [{ replicas: 3, maxUnavailable: 1 }])), withPools(image('b')), 3],
  ['an upgrade', closed(), upgraded, 6],
])('the rollout of %s', (_name, before, how, count) => {
  const waiting = rest(before, want('', how));

  test('starts no step, polls nothing and sends no notice while the window is closed', () => {
    expect(waiting.state.steps).toEqual([]);
    expect(look(waiting).plan).not.toHaveProperty('recheckMs');
    expect(currentNotices(waiting.state, waiting.now + 30 * day)).toEqual([]);
    expect(viewCluster(waiting.state)).toMatchObject({ rollout: 'WaitingForWindow', operation: { phase: 'Running' } });
    expect(viewCluster(waiting.state).windowWaits).toMatchObject([{ operation: 'demo-apply-2', opensAt: '2026-11-20T22:00:00.000Z' }]);
  });

  test('begins no Machine that would end after the window', () => {
    const late = run(at(waiting, '20T22:46'));
    expect(late.state.steps).toEqual([]);
    expect(viewCluster(late.state).windowWaits).toMatchObject([{ opensAt: '2026-11-21T22:00:00.000Z' }]);
  });

  test('finishes the Machine that it has begun, and goes on in the next window', () => {
    let begun = settle(at(waiting, '20T22:45'));
    while (names(begun).join() === names(before).join() && runningSteps(begun).every(({ kind }) => kind !== 'RemoveMachine')) {
      begun = settle(happen(begun, { kind: 'step', pick: 0 }));
    }
    const after = run(at(begun, '20T23:00'));
    expect([added(after, before).length, added(before, after).length, stands(after)]).toEqual([1, 1, ['apply Running']]);
    const done = run(at(after, '27T22:00'));
    expect([added(done, before).length, stands(done), done.state.holdUps]).toEqual([count, ['apply Succeeded'], undefined]);
  });

  test('goes on when the schedule is changed or removed', () => {
    const noon = scheduled({ windows: [{ days: ['fri'], start: '12:00', end: '15:00' }] });
    for (const other of [noon, ({ maintenanceSchedule: _removed, ...desired }: DesiredCluster) => desired]) {
      const done = rest(waiting, want('', other));
      expect([added(done, before).length, unfinishedOperations(done.state)]).toEqual([count, []]);
    }
  });

  test('is overridden for one operation, with the reason in the journal', () => {
    const done = run(send(waiting, 'resumeOutsideWindow', { actor: 'bo@desk', outsideWindow: 'a CVE' }));
    expect([added(done, before).length, stands(done)]).toEqual([count, ['apply Succeeded']]);
    expect(requestEntries(done.state)).toContainEqual(
      expect.objectContaining({ operation: 'demo-apply-2', actor: 'bo@desk', reason: 'a CVE' }),
    );
    expect(added(rest(done, want('', withControlPlane(image('c')))), done)).toEqual([]);
  });
});

const endsInWindow = (world: World) => expect(unfinishedOperations(run(at(world, '20T22:00')).state)).toEqual([]);

describe.each([
  ['its own window', newImage],
  ['the control plane', want('', upgraded)],
])('while a pool waits for %s', (_name, rollout) => {
  const waiting = rest(closed(), rollout);

  test.for([
    [poolOwner, 5, 8],
    [poolOwner, 1, 4],
    [controlPlaneOwner, 5, 8],
  ] as const)('a scale of %j to %i ends, and the rollout keeps its operation', ([owner, replicas, machines]) => {
    const scaled = run(send(waiting, 'scale', { actor, owner, replicas }));
    expect([stands(scaled), names(scaled).length]).toEqual([['apply Running', 'scale Succeeded'], machines]);
    expect(added(scaled, waiting).length * added(waiting, scaled).length).toBe(0);
    endsInWindow(scaled);
  });

  test('the autoscaler grows the pool', () => {
    const sizes = { min: '1', max: '5' };
    const annotations = Object.fromEntries(
      Object.entries(sizes).map(([end, size]) => [`cluster.x-k8s.io/cluster-api-autoscaler-node-group-${end}-size`, size]),
    );
    const desired = withPools({ metadata: { labels: {}, annotations } })(waiting.state.desired);
    const [{ rollingOut, busy } = {}] = groupsOfCluster({ ...waiting.state, desired }).nodeGroups;
    expect([rollingOut, busy]).toEqual([undefined, { message: expect.stringContaining('demo-apply-2') }]);
    const growth = { group: poolOwner.name, from: 3, to: 4, reason: 'Pods are Pending' };
    const grown = run(change(waiting, (state) => accepted(autoscaleGroup(state, growth, waiting.now))));
    expect([stands(grown), added(grown, waiting)]).toEqual([['apply Running', 'scale Succeeded'], ['w-4']]);
  });

  test.for(['cp-1', 'w-1'])('%s is replaced on request, and no other Machine', (machine) => {
    const replaced = run(send(waiting, 'replace', { actor, machine }));
    expect([stands(replaced), added(waiting, replaced)]).toEqual([['apply Running', 'replace Succeeded'], [machine]]);
    endsInWindow(replaced);
  });

  test('drift is corrected', () => {
    const health = { lost: [], drift: [{ part: 'endpoint', reason: 'the load balancer is gone' }] } as const;
    const repaired = run(change(waiting, (state) => correctDrift({ ...state, health }, waiting.now)));
    expect(stands(repaired)).toEqual(['apply Running', 'repair Succeeded']);
    endsInWindow(repaired);
  });

  test.for(['adopt', 'recover'] as const)('%s ends, and leaves the rollout to a new operation', (verb) => {
    const start = { verb, actor, onFailure: 'block', now: waiting.now } as const;
    const ended = run(change(waiting, (state) => startOperation({ ...state, phase: 'Provisioning' }, start)));
    expect([stands(ended), names(ended)]).toEqual([['apply Superseded', `${verb} Succeeded`, 'apply Running'], names(waiting)]);
    expect(added(run(at(ended, '20T22:00')), waiting)).not.toEqual([]);
  });

  test('the advice to begin now works for a recovery that still runs a step', () => {
    const start = { verb: 'recover', actor, onFailure: 'block', now: waiting.now } as const;
    const recovering = change(waiting, (state) => startOperation(state, start));
    const busy = change(recovering, (state) => recordStarted(state, { kind: 'TakeBackup', reasons: [] }, waiting.now));
    const operationId = 'demo-recover-3';
    expect(findWaits(busy, busy.now).flatMap(({ next }) => next)).toContain(`${overrideCommand(operationId)}   (begins now)`);
    expect(windowHoldUps(send(busy, 'resumeOutsideWindow', { actor, operationId, outsideWindow: 'a CVE' }).state)).toEqual([]);
  });

  test('the cluster can be deleted', () => {
    expect(runningSteps(settle(send(waiting, 'delete', { actor, prepared: [] })))).toMatchObject([{ kind: 'DeleteCluster' }]);
  });

  test('the plan of a scale removes no Machine', () => {
    const scaling = send(waiting, 'scale', { actor, owner: poolOwner, replicas: 4 });
    const projected = projectSteps(scaling.state, 'demo-scale-3', factsOf(scaling));
    expect(projected).toMatchObject({ steps: [{ kind: 'ProvisionMachine' }, { kind: 'JoinWorker' }], waiting: [] });
  });
});

const oidc = { ...OIDC_DEFAULTS, issuerURL: 'https://login.example.com', clientID: 'kubernetes' };
const disturbing = ({ state }: World) => state.steps.map(({ kind }) => kind).filter((kind) => stepKinds[kind].disturbs !== 'nothing');

describe.each([
  ['ConfigureLogin', { oidc }],
  ['ConfigureEgress', { egress: { registries: [] } }],
])('the step %s', (kind, setting) => {
  const before = closed();
  const request = { actor, desired: { ...before.state.desired, ...setting }, placement, onFailure: 'block' } as const;
  const waiting = run(send(before, 'apply', request));

  test('waits for a window, without polling', () => {
    expect([disturbing(waiting), stands(waiting)]).toEqual([[], ['apply Running']]);
    expect(look(waiting).plan).not.toHaveProperty('recheckMs');
    expect(viewCluster(waiting.state).windowWaits).toMatchObject([{ operation: 'demo-apply-2', opensAt: '2026-11-20T22:00:00.000Z' }]);
    const done = run(at(waiting, '20T22:00'));
    expect([disturbing(done), stands(done), done.state.holdUps]).toEqual([[kind], ['apply Succeeded'], undefined]);
  });

  test('is in the plan, which says that it waits', () => {
    const { state } = send(before, 'apply', request);
    const projected = projectSteps(state, 'demo-apply-2', factsOf(before));
    expect(projected.steps.at(-1)?.kind).toBe(kind);
    expect(projectHolds(state, 'demo-apply-2', projected, factsOf(before)).holds).toEqual([expect.stringContaining('2026-11-20 22:00')]);
  });

  test('runs at once with an override', () => {
    expect(disturbing(run(send(waiting, 'resumeOutsideWindow', { actor, outsideWindow: 'a leak' })))).toEqual([kind]);
  });

  test('is not needed after an abort, because it has changed nothing', () => {
    const aborted = run(send(run(send(waiting, 'cancel', { actor, operationId: 'demo-apply-2' })), 'resume', { actor, how: 'abort' }));
    expect([disturbing(aborted), stands(aborted)]).toEqual([[], ['apply Cancelled', 'apply Succeeded']]);
  });

  test.for([poolOwner, controlPlaneOwner])('is neither run nor awaited by a scale of %j', (owner) => {
    const scaled = run(send(waiting, 'scale', { actor, owner, replicas: 5 }));
    expect([disturbing(scaled), stands(scaled)]).toEqual([[], ['apply Running', 'scale Succeeded']]);
    endsInWindow(scaled);
  });

  test('is left to a new operation by an adoption', () => {
    const start = { verb: 'adopt', actor, onFailure: 'block', now: waiting.now } as const;
    const ended = run(change(waiting, (state) => startOperation({ ...state, phase: 'Provisioning' }, start)));
    expect([disturbing(ended), stands(ended)]).toEqual([[], ['apply Superseded', 'adopt Succeeded', 'apply Running']]);
    expect(disturbing(run(at(ended, '20T22:00')))).toEqual([kind]);
  });
});

test('a plan has all steps and says that they wait, and its hash is not compared weeks later', () => {
  const before = closed();
  const request = { actor, desired: upgraded(before.state.desired), placement, onFailure: 'block' } as const;
  const { state } = send(before, 'apply', request);
  const projected = projectSteps(state, 'demo-apply-2', factsOf(before));
  expect(projected.steps.filter(({ kind }) => kind === 'RemoveMachine')).toHaveLength(6);
  expect(projectHolds(state, 'demo-apply-2', projected, factsOf(before)).holds?.[0]).toBe(
    'demo-control-plane: waits for the maintenance window that opens at 2026-11-20 22:00 UTC; needs 15m at a time (not measured yet)',
  );
  const waiting = run(send(before, 'apply', { ...request, plan: orderOf(state.desired, projected.steps) }));
  expect(waiting.state.operations.at(-1)?.plan?.checked).toBe(true);
});

test("a pool's override does not wait for a control plane that keeps to the windows", () => {
  const waiting = rest(closed(), want('', withControlPlane(image('b'))));
  const done = run(send(waiting, 'restart', { actor, owner: poolOwner, outsideWindow: 'a leak' }));
  expect([stands(done), added(waiting, done)]).toEqual([
    ['apply Running', 'restart Succeeded'],
    ['w-1', 'w-2', 'w-3'],
  ]);
});

test('an override needs a reason and an operation', () => {
  const { state, now } = rest(closed(), newImage);
  expect(decide('resumeOutsideWindow', state, { actor, outsideWindow: ' ' }, now)).toMatchObject({ refusal: 'Invalid' });
  expect(decide('resumeOutsideWindow', closed().state, { actor, outsideWindow: 'why' }, now)).toMatchObject({ refusal: 'Conflict' });
});

test('the progress deadline counts from the opening of the window, and from the end of a gap in watching', () => {
  const first = settle(at(rest(closed(wanted(1, [{ replicas: 2, maxSurge: 0, maxUnavailable: 1 }])), newImage), '20T22:45'));
  const waiting = run(at(first, '20T23:00'));
  const opened = run(at({ ...waiting, nodes: { ...waiting.nodes, 'w-3': { ready: false, since: 0 } } }, '27T22:00'));
  expect(stands(opened)).toEqual(['apply Running']);
  expect(stands(run(at(opened, '27T22:11')))).toEqual(['apply Blocked']);
  const woken = at(opened, '27T22:11');
  expect(stands(run({ ...woken, state: { ...woken.state, watchedSince: woken.now } }))).toEqual(['apply Running']);
});

const measure = (state: ClusterState, kind: Step['kind'], minutes: number, phases: Step['phases'] = [{ name: 'drain', startedAt: 0 }]) =>
  recordDuration(
    state,
    { id: '', kind, machine: 'w-1', operation: '', generation: 1, reasons: [], state: 'Running', startedAt: 0, phases },
    minutes * minute,
  );

const taking = (minutes: number) =>
  change(closed(), (state) => measure(measure(measure(state, 'ProvisionMachine', 1), 'JoinWorker', 1), 'RemoveMachine', minutes - 2));

test('the longest of the last three counts, and a host without updates does not', () => {
  const drained = [50, 9, 7, 8].reduce((state, minutes) => measure(state, 'PatchMachine', minutes), closed().state);
  const state = [1, 1, 1].reduce((before, minutes) => measure(before, 'PatchMachine', minutes, []), drained);
  expect(estimateSteps(state, poolOwner, ['PatchMachine'])).toEqual({ ms: 9 * minute, isMeasured: true });
});

describe('measured times', () => {
  test('a cluster without windows records none', () => {
    const { state } = worldOf(wanted(1, [{ replicas: 1 }]));
    expect(measure(state, 'JoinWorker', 1)).toBe(state);
  });

  test('a quick Machine begins late in the window, and a slow one does not', () => {
    expect(stands(rest(at(taking(4), '20T22:55'), newImage))).toEqual(['apply Succeeded']);
    expect(stands(rest(at(taking(40), '20T22:30'), newImage))).toEqual(['apply Running']);
  });

  test('a drain that a budget has held for seven hours closes no window', () => {
    const held = change(taking(4), (state) =>
      measure(state, 'RemoveMachine', 421, [{ name: 'drain', startedAt: 0, endedAt: 420 * minute }]),
    );
    expect(estimateSteps(held.state, poolOwner, ['RemoveMachine']).ms).toBe(11 * minute);
    expect(stands(rest(at(held, '20T22:00'), newImage))).toEqual(['apply Succeeded']);
  });

  test('a step that has waited out an outage is not measured', () => {
    const { state, now } = closed();
    expect(recordDuration(state, step('JoinWorker', { machine: 'w-1', attempts: 2 }), now + day)).toBe(state);
  });

  test('a Machine that fits no window needs a person, who gets a notice', () => {
    const { state, now } = rest(at(taking(61), '20T22:00'), newImage);
    const reasons = ['no maintenance window is long enough', 'needs 61m at a time (as measured)'];
    expect(findWaits({ state }, now)).toMatchObject([{ person: true, reasons }]);
    expect(currentNotices(state, now)).toMatchObject([{ kind: 'HeldUp', subject: 'machinedeployment/demo-md-0', reasons }]);
    expect(viewCluster(state).windowWaits).toMatchObject([{ opensAt: null }]);
  });
});

const patch = (world: World, request: Partial<Requests['patch']> = {}) => send(world, 'patch', { actor, ...request });

const patched = ({ state }: World) => state.steps.filter(({ kind }) => kind === 'PatchMachine').length;

describe('a patch', () => {
  const hosts = closed(wanted(1, [{ replicas: 2 }], { infrastructure: { extraMounts: [], inMemory: {} } }));

  test('begins each host only within a window', () => {
    const waiting = run(patch(hosts));
    expect(findWaits(waiting, waiting.now)).toMatchObject([{ what: 'operation demo-patch-2', until: Date.parse('2026-11-20T22:00Z') }]);
    const first = run(at(settle(at(waiting, '20T22:45')), '20T22:50'));
    expect([patched(waiting), patched(first), patched(run(at(first, '21T22:00')))]).toEqual([0, 1, 3]);
  });

  test('has its steps in the plan beside a rollout that waits', () => {
    const both = patch(rest(hosts, newImage));
    expect(projectSteps(both.state, 'demo-patch-3', factsOf(both))).toMatchObject({ steps: { length: 3 }, waiting: [] });
  });

  test('with an override passes a rollout that waits', () => {
    expect(stands(run(patch(rest(hosts, newImage), { outsideWindow: 'a CVE' })))).toEqual(['apply Running', 'patch Succeeded']);
  });
});

const expiring = (days: number, to: string): World => {
  const world = worldOf(scheduled({ ...nights, blackouts: [{ from: '2026-11-01', to }] })(wanted(1, [])));
  const certificates = [{ kind: 'machine', name: 'cp-1', endsAt: world.now + days * day }] as const;
  return run(
    change(world, (state) => beginMaintenance({ ...state, health: { lost: [], expiring: { certificates, since: 0 } } }, world.now)),
  );
};

describe('a renewal of certificates', () => {
  test('waits for a window that opens two weeks before they expire', () => {
    const waiting = expiring(20, '2026-11-24');
    expect([stands(waiting), stands(run(at(waiting, '25T22:00')))]).toEqual([['renew Running'], ['renew Succeeded']]);
  });

  test.for([20, -1])('does not wait for a later one, and says why (%i days left)', (days) => {
    expect(expiring(days, '2026-11-26').state.operations.at(-1)).toMatchObject({
      phase: 'Succeeded',
      outsideWindow: { actor: 'slipway', reason: expect.stringMatching(/cp-1 expire on .*no maintenance window opens early enough/) },
    });
  });
});

const messageAt = (time: string) => windowConditions(closed().state, at(closed(), time).now).map(({ message }) => message);

test('a condition says when the next window opens, also while nothing waits', () => {
  expect([...messageAt('20T13:00'), ...messageAt('20T22:30')]).toEqual([
    'the next window opens in 9 h (2026-11-20 22:00 UTC)',
    'it closes in 30 min (2026-11-20 23:00 UTC); the next window opens in 24 h (2026-11-21 22:00 UTC)',
  ]);
});

const onLook = (done: Look) => expect(Object.keys(ofEachLook).filter((rule) => ofEachLook[rule]?.(done) !== true)).toEqual([]);

test('random rollouts keep their rules while windows open and close, and end in an open one', async () => {
  const often = scheduled({ windows: [{ days: WEEKDAYS, start: '13:00', end: '13:16' }] });
  const property = fc.property(clusters, happenings, (cluster, events) => {
    const played = events.reduce(
      (before, event, index) => {
        const world = index % 20 === 19 ? { ...before, now: Math.ceil(before.now / day) * day + 13 * 60 * minute } : before;
        return mayHappen(world, event) ? settle(happen(world, event), onLook) : world;
      },
      worldOf(often(clusterOf(cluster))),
    );
    const always = change(played, (state) => ({ ...state, desired: scheduled({})(state.desired) }));
    const { state } = finish(always, 1, onLook);
    expect(viewCluster(state)).toMatchObject({ rollout: null, windowWaits: [] });
  });
  await fc.assert(property, { numRuns: howMany(10, 1000), seed: 57 });
});

test('an override of the windows is not advised again before the planner has run', () => {
  const waiting = rest(closed(), newImage);
  const freed = send(waiting, 'resumeOutsideWindow', { actor: 'ada', outsideWindow: 'now' });
  expect([waiting, freed].map(({ state, now: time }) => findWaits({ state }, time).length)).toEqual([1, 0]);
});

test('a Machine that is off is switched on while the window is closed', () => {
  const waiting = rest(closed(), newImage);
  const health = { lost: [{ name: 'w-1', state: 'stopped', since: waiting.now }] } as const;
  const { plan } = look(change(waiting, (state) => beginRemediations({ ...state, health }, waiting.now)));
  expect(plan.start).toMatchObject([{ kind: 'RestartMachine', purpose: 'power-on' }]);
});
