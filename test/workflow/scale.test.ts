import { Context } from '@temporalio/activity';
import { ApplicationFailure } from '@temporalio/common';
import { describe, expect, test } from 'vitest';
import type { DrainRule } from '../../api/drain-rule.ts';
import { DrainImpossibleError } from '../../activities/kubernetes/errors.ts';
import { currentOperation, type ClusterState } from '../../domain/state/cluster-state.ts';
import type { Owner } from '../../domain/state/owner.ts';
import { planSteps } from '../../domain/plan/plan-steps.ts';
import type { ResumeHow } from '../../domain/commands/resume.ts';
import { healthyFacts } from '../healthy-facts.ts';
import {
  countCalls,
  everyPassToo,
  isBlocked,
  namesOf,
  operationEnded,
  operationOf,
  poolOf,
  positions,
  refusedAs,
} from './cluster-fixture.ts';
import { createFakeWorld } from './fake-activities.ts';
import { stuckDrain, stuckOn } from './stuck-drain.ts';
import { useClusters } from './use-clusters.ts';

const { startWithCluster, apply, send, until, untilEnded } = useClusters();

const controlPlane = (name: string): Owner => ({ role: 'control-plane', name: `${name}-control-plane` });
const scale = (name: string, owner: Owner, replicas: number, seenRevision?: number) =>
  send(name, 'scale', { owner, replicas, ...(seenRevision === undefined ? {} : { seenRevision }) });
const resume = (name: string, how: ResumeHow) => send(name, 'resume', { how, reason: 'looked at it' });
const isAtRest = (verb: string) => (state: ClusterState) => operationEnded(state) && currentOperation(state)?.verb === verb;

describe.each(everyPassToo)('scaling (continue-as-new after every reconciliation: %s)', (continueAsNewEveryPass) => {
  const suffix = continueAsNewEveryPass ? '-can' : '';

  test('a removed worker is drained, then its container is removed, then its Node', async () => {
    const name = `pool${suffix}`;
    await using world = await startWithCluster(name, 1, 1, { continueAsNewEveryPass });
    const before = world.created;
    await scale(name, poolOf(name), 3);
    const grown = await until(name, isAtRest('scale'));
    expect(namesOf(grown, 'worker')).toHaveLength(3);
    expect(namesOf(grown, 'worker')).toEqual(expect.arrayContaining([...namesOf(before, 'worker')]));
    const { operationId } = await scale(name, poolOf(name), 0);
    const empty = await untilEnded(name, operationId);
    expect(namesOf(empty, 'worker')).toEqual([]);
    for (const phase of ['cordonNode', 'drainNode', 'waitForVolumesDetached', 'deleteMachine', 'deleteNode']) {
      expect(countCalls(world, phase)).toBe(3);
    }
    expect(Math.max(...positions(world, 'drainNode'))).toBeLessThan(Math.max(...positions(world, 'deleteMachine')));
    expect(countCalls(world, 'removeEtcdMember')).toBe(0);
    expect(operationOf(empty)).toMatchObject({ verb: 'scale', changes: [`MachineDeployment/${name}-md-0.spec.replicas: 3 → 0`] });
    expect(empty.previous).toBeUndefined();
  });

  test('a control plane grows and shrinks one member at a time, and each removal first moves the etcd leadership to another member', async () => {
    const name = `quorum${suffix}`;
    await using world = await startWithCluster(name, 1, 0, { continueAsNewEveryPass });
    await scale(name, controlPlane(name), 3);
    const grown = await until(name, isAtRest('scale'));
    expect(namesOf(grown, 'control-plane')).toHaveLength(3);
    expect(grown.steps.filter(({ kind }) => kind === 'PrepareControlPlane').map(({ state }) => state)).toEqual(['Done', 'Done']);
    const { operationId } = await scale(name, controlPlane(name), 1);
    const shrunk = await untilEnded(name, operationId);
    expect(namesOf(shrunk, 'control-plane')).toHaveLength(1);
    const removal = world.calls.filter(({ activity }) =>
      /^(moveEtcdLeader|removeEtcdMember|stopApiServer|deleteMachine|deleteNode)$/.test(activity),
    );
    const one = ['moveEtcdLeader', 'stopApiServer', 'removeEtcdMember', 'deleteMachine', 'deleteNode'];
    expect(removal.map(({ activity }) => activity)).toEqual([...one, ...one]);
  });
});

