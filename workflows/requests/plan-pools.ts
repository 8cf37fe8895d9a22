import { proxyActivities } from '@temporalio/workflow';
import type { createInventoryActivities } from '../../activities/entry/inventory-activities.ts';
import type { createPlanActivities } from '../../activities/entry/plan-activities.ts';
import { defined } from '../../api/defined.ts';
import type { ClusterPlan } from '../../domain/plan/cluster-plan.ts';
import { type ComingPool, listDemands } from '../../domain/plan/coming-pool.ts';
import type { PoolVerdict } from '../../domain/plan/judge-pools.ts';
import { type PoolPlan, withStaying } from '../../domain/plan/pool-plan.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { interactive } from '../contracts/activity-options.ts';
import type { PlanInput } from '../contracts/request-contracts.ts';

type Inventory = ReturnType<typeof createInventoryActivities>;
const { comparePools, previewPools, saveProbes } = proxyActivities<Inventory>(interactive);
const { lookUpCluster } = proxyActivities<ReturnType<typeof createPlanActivities>>(interactive);

type PoolsInput = {
  /** Sealed, as for `savePools`. */
  readonly pools: readonly string[];
  readonly comingPools: readonly ComingPool[];
  readonly probes: Parameters<Inventory['saveProbes']>[0]['pools'];
  /** Names of the clusters that change together with the pools. Their own plans judge whether they fit. */
  readonly replanned: readonly string[];
  /** As for `planCluster`. */
  readonly isOfReader?: true;
};

/** `probes` names the pools whose liveness probes change. */
type PoolsPlan = { readonly pools: readonly PoolPlan[]; readonly probes: readonly string[] } & Readonly<
  Record<'refusals' | 'warnings', readonly string[]>
>;

/** Previews what storing pools and their probes does to the clusters that run on them, and changes nothing. */
export async function planPools({ pools, comingPools, probes, replanned, isOfReader }: PoolsInput): Promise<PoolsPlan> {
  const [plans, changedProbes] = await Promise.all([
    pools.length === 0 ? [] : comparePools({ pools, ...defined({ isOfReader }) }),
    probes.length === 0 || isOfReader ? [] : saveProbes({ pools: probes, dryRun: true }),
  ]);
  const found = await Promise.all([...new Set(plans.flatMap(({ clusters }) => clusters))].map((name) => lookUpCluster({ name })));
  const states = found.flatMap(({ state }) => state ?? []);
  const verdicts = await Promise.all(
    states
      .filter(({ identity }) => !isOfReader && !replanned.includes(identity.name))
      .map((state) => askPools({ comingPools }, { before: state, after: state, steps: [] })),
  );
  return {
    pools: plans.map((plan) => withStaying(plan, states)),
    probes: changedProbes,
    refusals: verdicts.flatMap(({ conflicts, shortages }) => [...conflicts, ...shortages]),
    warnings: verdicts.flatMap(({ warnings }) => warnings),
  };
}

/** Asks whether a cluster fits its pools, as an apply leaves both. */
export async function askPools(
  {
    command,
    comingPools = [],
    comingHosts = [],
    comingDemands,
  }: Partial<Pick<PlanInput, 'command' | 'comingPools' | 'comingHosts' | 'comingDemands'>>,
  { before, after, steps }: { readonly before: ClusterState | undefined; readonly after: ClusterState } & Pick<ClusterPlan, 'steps'>,
): Promise<PoolVerdict> {
  const { identity: cluster, desired, phase } = after;
  const usesPools = listDemands(desired).length > 0 || desired.endpoint?.ordered !== undefined;
  if (!usesPools || phase === 'Deleting') return { conflicts: [], shortages: [], warnings: [] };
  return previewPools({
    cluster,
    desired,
    isApply: command === 'apply',
    steps: steps
      .filter(({ kind }) => kind === 'ProvisionMachine' || kind === 'RemoveMachine')
      .map(({ kind, machine, owner, role }) => ({ kind, ...defined({ machine, owner, role }) })),
    comingPools,
    comingHosts,
    ...defined({ before: before?.desired, comingDemands }),
  });
}
