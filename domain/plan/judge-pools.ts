import { defined } from '../../api/defined.ts';
import type { DesiredCluster, KnownParameters } from '../../api/desired-cluster.ts';
import { listAddresses } from '../../api/validation/pool-parameters.ts';
import type { HostEntry } from '../hosts/host.ts';
import { type Order, type PoolState, withoutBastions } from '../hosts/order.ts';
import type { ClusterIdentity } from '../state/identity.ts';
import { isSameOwner } from '../state/owner.ts';
import { type ComingPool, type Demand, listDemands } from './coming-pool.ts';
import { describeServers, type Servers } from './list-servers.ts';
import { listPoolConflicts } from './pool-conflicts.ts';
import type { ProjectedStep } from './project-step.ts';

/** A cluster as a plan leaves it. */
export type PoolQuestion = {
  readonly cluster: Pick<ClusterIdentity, 'name' | 'uid'>;
  readonly desired: DesiredCluster;
  /** The specification so far. Undefined for a new cluster. */
  readonly before?: DesiredCluster;
  /** True if a limit that is too low refuses the plan even if the specification has asked for as many Machines before. */
  readonly isApply: boolean;
  /** The plan's steps that make or remove a Machine. */
  readonly steps: readonly Pick<ProjectedStep, 'kind' | 'machine' | 'owner' | 'role'>[];
  /** What the clusters of a fleet want, by their names. */
  readonly comingDemands?: Readonly<Record<string, readonly Demand[]>>;
};

/** A pool as an apply leaves it. `stored` and `state` are undefined if it is new. */
export type PlannedPool = { readonly pool: ComingPool; readonly stored?: ComingPool; readonly state?: PoolState };

export type PoolVerdict = {
  readonly conflicts: readonly string[];
  /** Limits that are too low. */
  readonly shortages: readonly string[];
  readonly warnings: readonly string[];
  readonly paidFor?: string;
};

/** The most machines that a pool can have at a time, or those of its machines whose parameters it `covers`. */
type Limit = {
  readonly name: string;
  readonly size: number;
  readonly advice: string;
  readonly isLowered: boolean;
  /** True if a rollout notices the limit, and removes a Machine before it makes the next. */
  readonly isHeeded: boolean;
  readonly covers: (parameters: KnownParameters) => boolean;
};

/** Number of servers that Hetzner may allow a new account. */
const NEW_ACCOUNT_SERVERS = 5;

const sum = (counts: readonly number[]): number => counts.reduce((a, b) => a + b, 0);

/** Decides whether a cluster fits its pools, and what its servers will be. */
export function judgePools(question: PoolQuestion, pools: readonly PlannedPool[], hosts: readonly HostEntry[]): PoolVerdict {
  const { desired, before, steps } = question;
  const named = [...listDemands(desired).map(({ pool }) => pool), desired.endpoint?.ordered?.pool];
  const used = pools.filter(({ pool }) => named.includes(pool.name));
  const verdicts = used.map((planned) => judgeLimits(question, planned, hosts, countAtHetzner(pools)));
  const conflicts = used.flatMap(({ pool, stored }) => {
    // A cluster that runs with a contradiction keeps it, because its networks cannot change any more.
    const known = before === undefined || stored === undefined ? [] : listPoolConflicts(before, stored);
    return listPoolConflicts(desired, pool).filter((conflict) => !known.includes(conflict));
  });
  const paidFor = describeServers(
    used.flatMap((planned) => listServers(question, planned, hosts)),
    { hasBalancer: desired.endpoint?.ordered !== undefined, removes: steps.some(({ kind }) => kind === 'RemoveMachine') },
  );
  return {
    conflicts,
    shortages: verdicts.flatMap(({ shortages }) => shortages),
    warnings: verdicts.flatMap(({ warnings }) => warnings),
    ...defined({ paidFor }),
  };
}

const listOrders = ({ state }: PlannedPool): readonly Order[] =>
  withoutBastions(state?.orders ?? []).filter(({ phase }) => phase !== 'leaving');

