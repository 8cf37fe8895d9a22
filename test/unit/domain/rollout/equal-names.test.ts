import { describe, expect, test } from 'vitest';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import type { Owner } from '../../../../domain/state/owner.ts';
import { recordHoldUps } from '../../../../domain/plan/hold-ups.ts';
import { planSteps } from '../../../../domain/plan/plan-steps.ts';
import { pauseRollout } from '../../../../domain/commands/pause-rollout.ts';
import { orderOf } from '../../../../domain/plan/agreed-plan.ts';
import { rolloutConditions } from '../../../../domain/status/rollout-conditions.ts';
import { rolloutStatus } from '../../../../domain/status/rollout-status.ts';
import { healthyFacts } from '../../../healthy-facts.ts';
import { resultOf } from '../../../../domain/commands/command.ts';
import { accepted, now } from '../support/clusters.ts';
import { happen } from './support/happenings.ts';
import { want, image, wanted, withControlPlane, withPools } from './support/desired-changes.ts';
import { worldOf } from './support/world.ts';
import { projectNewest } from '../support/newest-operation.ts';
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
