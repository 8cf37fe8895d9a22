import { describe, expect, test } from 'vitest';
import type { DesiredCluster } from '../../../../api/desired-cluster.ts';
import { apply } from '../../../../domain/commands/apply.ts';
import { pauseRollout } from '../../../../domain/commands/pause-rollout.ts';
import { restart } from '../../../../domain/commands/restart.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import { outdatedControlPlanes, outdatedWorkers } from '../../../../domain/rollout/rollout-turn.ts';
import { resultOf } from '../../../../domain/commands/command.ts';
import { accepted, now } from '../support/clusters.ts';
import { controlPlaneOwner, poolOwner, wholeCluster } from '../rollout/support/rolling.ts';

const state = wholeCluster();
const later = now + 60_000;

const restarted = () => accepted(restart(state, { owner: poolOwner, actor: 'ada@laptop' }, later));
const applying = (cluster: ClusterState, desired: DesiredCluster, force?: true) => {
  const placement = { ...cluster.identity, host: cluster.host };
  return apply(cluster, { desired, placement, actor: 'ada@laptop', onFailure: 'block', ...(force === undefined ? {} : { force }) }, later);
};

describe('a rollout restart', () => {
  test('a restart makes all Machines of the named control plane or MachineDeployment outdated, and no others', () => {
    const after = restarted();
    expect([...outdatedWorkers(after, after.desired.machineDeployments[0]).keys()]).toEqual(['w-1', 'w-2']);
    expect(outdatedControlPlanes(after).size).toBe(0);
    expect(after.operations.at(-1)).toMatchObject({
      verb: 'restart',
      phase: 'Running',
      changes: ['MachineDeployment/demo-md-0.spec.rollout.after: unset → "2026-11-20T12:01:00.000Z"'],
    });
    expect(after.revision).toBe(state.revision + 1);
  });

  test.each([
    [
      'an unknown control plane or MachineDeployment',
      state,
      { role: 'worker', name: 'nobody' } as const,
      'NotFound',
      'it has kubeadmcontrolplane/demo-control-plane, machinedeployment/demo-md-0',
    ],
    [
      'a paused rollout',
      accepted(pauseRollout(state, { owner: poolOwner, paused: true, actor: 'bob' }, now)),
      poolOwner,
      'Conflict',
      'paused by bob',
    ],
    ['a cluster that is being deleted', { ...state, phase: 'Deleting' as const }, poolOwner, 'Conflict', 'is being deleted'],
    [
      'a cluster that is being created',
      { ...state, phase: 'Provisioning' as const },
      controlPlaneOwner,
      'Conflict',
      'its create has to end first',
    ],
    [
      'an owner whose rollout.after is still in the future',
      { ...state, desired: { ...state.desired, controlPlane: { ...state.desired.controlPlane, rollout: { after: later + 60_000 } } } },
      controlPlaneOwner,
      'Conflict',
      'demo-control-plane in 60 s (2026-11-20 12:02:00 UTC): remove spec.rollout.after from it first',
    ],
  ])('refuses to restart %s', (_what, cluster, owner, refusal, reason) => {
    const decision = restart(cluster, { owner, actor: 'ada@laptop' }, later);
    expect(decision).toMatchObject({ action: 'refuse', refusal });
    expect(decision.reasons.join('\n')).toContain(reason);
  });

  test('an apply of a manifest that does not mention the restart does not interrupt it', () => {
    const after = { ...restarted(), operations: state.operations };
    expect(resultOf(applying(after, state.desired))).toBe('unchanged');
    const grown = {
      ...state.desired,
      machineDeployments: state.desired.machineDeployments.map((deployment) => ({ ...deployment, replicas: 4 })),
    };
    const applied = accepted(applying(after, grown));
    expect(applied.desired.machineDeployments[0]).toMatchObject({ replicas: 4, rollout: { after: later } });
    expect(applied.overrides?.map(({ field }) => field)).toEqual(['MachineDeployment/demo-md-0.spec.rolloutAfter']);
  });

  test('a manifest with a later rollout.after than the restart replaces its time', () => {
    const after = { ...restarted(), operations: state.operations };
    const [pool] = state.desired.machineDeployments;
    if (pool === undefined) throw new Error('the sample has no pool');
    const wanted = { ...state.desired, machineDeployments: [{ ...pool, rollout: { after: later + 5000 } }] };
    const applied = accepted(applying(after, wanted, true));
    expect(applied.desired.machineDeployments[0]?.rollout?.after).toBe(later + 5000);
    expect(applied).not.toHaveProperty('overrides');
  });
});