/** Returns what a specification wants from a pool. A load balancer's machines count once it is known that the cloud does not balance. */
function demandsOn({ pool, state }: PlannedPool, desired: DesiredCluster, uid: string): readonly Demand[] {
  const { ordered } = desired.endpoint ?? {};
  const { prepared } = state?.uses.find(({ cluster }) => cluster.uid === uid) ?? {};
  const hasCarriers = ordered?.pool === pool.name && (pool.builtIn === 'openstack' || prepared?.endpoint?.virtualAddress !== undefined);
  return [
    ...listDemands(desired).filter((demand) => demand.pool === pool.name),
    ...(hasCarriers ? [{ pool: pool.name, count: ordered.replicas, most: ordered.replicas, parameters: {} }] : []),
  ];
}

function listLimits({ pool, stored }: PlannedPool, demands: readonly Demand[]): readonly Limit[] {
  const { builtIn, maxMachines } = pool;
  const ofPool = pool.parameters['addresses'];
  const ranges = new Set(demands.map(({ parameters: { addresses = ofPool } }) => addresses));
  const ofAddresses = [...ranges].flatMap((range): readonly Limit[] => {
    const size = listAddresses(builtIn, { addresses: range })?.length;
    if (size === undefined) return [];
    // The machines of the pool's former range need the new one as soon as they are replaced.
    const former = range === ofPool ? stored?.parameters : undefined;
    return [
      {
        name: `the ${size} addresses ${String(range)}`,
        size,
        advice: 'Widen addresses',
        isLowered: former !== undefined && size < (listAddresses(builtIn, former)?.length ?? Infinity),
        isHeeded: false,
        covers: ({ addresses = ofPool }) => addresses === range || (former !== undefined && addresses === former['addresses']),
      },
    ];
  });
  const isLowered = maxMachines < (stored?.maxMachines ?? 0);
  return [
    { name: `maxMachines ${maxMachines}`, size: maxMachines, advice: 'Raise maxMachines', isLowered, isHeeded: true, covers: () => true },
    ...ofAddresses,
  ];
}

/** Counts the servers that the pools at Hetzner are known to have. A plan does not ask the account, because that takes its token. */
function countAtHetzner(pools: readonly PlannedPool[]): number {
  const states = pools.flatMap(({ pool, state }) => (pool.builtIn === 'hetzner' ? (state ?? []) : []));
  return sum(states.map(({ orders, listing }) => orders.length + (listing?.unknown.length ?? 0)));
}

function judgeLimits(
  question: PoolQuestion,
  planned: PlannedPool,
  hosts: readonly HostEntry[],
  atHetzner: number,
): Pick<PoolVerdict, 'shortages' | 'warnings'> {
  const { cluster, desired, before, isApply, steps } = question;
  const { name, builtIn } = planned.pool;
  const demands = demandsOn(planned, desired, cluster.uid);
  const listed = countListed(question, name, hosts);
  const [shortages, warnings]: [string[], string[]] = [[], []];
  for (const limit of listLimits(planned, demands)) {
    const covered = (all: readonly Demand[]) => all.filter(({ parameters }) => limit.covers(parameters));
    const count = (all: readonly Demand[], field: 'count' | 'most' = 'count') =>
      Math.max(0, sum(covered(all).map((each) => each[field])) - listed);
    const orders = listOrders(planned).filter(({ spec }) => limit.covers(spec.parameters));
    const others = countOthers(question, planned, { orders, limit });
    const [need, room] = [count(demands), limit.size - sum([...others.values()])];
    const held = orders.filter((order) => order.cluster.uid === cluster.uid).length;
    const grows = need > held && (isApply || need > count(before === undefined ? [] : demandsOn(planned, before, cluster.uid)));
    const carriers = sum(covered(demands).map((each) => (each.owner === undefined ? each.count : 0)));
    const needs = [
      `cluster ${cluster.name} needs ${need} ${need === 1 ? 'machine' : 'machines'}${carriers === 0 ? '' : ` (${carriers} for its load balancer)`}`,
      ...[...others].map(([other, machines]) => `cluster ${other} takes ${machines}`),
    ].join(', and ');
    const has = `pool ${name} has ${limit.name}`;
    const extra = countExtra(steps, covered(demands));
    if (need > room) {
      if (grows || limit.isLowered) shortages.push(`${has}, but ${needs}. ${limit.advice}, or ask for fewer Machines.`);
    } else if (need + extra > room && !limit.isHeeded) {
      shortages.push(`${has}, but ${needs}; the rollout needs ${extra} more for a while. ${limit.advice}, or lower maxSurge.`);
    } else if (steps.length > 0 || limit.isLowered || before === undefined) {
      const then = limit.isHeeded ? 'it upgrades in place, or removes a Machine first' : 'it is refused unless its maxSurge is 0';
      if (need === room) warnings.push(`${has}, and ${needs}, so a rollout has no room for its extra machine: ${then}`);
    }
    const most = count(demands, 'most');
    if (isApply && need <= room && most > room) {
      warnings.push(
        `${has}, so the autoscaler can grow cluster ${cluster.name} to ${room} of the ${most} machines that its maximums allow`,
      );
    }
    const servers = Math.max(need, planned.pool.minMachines) + limit.size - room;
    if (builtIn === 'hetzner' && need > held && servers >= NEW_ACCOUNT_SERVERS && atHetzner <= NEW_ACCOUNT_SERVERS) {
      warnings.push(
        `Hetzner may limit a new account to ${NEW_ACCOUNT_SERVERS} servers. Pool ${name} will have ${servers}, and a rollout needs one more. If your account is new, ask Hetzner for a higher limit`,
      );
    }
  }
  return { shortages, warnings };
}