test('a scale is refused if the replica count is invalid, the control plane or pool is unknown, or the cluster has changed meanwhile', async () => {
  const name = 'refused';
  await using world = await startWithCluster(name, 1, 1);
  const { revision } = world.created;
  const effects = () => world.calls.filter(({ activity }) => activity !== 'recordCluster').length;
  const calls = effects();
  for (const replicas of [0, 2, 4, 9, -1]) {
    await expect(scale(name, controlPlane(name), replicas)).rejects.toMatchObject(refusedAs('Invalid'));
  }
  await expect(scale(name, poolOf(name), 2000)).rejects.toMatchObject(refusedAs('Invalid', 'at most 1000 are allowed'));
  await expect(scale(name, { role: 'worker', name: 'nobody' }, 1)).rejects.toMatchObject(refusedAs('NotFound', 'refused-md-0'));
  await expect(scale(name, poolOf(name), 2, revision + 7)).rejects.toMatchObject(refusedAs('Conflict', 'it was changed meanwhile'));
  await expect(resume(name, 'retry')).rejects.toMatchObject(refusedAs('Conflict', 'is not Blocked'));
  expect((await scale(name, poolOf(name), 1)).result).toBe('unchanged');
  expect(effects()).toBe(calls);
});

test('a scale that is reverted at once leaves the cluster as it was', async () => {
  const name = 'mistake';
  await using world = await startWithCluster(name, 1, 0);
  const before = world.created;
  world.hanging.add('ensureMachine');
  await scale(name, controlPlane(name), 3);
  await expect.poll(() => countCalls(world, 'ensureMachine')).toBe(2);
  const { operationId } = await scale(name, controlPlane(name), 1);
  world.hanging.delete('ensureMachine');
  const state = await untilEnded(name, operationId);
  expect(namesOf(state, 'control-plane')).toEqual(namesOf(before, 'control-plane'));
  expect(state.operations.map(({ phase }) => phase)).toEqual(['Succeeded', 'Superseded', 'Succeeded']);
  expect(countCalls(world, 'removeEtcdMember')).toBe(0);
});

test('a paused cluster accepts commands, and starts them only after it is resumed', async () => {
  const name = 'paused';
  await using world = await startWithCluster(name, 1, 1);
  const pause = (paused: boolean) => send(name, 'pause', { paused, reason: 'maintenance' });
  expect((await pause(true)).result).toBe('started');
  expect((await pause(true)).result).toBe('unchanged');
  await scale(name, poolOf(name), 3);
  const waiting = await until(name, (state) => currentOperation(state)?.verb === 'scale');
  expect(planSteps(waiting)).toMatchObject({ action: 'wait', reasons: ['paused by tester: maintenance'] });
  expect(countCalls(world, 'ensureMachine')).toBe(0);
  expect((await pause(false)).result).toBe('resumed');
  expect(namesOf(await until(name, isAtRest('scale')), 'worker')).toHaveLength(3);
});

test('scaling down removes the annotated Machine first, and unknown annotations are refused', async () => {
  const name = 'marked';
  const mark = 'cluster.x-k8s.io/delete-machine';
  await using world = await startWithCluster(name, 1, 3);
  const before = world.created;
  const all = namesOf(before, 'worker');
  const annotate = (machine: string, set: Readonly<Record<string, string>>, remove: readonly string[] = []) =>
    send(name, 'annotate', { machine, set, remove });
  await expect(annotate('nobody', { [mark]: 'yes' })).rejects.toMatchObject(refusedAs('NotFound', 'has no Machine nobody'));
  await expect(annotate(all[1] ?? '', { 'slipway.dev/typo': 'yes' })).rejects.toMatchObject(refusedAs('Invalid', mark));
  for (const machine of all.slice(1)) expect((await annotate(machine, { [mark]: 'yes' })).result).toBe('changed');
  expect((await annotate(all[1] ?? '', { [mark]: 'yes' })).result).toBe('unchanged');
  await scale(name, poolOf(name), 1);
  expect(namesOf(await until(name, isAtRest('scale')), 'worker')).toEqual(all.slice(0, 1));
});

