import { describe, expect, test } from 'vitest';
import { startOperation } from '../../../../domain/state/accept-command.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import { annotate } from '../../../../domain/commands/annotate.ts';
import { nothingObserved } from '../../../../domain/plan/plan-facts.ts';
import { countLostMachines } from '../../../../domain/plan/cluster-plan.ts';
import { healthyFacts } from '../../../healthy-facts.ts';
import { accepted, acceptedCluster, now } from '../support/clusters.ts';
import { projectNewest } from '../support/newest-operation.ts';
import { restarted, scaled } from '../support/commands.ts';
import { controlPlaneOwner, poolOwner } from '../rollout/support/rolling.ts';
import { running } from '../recovery/recoveries.ts';

const who = { actor: 'ada@laptop', onFailure: 'block' as const, changes: [], now };

const lines = (state: ClusterState): readonly string[] =>
  projectNewest(state, healthyFacts(state.machines)).steps.map(({ kind, machine = '', quorum }) => {
    return `${kind} ${machine}`.trim() + (quorum === undefined ? '' : ` ${quorum.before.voters}→${quorum.after.voters}`);
  });

test.for([
  ['scaling a pool down counts as reducing the number of Machines', scaled(running(1, 2), poolOwner, 1), true],
  ['scaling a pool up does not count as reducing the number of Machines', scaled(running(1, 1), poolOwner, 2), false],
  ['scaling the control plane down counts as reducing the number of Machines', scaled(running(3, 0), controlPlaneOwner, 1), true],
  ['a rollout restart of a pool does not count as reducing the number of Machines', restarted(running(1, 2), poolOwner), false],
] as const)('the plan for %s', ([, state, expected]) => {
  expect(countLostMachines(projectNewest(state, healthyFacts(state.machines)).steps) > 0).toBe(expected);
});

describe('previewing the steps of an operation', () => {
  test("a new cluster's plan has all steps of the create, and adds one etcd member at a time", () => {
    const { steps, waiting } = projectNewest(
      startOperation(acceptedCluster({ controlPlanes: 3, workers: 2 }), { verb: 'create', ...who }),
      nothingObserved,
    );
    expect(waiting).toEqual([]);
    const membership = steps.filter(({ quorum }) => quorum !== undefined);
    expect(membership.map(({ kind }) => kind)).toEqual(['InitControlPlane', 'JoinControlPlane', 'JoinControlPlane']);
    expect(new Set(membership.map(({ round }) => round)).size).toBe(3);
    expect(steps.filter(({ kind }) => kind === 'JoinWorker')).toHaveLength(2);
  });

  test("new Machines are shown with their owner's template for names, each with a number of its own", () => {
    const { desired, ...state } = running(1, 2);
    const machineDeployments = desired.machineDeployments.map((pool) => ({ ...pool, machineNaming: '{{ .random }}-{{ .cluster.name }}' }));
    const joins = lines(restarted({ ...state, desired: { ...desired, machineDeployments } }, poolOwner));
    expect(joins.filter((line) => line.startsWith('Join'))).toEqual(['JoinWorker (new 1)-demo', 'JoinWorker (new 2)-demo']);
  });

  test('the control plane grows and shrinks by one voter at a time', () => {
    const one = running(1, 0);
    const growth = lines(scaled(one, controlPlaneOwner, 5));
    expect(growth.filter((line) => line.startsWith('Join'))).toEqual(
      [1, 2, 3, 4].map((voters) => expect.stringMatching(new RegExp(`\\(new \\d\\) ${voters}→${voters + 1}$`))),
    );
    const shrinking = lines(scaled(running(3, 0), controlPlaneOwner, 1));
    expect(shrinking).toEqual([expect.stringMatching(/^RemoveMachine .* 3→2$/), expect.stringMatching(/^RemoveMachine .* 2→1$/)]);
  });

  test('new control planes are all prepared side by side before the first one joins', () => {
    expect(lines(scaled(running(1, 0), controlPlaneOwner, 3)).map((line) => line.replace('demo-control-plane-', ''))).toEqual([
      'ProvisionMachine (new 1)',
      'ProvisionMachine (new 2)',
      'PrepareControlPlane (new 1)',
      'PrepareControlPlane (new 2)',
      'JoinControlPlane (new 1) 1→2',
      'JoinControlPlane (new 2) 2→3',
    ]);
  });

  test('scaling down removes control planes from the failure domain that has the most, even if others are older', () => {
    const state = running(5, 0);
    const failureDomains = ['a', 'b', 'c'].map((name) => ({ name, controlPlane: true }));
    const domains = ['a', 'b', 'c', 'b', 'b'];
    const spread = {
      ...state,
      desired: { ...state.desired, failureDomains },
      machines: state.machines.map((machine, index) => ({ ...machine, failureDomain: domains[index] ?? 'a' })),
    };
    expect(lines(scaled(spread, controlPlaneOwner, 3))).toEqual(['RemoveMachine cp-2 5→4', 'RemoveMachine cp-4 4→3']);
  });

  test('scaling down removes the Machine with the delete-machine annotation first, until the annotation is removed', () => {
    const mark = 'cluster.x-k8s.io/delete-machine';
    const state = running(3, 3);
    const marked = ['cp-2', 'w-3'].reduce(
      (before, name) => accepted(annotate(before, { machine: name, set: { [mark]: '' }, remove: [], actor: who.actor }, now)),
      state,
    );
    expect(lines(scaled(marked, controlPlaneOwner, 1))[0]).toBe('RemoveMachine cp-2 3→2');
    expect(lines(scaled(marked, poolOwner, 2))).toEqual(['RemoveMachine w-3']);
    const unmarked = accepted(annotate(marked, { machine: 'w-3', set: {}, remove: [mark], actor: who.actor }, now));
    expect(lines(scaled(unmarked, poolOwner, 2))).toEqual(lines(scaled(state, poolOwner, 2)));
  });

  test('scaling a pool from 1 to 40 plans 39 joins with different names', () => {
    const state = scaled(running(1, 1), poolOwner, 40);
    const joins = lines(state).filter((line) => line.startsWith('JoinWorker'));
    expect(new Set(joins).size).toBe(39);
  });

  test('a previewed plan has no steps while etcd does not answer, and says so', () => {
    const state = scaled(running(3, 0), controlPlaneOwner, 1);
    const unknown = { ...healthyFacts(state.machines), etcd: { known: false as const, reason: 'no answer', at: 0 } };
    expect(projectNewest(state, unknown)).toMatchObject({
      steps: [],
      waiting: [{ subject: 'demo-control-plane', reasons: [expect.stringContaining('no answer')] }],
    });
  });
});
