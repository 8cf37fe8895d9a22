import { describe, expect, test } from 'vitest';
import { restart } from '../../../../domain/commands/restart.ts';
import { outdatedControlPlanes, outdatedWorkers } from '../../../../domain/rollout/rollout-turn.ts';
import { resultOf } from '../../../../domain/commands/command.ts';
import { firstPool, accepted, now } from '../support/clusters.ts';
import { controlPlaneOwner, poolOwner, wholeCluster } from '../rollout/support/rolling.ts';
import { applying, rolloutPaused, restarted } from '../support/commands.ts';
import { withPools, withControlPlane } from '../rollout/support/desired-changes.ts';

const state = wholeCluster();
const later = now + 60_000;

const restarting = restarted(state, poolOwner, later);

describe('a rollout restart', () => {
  test('a rollout restart makes all Machines of the named control plane or MachineDeployment outdated, and no others', () => {
    expect([...outdatedWorkers(restarting, firstPool(restarting.desired)).keys()]).toEqual(['w-1', 'w-2']);
    expect(outdatedControlPlanes(restarting).size).toBe(0);
    expect(restarting.operations.at(-1)).toMatchObject({
      verb: 'restart',
      phase: 'Running',
      changes: ['MachineDeployment/demo-md-0.spec.rollout.after: unset → "2026-11-20T12:01:00.000Z"'],
    });
    expect(restarting.revision).toBe(state.revision + 1);
  });

  test.each([
    [
      'an unknown control plane or MachineDeployment',
      state,
      { role: 'worker', name: 'nobody' } as const,
      'NotFound',
      'it has kubeadmcontrolplane/demo-control-plane, machinedeployment/demo-md-0',
    ],
    ['a paused rollout', rolloutPaused(state, poolOwner), poolOwner, 'Conflict', 'paused by ada@laptop'],
    ['a cluster that is being deleted', { ...state, phase: 'Deleting' as const }, poolOwner, 'Conflict', 'is being deleted'],
    [
      'a cluster that is being created',
      { ...state, phase: 'Provisioning' as const },
      controlPlaneOwner,
      'Conflict',
      'try again when it has been created',
    ],
    [
      'a control plane whose rollout.after is still in the future',
      { ...state, desired: withControlPlane({ rollout: { after: later + 60_000 } })(state.desired) },
      controlPlaneOwner,
      'Conflict',
      'demo-control-plane in 60 s (2026-11-20 12:02:00 UTC): remove spec.rollout.after from it first',
    ],
  ])('a rollout restart is refused for %s', (_what, cluster, owner, refusal, reason) => {
    const decision = restart(cluster, { owner, actor: 'ada@laptop' }, later);
    expect(decision).toMatchObject({ action: 'refuse', refusal });
    expect(decision.reasons.join('\n')).toContain(reason);
  });

  test('applying a manifest without rolloutAfter does not cancel a rollout restart', () => {
    const after = { ...restarting, operations: state.operations };
    expect(resultOf(applying(after, state.desired))).toBe('unchanged');
    const applied = accepted(applying(after, withPools({ replicas: 4 })(state.desired)));
    expect(applied.desired.machineDeployments[0]).toMatchObject({ replicas: 4, rollout: { after: later } });
    expect(applied.overrides?.map(({ field }) => field)).toEqual(['MachineDeployment/demo-md-0.spec.rolloutAfter']);
  });

  test('a forced apply with a later rollout.after overwrites the time that a rollout restart has set', () => {
    const after = { ...restarting, operations: state.operations };
    const applied = accepted(applying(after, withPools({ rollout: { after: later + 5000 } })(state.desired), { force: true }));
    expect(applied.desired.machineDeployments[0]?.rollout?.after).toBe(later + 5000);
    expect(applied).not.toHaveProperty('overrides');
  });
});