test('a Machine that is removed on command is replaced', async () => {
  const name = 'swap';
  await using world = await startWithCluster(name, 1, 2);
  const before = world.created;
  const [victim = '', other = ''] = namesOf(before, 'worker');
  await send(name, 'replace', { machine: victim, reason: 'its disk is old' });
  const after = await until(name, isAtRest('replace'));
  expect(namesOf(after, 'worker')).toHaveLength(2);
  expect(namesOf(after, 'worker')).toContain(other);
  expect(namesOf(after, 'worker')).not.toContain(victim);
});

describe("while a change of etcd's members would be unsafe", () => {
  test('no control plane is removed while an etcd member is unhealthy, and the scale continues when the member has recovered', async () => {
    const name = 'unsafe';
    await using world = await startWithCluster(name, 3, 0);
    world.facts = (machines) => ({ ...healthyFacts(machines), etcd: { known: false, reason: 'no answer', at: 0 } });
    await scale(name, controlPlane(name), 1);
    await expect.poll(() => countCalls(world, 'observePlanFacts')).toBeGreaterThan(0);
    const held = await until(name, ({ holdUps = [] }) => holdUps.length > 0);
    expect(held.holdUps).toMatchObject([
      { subject: `${name}-control-plane`, reasons: [expect.stringContaining('EtcdMembersKnown: no answer')] },
    ]);
    expect(countCalls(world, 'drainNode')).toBe(0);
    delete world.facts;
    const freed = await until(name, isAtRest('scale'));
    expect(namesOf(freed, 'control-plane')).toHaveLength(1);
    expect(freed.holdUps).toBeUndefined();
  });

  test('a control plane keeps its API server and etcd member if the other members become unhealthy during its drain', async () => {
    const name = 'drained';
    await using world = await startWithCluster(name, 3, 0);
    world.hanging.add('drainNode');
    await scale(name, controlPlane(name), 1);
    await expect.poll(() => countCalls(world, 'drainNode')).toBe(1);
    world.facts = (machines) => {
      const facts = healthyFacts(machines);
      const leaving = machines.find(({ phase }) => phase === 'Deleting')?.name;
      return facts.components.known
        ? {
            ...facts,
            components: {
              ...facts.components,
              value: facts.components.value.map((component) => ({ ...component, healthy: component.machine === leaving })),
            },
          }
        : facts;
    };
    world.hanging.delete('drainNode');
    const held = await until(name, ({ holdUps = [] }) => holdUps.length > 0);
    expect(held.holdUps).toMatchObject([{ reasons: expect.arrayContaining([expect.stringContaining('APIServerPodHealthy')]) }]);
    const putOff = held.steps.find(({ kind }) => kind === 'RemoveMachine');
    expect(putOff).toMatchObject({ state: 'Cancelled', evidence: expect.stringContaining('postponed: ') });
    // A control plane whose removal was postponed stays in service, because it may be the only one that still works.
    expect(held.machines.find((machine) => machine.name === putOff?.machine)?.phase).toBe('Running');
    await expect
      .poll(() => world.calls.some(({ activity, machine }) => activity === 'uncordonNode' && machine === putOff?.machine))
      .toBe(true);
    for (const activity of ['moveEtcdLeader', 'stopApiServer', 'removeEtcdMember', 'deleteMachine']) {
      expect(countCalls(world, activity)).toBe(0);
    }
    delete world.facts;
    expect(namesOf(await until(name, isAtRest('scale')), 'control-plane')).toHaveLength(1);
  });

  test('without an etcd majority no control plane is removed, and the reason is shown', async () => {
    const name = 'lost';
    await using world = await startWithCluster(name, 3, 0);
    world.facts = (machines) => {
      const facts = healthyFacts(machines);
      return facts.etcd.known
        ? {
            ...facts,
            etcd: { ...facts.etcd, value: facts.etcd.value.map((member, index) => ({ ...member, healthy: index === 0, leader: false })) },
          }
        : facts;
    };
    await scale(name, controlPlane(name), 1);
    const held = await until(name, ({ holdUps = [] }) => holdUps.length > 0);
    expect(held.holdUps).toMatchObject([{ reasons: [expect.stringContaining('etcd has lost its majority')] }]);
    expect(countCalls(world, 'removeEtcdMember')).toBe(0);
    // The scale-down sends no notice about the lost quorum, because a single observation may be wrong. Periodic health checks do that.
    expect(held.notices).toBeUndefined();
    delete world.facts;
    expect(namesOf(await until(name, isAtRest('scale')), 'control-plane')).toHaveLength(1);
  });
});

