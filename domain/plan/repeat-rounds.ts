import type { PlanFacts } from '../holds/facts.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { Machine } from '../state/machine.ts';
import type { WantedStep } from '../state/plan-parts.ts';
import { resolveAmounts } from '../state/resolve-amount.ts';
import { lineUp } from './plan-pool.ts';

/**
 * A pool's rollout soon has a steady pace: the same few rounds follow each other, with other Machines. The planner looks at every Machine in
 * each round, so a preview repeats those rounds by itself until the rollout nears its end.
 */

/** What one round of a preview has done. Each step has its Machine as it was before the step. */
export type Round = {
  readonly made: readonly Machine[];
  readonly steps: readonly { readonly step: WantedStep; readonly machine: Machine | undefined }[];
};

/** Pools that replace their Machines in three and in four rounds are in step again after twelve. */
const longestCycle = 12;

const shapeOf = ({ machine: _name, ...step }: WantedStep): string => JSON.stringify(step);

const shapeOfRound = ({ made, steps }: Round): string =>
  JSON.stringify([made.map(({ owner }) => owner), steps.map(({ step, machine }) => [shapeOf(step), machine?.owner, machine?.phase])]);

const outdatedIn = (rounds: readonly Round[]) => rounds.flatMap(({ steps }) => steps).filter(({ machine }) => machine?.phase === 'Running');

/** Returns the last rounds if those before them were alike, and all have concerned only workers. */
function findCycle(rounds: readonly Round[]): readonly Round[] | undefined {
  const shapes = rounds.slice(-2 * longestCycle).map(shapeOfRound);
  const length = Array.from({ length: Math.floor(shapes.length / 2) }, (_, index) => index + 1).find(
    (each) => shapes.slice(-each).join() === shapes.slice(-2 * each, -each).join(),
  );
  if (length === undefined) return undefined;
  const twice = rounds.slice(-2 * length);
  const machines = twice.flatMap(({ made, steps }) => [...made, ...steps.map(({ machine }) => machine)]);
  const outdated = outdatedIn(twice).map(({ step }) => step.machine);
  // An upgrade over several minor versions comes back to the same Machine.
  const isOnceEach = outdated.length > 0 && new Set(outdated).size === outdated.length;
  return isOnceEach && machines.every((machine) => machine?.role === 'worker') ? rounds.slice(-length) : undefined;
}

/**
 * Returns the rounds that the planner would make next; none unless a steady pace has set in. The steps for outdated Machines name the next in
 * turn. A step for a new Machine still names the one that it was for the last time.
 */
export function predictRounds(state: ClusterState, facts: PlanFacts, rounds: readonly Round[]): readonly Round[] {
  const cycle = findCycle(rounds) ?? [];
  const pools = [...Map.groupBy(outdatedIn(cycle), ({ machine }) => machine?.owner)].map(([owner, steps]) => {
    const pool = state.desired.machineDeployments.find(({ name }) => name === owner);
    const shapes = new Set(steps.map(({ step }) => shapeOf(step)));
    if (pool === undefined || shapes.size > 1) return { owner, times: 0, line: [].values() };
    const line = lineUp(state, pool, facts);
    const other = line.findIndex(({ step }) => step === undefined || !shapes.has(shapeOf(step)));
    const { maxSurge, maxUnavailable } = resolveAmounts(pool.replicas, pool.rollout ?? {});
    const alike = (other === -1 ? line.length : other) - maxSurge - maxUnavailable - 1;
    return { owner, times: Math.floor(alike / steps.length), line: line.values() };
  });
  const lines = new Map(pools.map(({ owner, line }) => [owner, line]));
  const next = (before: Round['steps'][number]): Round['steps'][number] => {
    const { step = before.step, machine = before.machine } =
      (before.machine?.phase === 'Running' ? lines.get(before.machine.owner)?.next().value : undefined) ?? {};
    return { step, machine };
  };
  const times = pools.length === 0 ? 0 : Math.min(...pools.map((pool) => pool.times));
  return Array.from({ length: Math.max(0, times) }, () => cycle.map(({ made, steps }) => ({ made, steps: steps.map(next) }))).flat();
}
