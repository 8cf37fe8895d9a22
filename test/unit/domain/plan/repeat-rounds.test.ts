import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { UPGRADE_ANNOTATION } from '../../../../api/annotations.ts';
import type { DesiredMachineDeployment } from '../../../../api/desired-cluster.ts';
import type { PlanFacts } from '../../../../domain/holds/facts.ts';
import { projectSteps } from '../../../../domain/plan/project-steps.ts';
import { predictRounds } from '../../../../domain/plan/repeat-rounds.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import { mapObserved } from '../../../../domain/state/observation.ts';
import { factsOf, from, onHosts, to } from '../rollout/support/on-hosts.ts';
import { madeFrom, rollTo, withVersion } from '../rollout/support/rolling.ts';
import { machine } from '../support/clusters.ts';
import { newestOperation } from '../support/newest-operation.ts';
import type { DeploymentRollout } from '../../../../api/rollout-settings.ts';

type Pool = Pick<DesiredMachineDeployment, 'replicas' | 'rollout' | 'deletePolicy'> & { readonly isInPlace: boolean };

/** Returns a cluster whose upgrade has just been accepted. */
function upgrading(pools: readonly Pool[]): ClusterState {
  const state = onHosts({ controlPlanes: 1, workers: 0, version: from });
  const machineDeployments = pools.flatMap(({ isInPlace, ...pool }, index) =>
    state.desired.machineDeployments.map((first) => ({
      ...first,
      ...pool,
      name: `pool-${index}`,
      metadata: { labels: {}, annotations: { [UPGRADE_ANNOTATION]: isInPlace ? 'in-place' : 'replace' } },
    })),
  );
  const workers = machineDeployments.flatMap(({ name: owner, replicas, infrastructure }) =>
    Array.from({ length: replicas }, (_, index) =>
      machine(`${owner}-${index}`, 'Running', {
        owner,
        infrastructure,
        namedByTemplate: true,
        uid: String((index * 7919) % 1009),
        createdAt: index % 5,
      }),
    ),
  );
  const desired = { ...state.desired, machineDeployments };
  return rollTo({ ...state, desired, machines: [...state.machines, ...madeFrom(desired, workers)] }, withVersion(desired, to));
}

/** Returns the plan, and the number of rounds that needed no planner. */
function project(state: ClusterState, facts: PlanFacts) {
  let predicted = 0;
  const plan = projectSteps(state, newestOperation(state).id, facts, (...args) => {
    const rounds = predictRounds(...args);
    predicted += rounds.length;
    return rounds;
  });
  return { plan, predicted };
}

const pool = fc.record(
  {
    replicas: fc.integer({ min: 0, max: 28 }),
    isInPlace: fc.boolean(),
    deletePolicy: fc.constantFrom('Newest', 'Oldest'),
    rollout: fc.constantFrom<DeploymentRollout>(
      {},
      { maxSurge: 0, maxUnavailable: 1 },
      { maxSurge: 2 },
      { maxSurge: 1, maxUnavailable: 1 },
      { maxSurge: '10%' as const, maxUnavailable: 2 },
    ),
  } satisfies { [Field in keyof Pool]: fc.Arbitrary<Pool[Field]> },
  { requiredKeys: ['replicas', 'isInPlace', 'rollout'] },
);

test('a plan with repeated rounds is the one that the planner makes alone', async () => {
  let repeated = 0;
  const odd = fc.array(fc.record({ index: fc.nat(27), how: fc.constantFrom('not ready', 'marked', 'own host') }), { maxLength: 2 });
  const property = fc.property(fc.array(pool, { minLength: 1, maxLength: 2 }), odd, (pools, odds) => {
    const is = (name: string, wanted: string): boolean => odds.some(({ index, how }) => how === wanted && name === `pool-0-${index}`);
    const plain = upgrading(pools);
    const machines = plain.machines.map((each) => ({
      ...each,
      ...(is(each.name, 'marked') && { annotations: { 'cluster.x-k8s.io/delete-machine': '' } }),
      ...(is(each.name, 'own host') && { runsSlipway: true as const }),
    }));
    const [state, healthy] = [{ ...plain, machines }, factsOf(plain, 10)];
    const nodes = mapObserved(healthy.nodes, (all) =>
      all.map((node) => (is(node.name, 'not ready') ? { ...node, ready: 'False' as const } : node)),
    );
    const { plan, predicted } = project(state, { ...healthy, nodes });
    expect(plan).toEqual(projectSteps(state, newestOperation(state).id, { ...healthy, nodes }, () => []));
    repeated += predicted;
  });
  await fc.assert(property, { seed: 136, numRuns: 30 });
  expect(repeated).toBeGreaterThan(100);
});

test.for([false, true])('the planner makes as many rounds for 300 workers as for 30 (in place: %s)', (isInPlace) => {
  const [few, many] = [30, 300].map((replicas) => {
    const state = upgrading([{ replicas, isInPlace }]);
    const { plan, predicted } = project(state, factsOf(state, 10));
    expect(plan.steps.filter(({ role, from: old }) => role === 'worker' && old !== undefined)).toHaveLength(replicas);
    return (plan.steps.at(-1)?.round ?? 0) - predicted;
  });
  expect(many).toBe(few);
});