const impossible = () => new DrainImpossibleError('w-1', ['two PodDisruptionBudgets match']);

test('running drains can be skipped, all at once or a single one', async () => {
  const name = 'impatient';
  await using world = await startWithCluster(name, 1, 3);
  world.hanging.add('drainNode');
  await scale(name, poolOf(name), 1);
  await expect.poll(() => countCalls(world, 'drainNode')).toBe(2);
  const { machines } = await until(
    name,
    ({ steps }) => steps.filter(({ kind, state }) => kind === 'RemoveMachine' && state === 'Running').length === 2,
  );
  const [first = '', second = ''] = machines
    .filter(({ phase }) => phase === 'Deleting')
    .map((machine) => `cluster/${name}/machine/${machine.name}/remove`);
  const cut = (...steps: readonly string[]) =>
    send(name, 'resume', { how: 'skip', running: steps.map((step) => ({ step, phase: 'drain' })), reason: 'it may go' });
  await expect(resume(name, 'skip')).rejects.toMatchObject(refusedAs('Conflict', 'is not waiting in a phase'));
  await cut(first);
  const one = await until(name, (state) => namesOf(state, 'worker').length === 2);
  expect(operationOf(one)).toMatchObject({ phase: 'Running', decisions: [{ how: 'skip', reason: 'it may go' }] });
  await cut(second);
  expect(namesOf(await until(name, isAtRest('scale')), 'worker')).toHaveLength(1);
  expect(countCalls(world, 'waitForVolumesDetached')).toBe(2);
});

test('a stuck drain causes a notification, and ends by --skip or by a drain timeout that is applied meanwhile', async () => {
  const name = 'budget';
  await using world = await startWithCluster(name, 1, 3, { world: createFakeWorld({ host: { drainNode: stuckDrain } }) });
  const { desired } = world.created;
  const told = (count: number) =>
    until(name, ({ notices = [] }) => notices.filter(({ delivery }) => delivery === 'delivered').length === count);
  await scale(name, poolOf(name), 2);
  const [first] = (await told(1)).notices ?? [];
  expect(first).toMatchObject({ kind: 'Draining', reasons: [stuckOn] });

  // Scaling again supersedes the first scale operation, whose Machine removal is still running.
  await scale(name, poolOf(name), 1);
  await told(2);
  const running = [{ step: `cluster/${name}/machine/${first?.subject}/remove`, phase: 'drain' }];
  await send(name, 'resume', { how: 'skip', running });
  await until(name, (state) => namesOf(state, 'worker').length === 2);

  const machineDeployments = desired.machineDeployments.map((pool) => ({ ...pool, replicas: 1, deletion: { drainTimeoutMs: 90_000 } }));
  await apply({ ...desired, machineDeployments });
  const ended = await until(name, isAtRest('apply'));
  expect([namesOf(ended, 'worker').length, ended.notices, world.told.length]).toEqual([1, undefined, 2]);
});

