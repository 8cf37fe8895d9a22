import type { ClusterState } from '../state/cluster-state.ts';
import type { ClusterIdentity } from '../state/identity.ts';
import type { CloudProblem, Notice } from '../state/notice.ts';
import type { HostEntry } from './host.ts';
import { isLasting, preparationHash, type PoolState } from './order.ts';

/** Milliseconds for which listings must fail before that is a problem. The attempts of one listing end sooner. */
const listingPatienceMs = 4 * 60_000;

/** Returns what is wrong in the clouds of the pools' clusters and needs their owner. Each problem ends with its cause. */
export function findCloudProblems(
  pools: readonly PoolState[],
  hosts: readonly HostEntry[],
): readonly (Omit<CloudProblem, 'since'> & { readonly cluster: ClusterIdentity })[] {
  const claims = new Map(hosts.map(({ host, claim }) => [host.name, claim]));
  return pools.flatMap((pool) =>
    pool.uses.flatMap(({ cluster, prepared, preparedFor, phase, setback, check }) => {
      const { name, orders, listing } = pool;
      if (prepared === undefined || phase === 'leaving') return [];
      const { isBlind, at = 0, failingSince = at, missing = [] } = listing ?? {};
      const isCurrent = preparedFor === undefined ? setback === undefined : preparedFor === preparationHash(pool);
      const failures = [
        isBlind || at - failingSince >= listingPatienceMs ? listing?.failure : undefined,
        ...[isCurrent ? check?.failure : setback].filter(isLasting).map(({ message }) => message),
      ].filter((failure) => failure !== undefined);
      const unlisted = orders.flatMap(({ id, machine }) => {
        const claim = claims.get(id);
        if (!missing.includes(id) || claim?.cluster.uid !== cluster.uid) return [];
        const what = `machine ${id}${machine ? ` (ID ${machine.id})` : ''} of ${claim.machine ? `Machine ${claim.machine}` : 'the load balancer'}`;
        const next = claim.machine ? [`slipway delete machine ${claim.machine}   (if it is deleted: a new Machine replaces it)`] : [];
        return {
          subject: `host/${id}`,
          reasons: [`pool ${name} does not list ${what}: it is deleted, or has lost the tags that it needs back`],
          next,
        };
      });
      return [
        { subject: `pool/${name}`, reasons: check?.problems ?? [], next: [] },
        { subject: `provisioner/${name}`, reasons: failures, next: ['slipway host import -f FILE   (changes the pool)'] },
        ...unlisted,
      ].flatMap((problem) => (problem.reasons.length === 0 ? [] : { ...problem, cluster }));
    }),
  );
}

/** Returns a problem with its remedy as one line. */
export function describeCloudProblem({ reasons, next }: Pick<CloudProblem, 'reasons' | 'next'>): string {
  return [...reasons.map((reason) => reason.replace(/\.$/, '')), ...next.map((command) => `Next: ${command}`)].join('. ');
}

/** Explains a PrepareAnswer without the endpoint that the cluster uses. An ordered endpoint cannot move, so only a new cluster gets another. */
export function describeLostEndpoint({ name }: ClusterIdentity, used: string, offered: string | undefined): string {
  const instead = offered === undefined ? '' : `, and the cluster cannot use ${offered}, which its provisioner offers`;
  return `the endpoint ${used} of cluster ${name} is gone${instead}. If the cloud cannot give that address back, move the cluster to a new one (docs/recovery.md#the-endpoints-address-is-lost): slipway backup create cluster/${name}, then slipway recover cluster/NEW --from cluster/${name}`;
}

export function recordCloudProblems(state: ClusterState, problems: readonly CloudProblem[]): ClusterState {
  const { cloudProblems: before, ...rest } = state;
  if (problems.length > 0) return { ...rest, cloudProblems: problems };
  return before === undefined ? state : rest;
}

export function cloudNotices({ cloudProblems = [], movedOn }: ClusterState): readonly Notice[] {
  return movedOn === undefined ? cloudProblems.map((problem) => ({ kind: 'CloudProblem', ...problem })) : [];
}
