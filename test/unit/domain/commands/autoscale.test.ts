import { describe, expect, test } from 'vitest';
import type { DesiredCluster } from '../../../../api/desired-cluster.ts';
import { autoscale, autoscaleGroup, type GroupChange } from '../../../../domain/commands/autoscale.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import { mergeApply } from '../../../../domain/commands/merge-apply.ts';
import type { OperationVerb } from '../../../../domain/state/operation-kinds.ts';
import { poolOwner, wholeCluster } from '../rollout/support/rolling.ts';
import { withMachine, now } from '../support/clusters.ts';
import { actor, scaled } from '../support/commands.ts';
import type { ScopePart } from '../../../../domain/state/scope.ts';
import { startOperation } from '../../../../domain/state/accept-command.ts';
import { withPools } from '../rollout/support/desired-changes.ts';

const atRest = wholeCluster(1, 2);
const more: GroupChange = { group: poolOwner.name, from: 2, to: 4, reason: '5 Pods have no Node' };
const asked = (state: ClusterState, ...changes: readonly GroupChange[]): ClusterState =>
  autoscale(state, { uid: state.identity.uid, changes }, now);
const replicasOf = ({ machineDeployments }: DesiredCluster): number | undefined => machineDeployments[0]?.replicas;

/** Cluster state while a user is manually scaling an autoscaled MachineDeployment. */
const scaledByPerson = scaled(atRest, poolOwner, 3);

/** Returns the cluster's state while a user's operation with this verb and scope is running. */
const during = (verb: OperationVerb, ...scope: readonly ScopePart[]): ClusterState =>
  startOperation(atRest, { verb, scope, actor, onFailure: 'block', now });

describe('scaling by the autoscaler', () => {
  test("a scale by the autoscaler is a separate operation, which records the autoscaler's reason", () => {
    const state = asked(atRest, more);
    expect(replicasOf(state.desired)).toBe(4);
    expect(state.operations.at(-1)).toMatchObject({
      verb: 'scale',
      actor: 'autoscaler',
      reason: '5 Pods have no Node',
      scope: [poolOwner],
    });
  });

  test('the autoscaler marks the Machines that a scale-down removes', () => {
    const state = asked(atRest, { ...more, to: 1, machines: ['w-2'] });
    expect(
      state.machines.filter(({ annotations = {} }) => 'cluster.x-k8s.io/delete-machine' in annotations).map(({ name }) => name),
    ).toEqual(['w-2']);
  });

  test('the autoscaler can grow a group further while its own operation is running', () => {
    expect(replicasOf(asked(asked(atRest, more), { ...more, from: 4, to: 5 }).desired)).toBe(5);
  });

  test.each<readonly [string, ClusterState, RegExp]>([
    ['a user is scaling it to another size', scaledByPerson, /has 3 replicas by now/],
    [
      "a user's scale of it is running, even if its replicas are as the autoscaler expects",
      { ...scaledByPerson, desired: atRest.desired },
      /operation demo-scale-\d+ is changing/,
    ],
    ['the cluster is paused', { ...atRest, paused: { actor: 'ada@laptop', at: now } }, /cannot be autoscaled now/],
    ['the cluster is being deleted', { ...atRest, phase: 'Deleting' }, /cannot be autoscaled now/],
  ])('the autoscaler does not scale a MachineDeployment while %s', (_what, state, reason) => {
    const decision = autoscaleGroup(state, more, now);
    expect(decision.action).toBe('refuse');
    expect(decision.reasons.join()).toMatch(reason);
    expect(asked(state, more)).toBe(state);
  });

  describe("autoscaling during a user's operation on the whole cluster", () => {
    /** Cluster state during an apply that has finished changing the autoscaled MachineDeployment, but not yet a second one. */
    const both = during('apply', poolOwner, { role: 'worker', name: 'demo-md-1' });

    test('the autoscaler can grow a MachineDeployment during an apply once that apply has finished changing it', () => {
      expect(replicasOf(asked(both, more).desired)).toBe(4);
      expect(replicasOf(asked(asked(both, more), { ...more, from: 4, to: 5 }).desired)).toBe(5);
    });

    test('the autoscaler waits for a MachineDeployment that an apply still changes', () => {
      const joining = withMachine(both, 'w-2', { phase: 'Joined' });
      expect(autoscaleGroup(joining, more, now).reasons).toEqual(['operation demo-apply-2 is changing machinedeployment/demo-md-0']);
    });
  });

  test('while a Machine is replaced, the autoscaler may grow its MachineDeployment but not shrink it', () => {
    const state = during('replace', { ...poolOwner, machine: 'w-2' });
    expect([autoscaleGroup(state, more, now).action, autoscaleGroup(state, { ...more, to: 1 }, now).action]).toEqual(['accept', 'refuse']);
  });

  test("an autoscaler's request is ignored if it was meant for another cluster with the same name", () => {
    expect(autoscale(atRest, { uid: 'another', changes: [more] }, now)).toBe(atRest);
  });
});

function withSizes(min: string, max: string): DesiredCluster {
  const prefix = 'cluster.x-k8s.io/cluster-api-autoscaler-node-group';
  return withPools({ metadata: { labels: {}, annotations: { [`${prefix}-min-size`]: min, [`${prefix}-max-size`]: max } } })(atRest.desired);
}
const leftOut = withPools({ replicasLeftOut: true });

describe('an apply whose manifest omits the replicas of an autoscaled MachineDeployment', () => {
  test.each([
    ['0', '5', 2],
    ['3', '5', 3],
    ['0', '1', 1],
  ])('with a new autoscaler minimum size of %s and maximum size of %s, 2 replicas become %i', (min, max, replicas) => {
    const manifest = leftOut(withSizes(min, max));
    expect(replicasOf(mergeApply({ current: atRest.desired, overrides: [], manifest }).desired)).toBe(replicas);
  });

  test("an apply keeps manually set replicas outside the autoscaler's minimum and maximum, but reports a conflict if it changes those limits", () => {
    const current = withPools({ replicas: 7 })(withSizes('0', '5'));
    const overrides = [{ field: 'MachineDeployment/demo-md-0.spec.replicas', actor: 'ada@laptop', operation: 'demo-scale-2', at: now }];
    const apply = (max: string) => mergeApply({ current, overrides, manifest: leftOut(withSizes('0', max)) });
    expect([replicasOf(apply('5').desired), apply('5').conflicts]).toEqual([7, []]);
    expect([replicasOf(apply('4').desired), apply('4').conflicts.length]).toEqual([4, 1]);
  });
});

describe('an apply after the autoscaler has scaled', () => {
  const grown = asked(asked(atRest, more), { ...more, from: 4, to: 5 });
  const apply = (replicas: number) =>
    mergeApply({ current: grown.desired, overrides: grown.overrides ?? [], manifest: withPools({ replicas })(atRest.desired) });

  test('a manifest whose replicas are unchanged keeps the replicas that the autoscaler has set', () => {
    const { changes, conflicts, desired, overrides } = apply(2);
    expect([changes, conflicts, replicasOf(desired)]).toEqual([[], [], 5]);
    expect(overrides).toEqual(grown.overrides);
  });

  test('a manifest whose replicas have changed overrides the replicas that the autoscaler has set', () => {
    const { changes, conflicts, desired, overrides } = apply(3);
    expect(changes).toMatchObject([{ from: 5, to: 3 }]);
    expect([conflicts, replicasOf(desired), overrides]).toEqual([[], 3, []]);
  });
});
