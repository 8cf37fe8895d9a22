import { describe, expect, test } from 'vitest';
import type { DesiredCluster } from '../../../../api/desired-cluster.ts';
import { cancel } from '../../../../domain/commands/cancel.ts';
import { projectSteps } from '../../../../domain/plan/project-steps.ts';
import { warnOfContinuedCancels } from '../../../../domain/rollout/continued-cancels.ts';
import { templateWhileHeld } from '../../../../domain/plan/control-plane-rollout.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import { healthyFacts } from '../../../healthy-facts.ts';
import { accepted, firstPool, now, withMachine } from '../support/clusters.ts';
import { actor, applying, replaced, restarted, rolloutPaused, scaled } from '../support/commands.ts';
import { settle } from '../support/lifecycle.ts';
import { image, newer, older, withControlPlane, withPools } from './support/desired-changes.ts';
import { asking, controlPlaneOwner, poolOwner, wholeCluster, withVersion } from './support/rolling.ts';
import { recordWindows } from '../../../../domain/plan/decide-windows.ts';
import { withheldMachines } from '../../../../domain/plan/withheld-machines.ts';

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
    ['or if the old settings are gone', cancelled(applied(withControlPlane(image('new'))(next))), undefined],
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

  test("are made anew if kubeadm's configuration gets the new version", () => {
    expect(stepsOfSecond(held(withControlPlane(image('new'))(three.desired)))).toEqual(['RemoveMachine']);
  });

  test('keep the old version beside a leaving Machine with older settings', () => {
    expect(templateWhileHeld(withMachine(held(three.desired), 'cp-3', { phase: 'Deleting', template: 'older' }))?.version).toBe(older);
  });
});
