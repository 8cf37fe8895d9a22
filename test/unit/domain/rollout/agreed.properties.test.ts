import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { hasRolloutLeft } from '../../../../domain/commands/change-cluster.ts';
import { defined } from '../../../../api/defined.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import { unfinishedOperations } from '../../../../domain/state/operations-of.ts';
import { scale } from '../../../../domain/commands/scale.ts';
import { restart } from '../../../../domain/commands/restart.ts';
import { orderOf } from '../../../../domain/plan/agreed-plan.ts';
import { withOperation } from '../../../../domain/state/update-state.ts';
import { happen, look, mayHappen, type Happening } from './support/happenings.ts';
import { controlPlane, pool, upgraded, wanted } from './support/desired-changes.ts';
import { factsOf, worldOf, type World } from './support/world.ts';
import { resultOf } from '../../../../domain/commands/command.ts';
import { accepted } from '../support/clusters.ts';
import { howMany } from '../../../how-many.ts';
import { newestOperation, followNewest, projectNewest } from '../support/newest-operation.ts';

/** Events that can interrupt a simulated upgrade after the user has confirmed its plan: commands, failures and steps that end. */

type Event =
  | Happening
  | { readonly kind: 'scale'; readonly owner: string; readonly replicas: number }
  | { readonly kind: 'restart'; readonly owner: string };

const runs = { numRuns: howMany(4, 100), seed: Number(process.env['SLIPWAY_TEST_SEED'] ?? 20_261_218) };
const owner = fc.constantFrom(controlPlane, pool);
const pick = fc.nat({ max: 20 });

const stories: fc.Arbitrary<readonly Event[]> = fc.array(
  fc.oneof(
    { weight: 20, arbitrary: fc.record({ kind: fc.constant('step' as const), pick }) },
    { weight: 1, arbitrary: fc.record({ kind: fc.constantFrom('pause' as const, 'unpause' as const), owner }) },
    { weight: 1, arbitrary: fc.record({ kind: fc.constant('scale' as const), owner, replicas: fc.constantFrom(1, 3, 5) }) },
    { weight: 1, arbitrary: fc.record({ kind: fc.constant('restart' as const), owner }) },
    { weight: 1, arbitrary: fc.record({ kind: fc.constant('replace' as const), pick }) },
  ),
  { minLength: 5, maxLength: 60, size: 'max' },
);
/** Last events of each random scenario: all pauses end, then all steps succeed. */
const end: readonly Event[] = [
  { kind: 'unpause', owner: controlPlane },
  { kind: 'unpause', owner: pool },
  ...Array.from({ length: 200 }, (): Event => ({ kind: 'step', pick: 0 })),
];

function change(world: World, event: Event): World {
  if (event.kind !== 'scale' && event.kind !== 'restart') return mayHappen(world, event) ? happen(world, event) : world;
  const { state, now } = world;
  const whose = { role: event.owner === controlPlane ? 'control-plane' : 'worker', name: event.owner } as const;
  const request = { owner: whose, actor: 'ada@laptop' };
  const decision = event.kind === 'scale' ? scale(state, { ...request, replicas: event.replicas }, now) : restart(state, request, now);
  return resultOf(decision) === 'started' ? { ...world, state: accepted(decision) } : world;
}

/** Runs the workflow's loop until it is idle, and throws an error if a step would start that the agreed plan does not allow. */
function settle(world: World): World {
  const { before, plan, after } = look(world);
  const followed = plan.action === 'start' ? followNewest(before.state, plan.start) : undefined;
  if (followed?.action === 'stop') throw new Error(followed.reasons.join('; '));
  const next = followed === undefined ? after : { ...after, state: keepAgreed(after.state, followed.state) };
  return after.state === world.state ? after : settle(next);
}

/** Copies each operation's user-confirmed upgrade plan from the second cluster state into the first. */
function keepAgreed(state: ClusterState, { operations }: ClusterState): ClusterState {
  return {
    ...state,
    operations: state.operations.map((operation) => ({
      ...operation,
      ...defined({ plan: operations.find(({ id }) => id === operation.id)?.plan }),
    })),
  };
}

function upgrading(etcd: string | undefined): World {
  const world = happen(worldOf(wanted(3, [{ replicas: 3 }]), etcd), { kind: 'want', what: 'upgrade', desired: upgraded });
  const { steps } = projectNewest(world.state, factsOf(world));
  const plan = { ...orderOf(world.state.desired, steps), checked: true } as const;
  return settle({ ...world, state: withOperation(world.state, { ...newestOperation(world.state), plan }) });
}

const steps = (count: number): readonly Event[] => Array.from({ length: count }, () => ({ kind: 'step', pick: 0 }));
/** A scenario in which worker Machines are replaced twice, because a user runs `rollout restart` during an upgrade. */
const restartedOnTheWay: readonly Event[] = [
  ...steps(5),
  { kind: 'restart', owner: pool },
  ...steps(6),
  { kind: 'replace', pick: 0 },
  ...steps(1),
  { kind: 'step', pick: 3 },
  ...steps(3),
];

test('an upgrade whose plan the user has confirmed finishes without deviating from it, despite random scales, restarts, pauses and replacements', async () => {
  const check = fc.property(stories, fc.constantFrom(undefined, undefined, '3.5.21'), (story, etcd) => {
    let world = upgrading(etcd);
    for (const event of [...story, ...end]) {
      world = settle(change(world, event));
      const { state } = world;
      const unfinished = unfinishedOperations(state);
      if (unfinished.length === 0 && !hasRolloutLeft(state)) return;
      expect((unfinished.length === 0 ? state.operations : unfinished).some(({ plan }) => plan !== undefined)).toBe(true);
    }
    throw new Error('it never ends');
  });
  await fc.assert(check, { ...runs, examples: [[restartedOnTheWay, '3.5.21']] });
});