test('a drain that has waited long starts again with a changed MachineDrainRule', async () => {
  const name = 'ruled';
  const asked: string[] = [];
  const drainNode = async (task: { readonly drainTimeoutMs: number; readonly drainRules?: readonly DrainRule[] }) => {
    const behavior = task.drainRules?.[0]?.behavior ?? '';
    asked.push(behavior);
    if (behavior === 'Skip') return { outcome: 'drained', left: [] };
    if (task.drainTimeoutMs > 0) return { outcome: 'timeout', left: ['Pod shop/job to complete'] };
    for (;;) {
      Context.current().heartbeat();
      await Context.current().sleep(50);
    }
  };
  await using world = await startWithCluster(name, 1, 2, { world: createFakeWorld({ host: { drainNode } }) });
  const { desired } = world.created;
  const machineDeployments = desired.machineDeployments.map((pool) => ({ ...pool, replicas: 1 }));
  await apply({ ...desired, machineDeployments, drainRules: [{ name: 'jobs', behavior: 'WaitCompleted' }] });
  await expect.poll(() => asked.length).toBe(3);

  await apply({ ...desired, machineDeployments, drainRules: [{ name: 'jobs', behavior: 'Skip' }] });
  await until(name, (state) => namesOf(state, 'worker').length === 1);
  expect(asked).toEqual(['WaitCompleted', 'WaitCompleted', 'WaitCompleted', 'Skip']);
});

test.for([
  ['the timeout', 30_000, 30_000],
  ['the time until the first report', 0, 60_000],
] as const)('an outage of the API server does not start %s of a drain again', async ([, limitMs, firstMs]) => {
  const name = `outage-${limitMs}`;
  const timeouts: number[] = [];
  const drainNode = async ({ drainTimeoutMs }: { readonly drainTimeoutMs: number }) => {
    if (timeouts.push(drainTimeoutMs) === 1) throw ApplicationFailure.nonRetryable('no answer', 'ApiUnreachableError');
    return { outcome: 'drained', left: [] };
  };
  await using world = await startWithCluster(name, 1, 2, { world: createFakeWorld({ host: { drainNode } }) });
  const { desired } = world.created;
  const machineDeployments = desired.machineDeployments.map((pool) => ({ ...pool, replicas: 1, deletion: { drainTimeoutMs: limitMs } }));
  await apply({ ...desired, machineDeployments });
  await until(name, isAtRest('apply'));
  expect(timeouts).toEqual([firstMs, expect.toSatisfy((ms: number) => ms > 0 && ms < firstMs)]);
});

test('the drain of a Machine that is being replaced can be skipped while another operation stays Blocked', async () => {
  const name = 'impatient-replace';
  await using world = await startWithCluster(name, 1, 3);
  world.failing.set('drainNode', impossible);
  const { operationId } = await scale(name, poolOf(name), 2);
  const blocked = await until(name, isBlocked);
  world.failing.clear();
  world.hanging.add('drainNode');
  const broken = blocked.machines.find(({ role, phase }) => role === 'worker' && phase === 'Running')?.name ?? '';
  const replacing = await send(name, 'replace', { machine: broken });
  expect(replacing.result).toBe('started');
  await expect.poll(() => countCalls(world, 'drainNode', broken)).toBe(1);
  const running = [{ step: `cluster/${name}/machine/${broken}/remove`, phase: 'drain' }];
  expect(await send(name, 'resume', { how: 'skip', running, reason: 'it may go' })).toMatchObject({
    result: 'resumed',
    operationId: replacing.operationId,
  });
  const repaired = await until(name, ({ operations }) =>
    operations.some(({ id, phase }) => id === replacing.operationId && phase === 'Succeeded'),
  );
  expect(namesOf(repaired, 'worker')).not.toContain(broken);
  expect(repaired.operations.find(({ id }) => id === operationId)).toMatchObject({
    phase: 'Blocked',
    evidence: operationOf(blocked).evidence,
  });
  expect(repaired.operations.find(({ id }) => id === replacing.operationId)).toMatchObject({
    decisions: [{ how: 'skip', reason: 'it may go' }],
  });
});

