import { describe, expect, test } from 'vitest';
import type { DesiredCluster } from '../../../../api/desired-cluster.ts';
import { cancel } from '../../../../domain/commands/cancel.ts';
import { projectSteps } from '../../../../domain/plan/project-steps.ts';
import { warnOfContinuedCancels } from '../../../../domain/rollout/continued-cancels.ts';
import { templateWhileHeld } from '../../../../domain/plan/control-plane-rollout.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import { healthyFacts } from '../../../healthy-facts.ts';
import { accepted, firstPool, now, withMachine, step } from '../support/clusters.ts';
import { actor, applying, replaced, restarted, rolloutPaused, scaled } from '../support/commands.ts';
import { settle } from '../support/lifecycle.ts';
import { image, newer, older, withControlPlane, withPools } from './support/desired-changes.ts';
import { asking, controlPlaneOwner, poolOwner, wholeCluster, withVersion } from './support/rolling.ts';
import { recordWindows } from '../../../../domain/plan/decide-windows.ts';
import { withheldMachines } from '../../../../domain/plan/withheld-machines.ts';
import { isRollout } from '../../../../domain/state/operation-kinds.ts';
import { planSteps } from '../../../../domain/plan/plan-steps.ts';
import { startOperation } from '../../../../domain/state/accept-command.ts';
import { stepInput } from '../../../../domain/steps/step-input.ts';
import { unfinishedOperations } from '../../../../domain/state/operations-of.ts';
import { desiredFor, wantedPublished } from '../../../../domain/rollout/published.ts';

const whole = wholeCluster(1, 2, older);
const applied = (desired: DesiredCluster, state = whole): ClusterState => accepted(applying(state, desired));
const newest = ({ operations }: ClusterState): string => operations.at(-1)?.id ?? '';
const cancelled = (state: ClusterState): ClusterState => settle(accepted(cancel(state, { operationId: newest(state), actor }, now)), now);

/** Returns the joins (+) and removals (-) of workers that the newest operation would make, in order. */
function moves(state: ClusterState): string {
  const { steps } = projectSteps(state, newest(state), healthyFacts(state.machines));
  return steps.map(({ kind }) => (kind === 'JoinWorker' ? '+' : kind === 'RemoveMachine' ? '-' : '')).join('');
}

test.for([
  ['a rename makes the new workers first', { other: 2 }, '++--'],
  ['so does a move of replicas', { 'demo-md-0': 1, other: 1 }, '+-'],
  ['workers that nothing replaces go at once', { other: 1 }, '-+-'],
  ['a dropped pool waits for nothing', {}, '--'],
] as const)('%s', ([, pools, expected]) => {
  const machineDeployments = Object.entries(pools).map(([name, replicas]) => ({ ...firstPool(whole.desired), name, replicas }));
  expect(moves(applied({ ...whole.desired, machineDeployments }))).toBe(expected);
});

describe('beside a cancelled rollout', () => {
  const stopped = cancelled(applied(withPools(image('bad'))(whole.desired)));
  const worker = whole.machines.at(-1)?.name ?? '';
  test.for([
    ['a scale-up only adds', scaled(stopped, poolOwner, 3), '+', 0],
    ['a scale-down only removes', scaled(stopped, poolOwner, 1), '-', 0],
    ['a replacement takes one Machine', replaced(stopped, worker), '-+', 0],
    ['a restart continues it, with a warning', restarted(stopped, poolOwner), '+-+-', 1],
    [
      'so does an apply after a cancelled scale',
      applied(stopped.desired, cancelled(scaled(scaled(stopped, poolOwner, 3), poolOwner, 2))),
      '+-+-',
      1,
    ],
    ['a revert needs no warning', applied(whole.desired, stopped), '', 0],
  ] as const)('%s', ([, state, expected, warnings]) => {
    expect([moves(state), warnOfContinuedCancels(stopped, state).length]).toEqual([expected, warnings]);
  });
});

describe('the version of a new control plane before an upgrade has begun', () => {
  const next = withVersion(whole.desired, newer);
  test.for([
    ['is the old one at a gate', asking(applied(next), 'control-plane'), older],
    ['in a pause', rolloutPaused(applied(next), controlPlaneOwner), older],
    ['and after a cancel', cancelled(applied(next)), older],
    ['but not if nothing holds the upgrade', applied(next), undefined],
    ['also if more than the version changes', cancelled(applied(withControlPlane(image('new'))(next))), older],
    ['and at a gate if the only control plane is leaving', replaced(asking(applied(next), 'control-plane'), 'cp-1'), older],
  ] as const)('%s', ([, state, version]) => expect(templateWhileHeld(state)?.version).toBe(version));
});

test.for(['v1.33.14', newer])('replacing the only control plane does not begin an upgrade to %s outside its window', (version) => {
  const maintenanceSchedule = { blackouts: [{ from: '1970-01-01', to: '2999-01-01' }] };
  const waiting = recordWindows(applied({ ...withVersion(whole.desired, version), maintenanceSchedule }), now);
  expect(templateWhileHeld(recordWindows(replaced(waiting, whole.machines[0]?.name ?? ''), now))?.version).toBe(older);
});