/** Counts the hosts that a pool lists beside its provisioner, and that the cluster can have. */
function countListed({ cluster }: PoolQuestion, pool: string, hosts: readonly HostEntry[]): number {
  return hosts.filter(({ host, claim }) => host.pool === pool && !host.ordered && (claim?.cluster.uid ?? cluster.uid) === cluster.uid)
    .length;
}

/** Returns how many machines each other cluster has, or is about to get from the same apply. */
function countOthers(
  { cluster, comingDemands = {} }: PoolQuestion,
  { pool }: PlannedPool,
  { orders, limit }: { readonly orders: readonly Order[]; readonly limit: Limit },
): ReadonlyMap<string, number> {
  const foreign = orders.filter((order) => order.cluster.uid !== cluster.uid);
  const counts = new Map([...Map.groupBy(foreign, (order) => order.cluster.name)].map(([name, { length }]) => [name, length]));
  for (const [name, demands] of Object.entries(comingDemands)) {
    const wanted = sum(demands.filter((each) => each.pool === pool.name && limit.covers(each.parameters)).map(({ count }) => count));
    if (name !== cluster.name && wanted > 0) counts.set(name, Math.max(wanted, pool.minMachines, counts.get(name) ?? 0));
  }
  return counts;
}

/** Returns by how many Machines of these owners the steps exceed, for a while, the number that they end with. */
function countExtra(steps: PoolQuestion['steps'], demands: readonly Demand[]): number {
  let [made, peak] = [0, -Infinity];
  for (const { kind, owner: name = '', role = 'worker' } of steps) {
    if (!demands.some(({ owner }) => owner !== undefined && isSameOwner(owner, { role, name }))) continue;
    made += kind === 'ProvisionMachine' ? 1 : -1;
    if (kind === 'ProvisionMachine') peak = Math.max(peak, made);
  }
  return Math.max(0, peak - made);
}

/** Returns a cluster's servers in a pool once the plan is done. Those that stay keep the type that they were ordered with. */
function listServers({ cluster, desired, steps }: PoolQuestion, planned: PlannedPool, hosts: readonly HostEntry[]): readonly Servers[] {
  const { pool } = planned;
  const leaving = new Set(steps.filter(({ kind }) => kind === 'RemoveMachine').map(({ machine }) => machine));
  const orders = new Map(listOrders(planned).map((order) => [order.id, order]));
  const staying = hosts.flatMap(({ host, claim }) => {
    const order = claim?.cluster.uid === cluster.uid && !leaving.has(claim.machine) ? orders.get(host.name) : undefined;
    const { role, owner: name } = claim?.made ?? {};
    return order && role && name ? { owner: { role, name }, type: order.spec.parameters['serverType'] } : [];
  });
  const servers = demandsOn(planned, desired, cluster.uid).flatMap(({ owner, count, parameters }): readonly Servers[] => {
    const kept = staying.filter((each) => owner !== undefined && isSameOwner(each.owner, owner)).slice(0, count);
    const { serverType: type } = { ...pool.parameters, ...parameters };
    return [...kept.map((each) => ({ type: each.type, count: 1 })), { type, count: count - kept.length }];
  });
  const spares = pool.minMachines - sum(servers.map(({ count }) => count));
  return [...servers, { type: pool.parameters['serverType'], count: spares, isSpare: true }];
}