test('a wait for a Node that never becomes Ready can be skipped', async () => {
  const name = 'never-ready';
  await using world = await startWithCluster(name, 1, 1);
  world.failing.set('waitForNode', () => ApplicationFailure.nonRetryable('its kubelet does not report'));
  await scale(name, poolOf(name), 2);
  expect(operationOf(await until(name, isBlocked)).evidence).toMatchObject({ phase: 'Node ready' });
  await resume(name, 'skip');
  expect(namesOf(await until(name, isAtRest('scale')), 'worker')).toHaveLength(2);
});

describe('a removal that is Blocked', () => {
  test.each(['retry', 'skip', 'abort'] as const)("slipway resume --%s unblocks a Machine's removal after a failed drain", async (how) => {
    const name = `stuck-${how}`;
    await using world = await startWithCluster(name, 1, 2);
    world.failing.set('drainNode', impossible);
    await scale(name, poolOf(name), 1);
    const blocked = await until(name, isBlocked);
    expect(operationOf(blocked).evidence).toMatchObject({ phase: 'drain', error: 'DrainImpossibleError' });
    if (how !== 'skip') world.failing.clear();
    const drained = countCalls(world, 'drainNode');
    await resume(name, how);
    const state = await until(name, (seen) => operationEnded(seen) && currentOperation(seen)?.phase === 'Succeeded');
    // After an abort, the Machine whose removal had begun is still there.
    const before = namesOf(blocked, 'worker');
    expect(namesOf(state, 'worker').map((each) => before.includes(each))).toEqual(how === 'abort' ? [true, true] : [true]);
    expect(countCalls(world, 'uncordonNode')).toBe(how === 'abort' ? 1 : 0);
    expect(countCalls(world, 'drainNode') - drained).toBe(how === 'retry' ? 1 : 0);
    const decided = state.operations.flatMap(({ decisions = [] }) => decisions);
    expect(decided).toMatchObject([{ how, actor: 'tester', reason: 'looked at it' }]);
  });

  test('aborting a scale-down cannot save a Machine whose deletion has begun, so a new Machine replaces it', async () => {
    const name = 'too-far';
    await using world = await startWithCluster(name, 1, 2);
    world.failing.set('deleteMachine', () => ApplicationFailure.nonRetryable('the engine refuses'));
    await scale(name, poolOf(name), 1);
    const blocked = await until(name, isBlocked);
    const [leaving] = blocked.machines.filter(({ phase }) => phase === 'Deleting');
    world.failing.clear();
    await resume(name, 'abort');
    const state = await until(name, (seen) => operationEnded(seen) && currentOperation(seen)?.phase === 'Succeeded');
    expect(operationOf(state).changes).toContain(`the removal of Machine ${leaving?.name} continues: it has gone too far to be cancelled`);
    expect(namesOf(state, 'worker')).toHaveLength(2);
    expect(namesOf(state, 'worker')).not.toContain(leaving?.name);
    expect(countCalls(world, 'uncordonNode')).toBe(0);
  });

  test('aborting a scale-down that is Blocked in the drain returns the control-plane Machine to service with its etcd member', async () => {
    const name = 'cp-back';
    await using world = await startWithCluster(name, 3, 0);
    const before = world.created;
    world.failing.set('drainNode', impossible);
    await scale(name, controlPlane(name), 1);
    await until(name, isBlocked);
    await resume(name, 'abort');
    const state = await until(name, (seen) => operationEnded(seen) && currentOperation(seen)?.phase === 'Succeeded');
    expect(state.machines.map(({ name: each, phase }) => [each, phase])).toEqual(
      before.machines.map(({ name: each }) => [each, 'Running']),
    );
    expect(countCalls(world, 'removeEtcdMember')).toBe(0);
    expect(countCalls(world, 'uncordonNode')).toBe(1);
  });
});