test('a surplus Machine of a paused rollout is not made, because a Node would then be drained for it', () => {
  const [worker] = whole.machines
    .filter(({ role }) => role === 'worker')
    .map((each) => ({ ...each, name: 'surplus', phase: 'Pending' as const }));
  const state = rolloutPaused(applied(withPools(image('new'))(whole.desired)), poolOwner);
  const machines = [...state.machines, ...(worker === undefined ? [] : [worker])];
  expect([...withheldMachines({ ...state, machines }, { verb: 'apply' }, { isBlind: true })]).toEqual(['surplus']);
});

const stepsOfSecond = (state: ClusterState) =>
  projectSteps(state, newest(state), healthyFacts(state.machines.slice(0, 1)))
    .steps.filter(({ machine }) => machine === 'cp-2')
    .map(({ kind }) => kind);

describe('control planes that were made before an upgrade, and have not joined when it is held', () => {
  const three = wholeCluster(3, 0, older);
  const unjoined = withMachine(withMachine(three, 'cp-2', { phase: 'Provisioned' }), 'cp-3', { phase: 'Provisioned' });
  const held = (desired: DesiredCluster) => rolloutPaused(applied(withVersion(desired, newer), unjoined), controlPlaneOwner);

  test('join with the old version', () => expect(stepsOfSecond(held(three.desired))).toEqual(['PrepareControlPlane', 'JoinControlPlane']));

  test('also if other settings change, which they do not get yet', () => {
    const state = held(withControlPlane(image('new'))(three.desired));
    expect(stepsOfSecond(state)).toEqual(['PrepareControlPlane', 'JoinControlPlane']);
    const planned = { kind: 'PrepareControlPlane', machine: 'cp-2', reasons: [] } as const;
    const { infrastructure } = three.desired.controlPlane;
    expect(stepInput(state, planned, { ...step(planned.kind), again: false })?.desired.controlPlane.infrastructure).toEqual(infrastructure);
    expect(templateWhileHeld(state)?.infrastructure).toEqual(infrastructure);
  });

  test("get the new settings once kubeadm's configuration has them, because it may name their files", () => {
    const state = held(withControlPlane(image('new'))(three.desired));
    const uploaded = { ...state, published: wantedPublished(state.desired, state.desired.controlPlane) };
    expect(unjoined.machines.map((each) => desiredFor(uploaded, each))).toEqual(unjoined.machines.map(() => state.desired));
  });

  test('wait with the reason if the earlier settings are not known', () => {
    const { previous: _lost, ...state } = held(withControlPlane(image('new'))(three.desired));
    const { start, waiting } = planSteps(state, healthyFacts(state.machines.slice(0, 1)));
    expect([start, JSON.stringify(waiting)]).toEqual([[], expect.stringContaining('would begin the upgrade')]);
  });

  test('keep the old version beside a leaving Machine with older settings', () => {
    expect(templateWhileHeld(withMachine(held(three.desired), 'cp-3', { phase: 'Deleting', template: 'older' }))?.version).toBe(older);
  });
});

const removed = (of: ClusterState) =>
  projectSteps(of, newest(of), healthyFacts(of.machines)).steps.filter(({ kind }) => kind === 'RemoveMachine').length;

describe('an unchanged apply after two cancels', () => {
  const three = wholeCluster(3, 2, older);
  const commands = {
    rollout: (state: ClusterState) => applied(withPools(image('new'))(state.desired), state),
    'rollout of the control plane': (state: ClusterState) => applied(withControlPlane(image('new'))(state.desired), state),
    restart: (state: ClusterState) => restarted(state, poolOwner),
    scale: (state: ClusterState) => scaled(state, poolOwner, 1),
    'scale of the control plane': (state: ClusterState) => scaled(state, controlPlaneOwner, 1),
    replacement: (state: ClusterState) => replaced(state, 'w-1'),
    'replacement of a control plane': (state: ClusterState) => replaced(state, 'cp-1'),
  };
  const pairs = Object.entries(commands).flatMap((first) =>
    Object.entries(commands).flatMap((second) => (first[0] === second[0] ? [] : [[first[0], second[0], first[1], second[1]] as const])),
  );

  test.for(pairs)('continues a %s and a %s', ([, , first, second]) => {
    const stopped = cancelled(second(cancelled(first(three))));
    const state = accepted(applying(stopped, stopped.desired, {}, now + 1));
    expect(unfinishedOperations(state).map(({ phase }) => phase)).toEqual(['Running']);
    const uncancelled = startOperation(stopped, { verb: 'apply', actor, onFailure: 'block', now: now + 1 });
    expect(removed(state)).toBe(removed(uncancelled));
    // Only a rollout waits for a window or a gate, and updates the images of all hosts.
    expect(unfinishedOperations(state).some(isRollout)).toBe(unfinishedOperations(stopped).some(isRollout));
  });
});
