import { describe, expect, test } from 'vitest';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import { currentOperation } from '../../../../domain/state/cluster-state.ts';
import { beginDue, nextDue } from '../../../../domain/rollout/decide-due.ts';
import { outdatedControlPlanes } from '../../../../domain/rollout/rollout-turn.ts';
import { withOperations, clusterWith, machine, now } from '../support/clusters.ts';
import { withPools, withControlPlane } from './support/desired-changes.ts';

const day = 24 * 60 * 60 * 1000;

/** Returns an idle cluster whose control plane has the given rollout settings. */
function resting(rollout: NonNullable<ClusterState['desired']['controlPlane']['rollout']>): ClusterState {
  const state = clusterWith([machine('cp-1', 'Running'), machine('w-1', 'Running')], { phase: 'Provisioned' });
  return { ...withOperations(state, { phase: 'Succeeded' }), desired: withControlPlane({ rollout })(state.desired) };
}

describe('rollouts that begin at a set time', () => {
  test('a rollout begins at the time in rolloutAfter, with Slipway as its actor', () => {
    const state = resting({ after: now + day });
    expect(nextDue(state, now)).toMatchObject({ at: now + day });
    expect(beginDue(state, now + day - 1)).toBe(state);
    const begun = beginDue(state, now + day);
    expect(currentOperation(begun)).toMatchObject({ verb: 'restart', actor: 'slipway', phase: 'Running' });
    expect([...outdatedControlPlanes(begun).keys()]).toEqual(['cp-1']);
    expect(nextDue(begun, now)).toBeUndefined();
  });

  test('control planes are replaced the configured number of days before their certificates expire', () => {
    const state = resting({ certificatesExpiryDays: 30 });
    expect(nextDue(state, now)).toMatchObject({ at: now + 335 * day });
    expect([...outdatedControlPlanes(beginDue(state, now + 335 * day)).keys()]).toEqual(['cp-1']);
  });

  test('no rollout begins if no time is set or the Machines are newer than that time', () => {
    expect(nextDue(resting({}), now)).toBeUndefined();
    expect(nextDue(resting({ after: now }), now)).toBeUndefined();
  });

  test('no timed rollout begins during another operation or while the cluster is paused', () => {
    const state = resting({ after: now + day });
    const open = withOperations(state, { phase: 'Running' });
    const paused = { ...state, paused: { actor: 'ada', at: now } };
    for (const held of [open, paused]) {
      expect(beginDue(held, now + day)).toBe(held);
      // An overdue rollout must not set a timer, because a timer in the past would wake the cluster workflow again and again.
      expect([nextDue(held, now + day - 1)?.at, nextDue(held, now + day)]).toEqual([now + day, undefined]);
    }
  });

  test("the control plane's rollout.after does not apply to the workers of a pool with the same name", () => {
    const state = resting({ after: now + day });
    const { name } = state.desired.controlPlane;
    const machines = [machine('cp-1', 'Running', { createdAt: now + 2 * day }), machine('w-1', 'Running', { owner: name })];
    const twins = { ...state, machines, desired: withPools({ name })(state.desired) };
    expect(nextDue(twins, now)).toBeUndefined();
  });
});
