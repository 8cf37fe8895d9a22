import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { DesiredFleet } from '../../api/fleet.ts';
import { specificationHash } from '../commands/apply.ts';
import { mergeApply } from '../commands/merge-apply.ts';
import type { ClusterPlan } from '../plan/cluster-plan.ts';
import { canonicalHash } from '../rollout/canonical-hash.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { ClusterIdentity } from '../state/identity.ts';
import type { ClusterSummary } from '../status/summarize-cluster.ts';
import { followsSpecification } from '../state/operation-kinds.ts';
import { isAwaited } from '../state/operation.ts';

/** How a manifest compares with its cluster. `identity` is undefined for a new cluster. */
export type Comparison = {
  /** `idle`: the manifest changes nothing, but takes over fields that a command has set. */
  readonly result: 'differs' | 'idle' | 'matches';
  /** Hash of the manifest. */
  readonly hash: string;
  readonly identity?: ClusterIdentity;
  readonly seenSpecification: string;
  /** Why a cluster is not yet as its specification says. */
  readonly unfinished?: string;
};

/** The plan of one cluster of a fleet. */
export type MemberPlan = Comparison & { readonly plan: ClusterPlan };

/** `manifest` must have references instead of secrets, as `previewManifest` returns it. Otherwise each secret counts as a change. */
export function compareManifest(
  manifest: DesiredCluster,
  cluster: Pick<ClusterState, 'identity' | 'desired' | 'overrides'> | undefined,
): Comparison {
  const hash = canonicalHash(manifest);
  const seenSpecification = specificationHash(cluster?.desired);
  if (cluster === undefined) return { result: 'differs', hash, seenSpecification };
  const { identity, desired, overrides = [] } = cluster;
  const merged = mergeApply({ current: desired, overrides, manifest });
  const result = merged.changes.length > 0 ? 'differs' : merged.overrides.length < overrides.length ? 'idle' : 'matches';
  return { result, hash, identity, seenSpecification };
}

/** Returns one hash for the waves and for all that would change in them. Undefined: nothing would. */
export function hashOfPlans(fleet: DesiredFleet, plans: readonly MemberPlan[]): string | undefined {
  const changes = plans
    .filter(({ result }) => result === 'differs')
    .map(({ plan, hash, seenSpecification }) => [plan.cluster, [hash, seenSpecification, plan.order?.hash]]);
  return changes.length === 0 ? undefined : canonicalHash({ fleet, changes: Object.fromEntries(changes) });
}

/** Returns why a cluster is not yet as its specification says. What Slipway or the autoscaler is doing by itself does not count. */
export function whyUnfinished({ cluster: { rollout }, operations }: Pick<ClusterSummary, 'cluster' | 'operations'>): string | undefined {
  const left = operations
    .filter((operation) => operation.supersededBy === undefined && followsSpecification(operation))
    .findLast((operation) => operation.phase !== 'Succeeded' && (operation.phase !== 'Running' || isAwaited(operation)));
  if (left !== undefined) return `operation ${left.id} is ${left.phase}`;
  return rollout === null || rollout === 'RollingOut' ? undefined : `its rollout is held (${rollout})`;
}

export function listNamedHosts(members: readonly MemberPlan[]): readonly string[] {
  return members.flatMap(({ plan }) => plan.steps.flatMap(({ host }) => host ?? []));
}
