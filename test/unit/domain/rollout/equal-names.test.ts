import { describe, expect, test } from 'vitest';
import { currentOperation, type ClusterState } from '../../../../domain/state/cluster-state.ts';
import type { Owner } from '../../../../domain/state/owner.ts';
import { recordHoldUps } from '../../../../domain/plan/hold-ups.ts';
import { planSteps } from '../../../../domain/plan/plan-steps.ts';
import { pauseRollout } from '../../../../domain/commands/pause-rollout.ts';
import { orderOf } from '../../../../domain/plan/agreed-plan.ts';
import type { RolloutPause } from '../../../../domain/state/rollout-control.ts';
import { rolloutConditions } from '../../../../domain/status/rollout-conditions.ts';
import { rolloutStatus } from '../../../../domain/status/rollout-status.ts';
import { upgradeStanding, upgradeState } from '../../../../domain/recovery/upgrade-state.ts';
import { healthyFacts } from '../../../healthy-facts.ts';
import { resultOf } from '../../../../domain/commands/command.ts';
import { accepted, now } from '../support/clusters.ts';
import { happen } from './support/happenings.ts';
import { want, image, wanted, withControlPlane, withPools } from './support/desired-changes.ts';
import { worldOf } from './support/world.ts';
import { newestOperation, projectNewest } from '../support/newest-operation.ts';
import type { DesiredCluster } from '../../../../api/desired-cluster.ts';
import { rolloutPaused } from '../support/commands.ts';

/** A KubeadmControlPlane and a MachineDeployment may have the same name, because they are different kinds. */

const name = 'demo';
const controlPlane: Owner = { role: 'control-plane', name };
const pool: Owner = { role: 'worker', name };

const images = (before: DesiredCluster) => withPools(image('b'))(withControlPlane(image('b'))(before));

/** A cluster of one control plane and two workers, all of which have to be replaced. */
function rolling(): ClusterState {
  const desired = withPools({ name })(withControlPlane({ name })(wanted(1, [{ replicas: 2 }])));
  return happen(worldOf(desired), want('', images)).state;
}

/** Copies a value through JSON and gives it the type of the first argument, to simulate state that an older release has stored. */
const asStored = <Value>(_now: Value, value: unknown): Value => JSON.parse(JSON.stringify(value));
const waitsOf = (state: ClusterState): readonly string[] =>
  planSteps(state, healthyFacts(state.machines)).waiting.map(({ role, reasons }) => `${role}: ${reasons.join()}`);

describe('a control plane and a pool with the same name', () => {
  test('a control plane and a pool with the same name are paused and resumed separately', () => {
    const held = rolloutPaused(rolling(), pool);
    expect(resultOf(pauseRollout(held, { owner: controlPlane, paused: true, actor: 'ada@laptop' }, now))).toBe('started');
    expect(planSteps(held, healthyFacts(held.machines)).start.map(({ kind }) => kind)).toEqual(['TakeBackup']);
    const both = rolloutPaused(held, controlPlane);
    expect(waitsOf(both)).toEqual(['control-plane: its rollout is paused by ada@laptop', 'worker: its rollout is paused by ada@laptop']);
    const one = accepted(pauseRollout(both, { owner: controlPlane, paused: false, actor: 'ada@laptop' }, now));
    expect(one.rollouts?.paused?.map(({ role }) => role)).toEqual(['worker']);
  });

  test('a control plane and a pool with the same name get surge Machines separately', () => {
    const { surge = [] } = planSteps(rolloutPaused(rolling(), controlPlane), healthyFacts(rolling().machines));
    expect(surge.map(({ owner, role }) => `${role}/${owner}`)).toEqual(['worker/demo']);
  });

  test('a control plane and a pool with the same name have separate sequences of steps in a plan', () => {
    const state = rolling();
    const { lanes } = orderOf(state.desired, projectNewest(state, healthyFacts(state.machines)).steps);
    expect(Object.keys(lanes).toSorted()).toEqual(['kubeadmcontrolplane/demo', 'machinedeployment/demo']);
    expect(lanes['machinedeployment/demo']?.map(({ kind }) => kind)).toEqual([
      'JoinWorker',
      'RemoveMachine',
      'JoinWorker',
      'RemoveMachine',
    ]);
  });

  test('a control plane and a pool with the same name show separate reasons for what holds them up', () => {
    const paused = rolloutPaused(rolling(), pool);
    const held = recordHoldUps(paused, planSteps(rolloutPaused(paused, controlPlane), healthyFacts(paused.machines)), now);
    const conditions = rolloutStatus(held, { known: true, value: [], at: now }).owners.map((owner) =>
      rolloutConditions(held, owner).map(({ type, reason }) => `${type} ${reason}`),
    );
    expect(conditions).toEqual([['RollingOut HeldUp'], ['RollingOut RolloutPaused', 'RolloutPaused Paused']]);
  });
});

describe('state that an earlier release stored with names of control planes and pools, but without their roles', () => {
  const state = rolling();
  const stored: Omit<RolloutPause, 'role'> = { owner: name, actor: 'ada@laptop', at: now };

  test('a pause that an earlier release stored by name alone applies to both the control plane and the pool with that name', () => {
    const rollouts = asStored<NonNullable<ClusterState['rollouts']>>({}, { paused: [stored, { ...stored, owner: 'gone' }] });
    const upgraded = upgradeState({ ...state, rollouts });
    expect(upgraded.rollouts?.paused).toEqual([
      { ...stored, role: 'control-plane' },
      { ...stored, role: 'worker' },
    ]);
    expect(upgradeStanding({ rollouts }, state.desired).rollouts).toEqual(upgraded.rollouts);
    expect(upgradeState(upgraded)).toBe(upgraded);
  });

  test('a confirmed plan that an earlier release has stored is converted to the current format', () => {
    const { desired } = happen(worldOf(wanted(1, [{ replicas: 1 }])), { kind: 'want', what: '', desired: withPools(image('b')) }).state;
    const order = orderOf(desired, [
      { kind: 'UploadConfig', reasons: [], round: 1 },
      { kind: 'RemoveMachine', machine: 'w-1', owner: 'demo-md-0', role: 'worker', from: 'v1.33.13/a', reasons: [], round: 2 },
    ]);
    const lanes = { 'demo-control-plane': ['UploadConfig'], 'demo-md-0': ['RemoveMachine v1.33.13/a → none'] };
    const old = { ...state, desired, operations: [{ ...newestOperation(state), plan: asStored(order, { hash: 'of before', lanes }) }] };
    expect(currentOperation(upgradeState(old))?.plan).toEqual(order);
  });

  test('loading a cluster state that is already in the current format does not change it', () => {
    expect(upgradeState(state)).toBe(state);
  });
});

test('the field `troubles` in a cluster state of an earlier release is read as `failures`', () => {
  const state = rolling();
  const failures = [
    { chore: 'plan', since: now, evidence: { at: 'plan', error: 'RecordConflictError', message: 'two writers', attempts: 1 } },
  ] as const;
  const stored = { ...state, troubles: failures };
  expect(upgradeState(stored)).toEqual({ ...state, failures });
});
