import type { ClusterIdentity } from '../state/identity.ts';
import { chooseHosts, describeLack, type HostRequest } from './choose-hosts.ts';
import { isQuarantined } from './host-state.ts';
import type { HostEntry } from './host.ts';
import {
  callAttempts,
  unfitAttempts,
  chooseRoute,
  countUnordered,
  findBastionSpec,
  findSpec,
  isBastion,
  isComing,
  isLasting,
  isPreparedFor,
  preparationHash,
  failedCallOf,
  withoutBastions,
  withSpec,
  isBalancedByCloud,
} from './order.ts';
import type { Order, OrderSpec, PoolState, PoolUse, FailedCall } from './order.ts';
import { listOutdated } from './cloud-access.ts';

export type NewOrder = { readonly pool: PoolState; readonly spec: OrderSpec };

/**
 * How Machines get hosts. `claim`: enough hosts are free. `wait`: hosts are being made or installed. `held`: the provisioner keeps failing.
 * `lack`: no provisioner can help. With `wait`, the caller stores the new orders and deletes the idle hosts in `discard` to make room.
 */
export type SupplyDecision = {
  readonly action: 'claim' | 'wait' | 'held' | 'lack';
  readonly order: readonly NewOrder[];
  readonly discard: readonly string[];
  readonly reasons: readonly string[];
};

const nothing = { order: [], discard: [] };

/**
 * Decides which machines to order from a provisioner. Orders none unless every Machine can get a host, because hosts are claimed all or
 * none.
 */
export function decideSupply(
  cluster: Pick<ClusterIdentity, 'uid'>,
  requests: readonly HostRequest[],
  { hosts, pools }: { readonly hosts: readonly HostEntry[]; readonly pools: readonly PoolState[] },
): SupplyDecision {
  const { chosen, without } = chooseHosts(
    requests.map((request) => withSpec(request, cluster, pools)),
    hosts,
  );
  if (without.length === 0) return { action: 'claim', ...nothing, reasons: [] };
  const specs = new Map(
    requests.filter(({ machine }) => !chosen.has(machine)).map((each) => [each.machine, findSpec(each, cluster, pools)]),
  );
  const hopeless = without.filter(({ machine }) => specs.get(machine) === undefined);
  if (hopeless.length > 0) {
    const coming = awaitReinstalls(
      requests.filter((each) => findSpec(each, cluster, pools) === undefined),
      hosts,
    );
    return { action: coming.length > 0 ? 'wait' : 'lack', ...nothing, reasons: coming.length > 0 ? coming : [describeLack(hopeless)] };
  }
  const lacking = [...specs.values()].filter((found) => found !== undefined);
  const used = new Set(chosen.values());
  const idle = new Set(
    hosts.filter(({ host, claim }) => claim?.cluster.uid !== cluster.uid && !used.has(host.name)).map(({ host }) => host.name),
  );
  const parts = [...Map.groupBy(lacking, ({ pool }) => pool)].map(([pool, wanted]) =>
    supplyFrom(
      pool,
      wanted,
      withoutBastions(pool.orders).filter((order) => order.cluster.uid === cluster.uid && order.phase === 'ready' && idle.has(order.id)),
    ),
  );
  return (
    parts.find(({ action }) => action === 'lack') ?? {
      action: parts.every(({ action }) => action === 'held') ? 'held' : 'wait',
      order: parts.flatMap(({ order }) => order),
      discard: parts.flatMap(({ discard }) => discard),
      reasons: parts.flatMap(({ reasons }) => reasons),
    }
  );
}

/** @param idle the cluster's idle machines that none of its requests can use */
function supplyFrom(pool: PoolState, wanted: readonly NewOrder[], idle: readonly Order[]): SupplyDecision {
  // A first refusal counts only after its clean-up, because an order that cannot be cleaned up, as on an offline node, gets a successor.
  const isHeld = (order: Order): boolean =>
    isLasting(failedCallOf(order, pool)) && !(order.phase === 'undoing' && order.setback?.times === 1);
  const orders = withoutBastions(pool.orders);
  const coming = orders.filter(isComing).toSorted((a, b) => Number(isHeld(a)) - Number(isHeld(b)));
  const bySpec = [...Map.groupBy(wanted, ({ spec }) => spec.hash)].map(([hash, all]) => {
    const awaited = coming.filter(({ spec }) => spec.hash === hash).slice(0, all.length);
    return { awaited, missing: all.slice(awaited.length) };
  });
  const [awaited, missing] = [bySpec.flatMap((each) => each.awaited), bySpec.flatMap((each) => each.missing)];
  const staying = orders.filter(({ phase }) => phase !== 'leaving').length;
  const surplus = missing.length === 0 ? 0 : Math.max(0, staying + missing.length - pool.maxMachines);
  if (surplus > idle.length) {
    const lack = `pool ${pool.name} has ${staying} of at most ${pool.maxMachines} machines (maxMachines), and ${missing.length} more ${missing.length === 1 ? 'is' : 'are'} needed`;
    return { action: 'lack', ...nothing, reasons: [lack] };
  }
  const order = missing.slice(0, countUnordered(pool));
  const blocking = order.length < missing.length ? orders.filter(({ phase }) => phase === 'leaving') : [];
  const setbacks = [...new Set([...awaited, ...blocking].flatMap((each) => failedCallOf(each, pool)?.message ?? []))];
  // Reports a provisioner's failure only after all pending machines have failed, so that the autoscaler knows how many were delivered.
  if (missing.length === 0 && awaited.every(isHeld)) return { action: 'held', ...nothing, reasons: setbacks };
  return {
    action: 'wait',
    order,
    discard: idle.slice(0, surplus).map(({ id }) => id),
    reasons: [`pool ${pool.name} is making ${wanted.length === 1 ? '1 machine' : `${wanted.length} machines`}`, ...setbacks],
  };
}

/**
 * The next task for a pool of hosts that a provisioner creates. `retire` marks an ordered machine for deletion, unless a cluster has
 * claimed it. `keep` repeats the PrepareRequest of a running cluster.
 */
export type PoolTask =
  | { readonly action: 'create' | 'admit' | 'delete' | 'retire'; readonly order: Order; readonly reasons: readonly string[] }
  | { readonly action: 'prepare' | 'keep' | 'cleanUp'; readonly use: PoolUse; readonly reasons: readonly string[] }
  | { readonly action: 'order'; readonly use: PoolUse; readonly spec: OrderSpec; readonly reasons: readonly string[] };

export type PoolFacts = {
  readonly pool: PoolState;
  readonly hosts: ReadonlyMap<string, HostEntry>;
  /** UIDs of deleted clusters. */
  readonly deleted: ReadonlySet<string>;
  /** Hashes of the machine specifications for which a cluster has recently requested hosts. */
  readonly wanted: ReadonlySet<string>;
  /** Since when each unclaimed host is idle, in epoch milliseconds. */
  readonly idleSince: ReadonlyMap<string, number>;
  readonly now: number;
};

/** Decides the next task for each order of a pool, and for each cluster that uses it. */
export function decidePool(facts: PoolFacts): readonly PoolTask[] {
  const { pool } = facts;
  const byCluster = Map.groupBy(pool.orders, ({ cluster }) => cluster.uid);
  return [
    ...[...byCluster.values()].flatMap((orders) => decideOrders(orders, facts)),
    ...pool.uses.flatMap((use) => {
      const orders = byCluster.get(use.cluster.uid) ?? [];
      const tasks = decideUse(use, orders, facts);
      return tasks.length > 0 || facts.deleted.has(use.cluster.uid) ? tasks : decideKeep(use, orders, facts);
    }),
  ];
}

function decideOrders(orders: readonly Order[], facts: PoolFacts): readonly PoolTask[] {
  const { pool, deleted, now } = facts;
  let aboveLeast = withoutBastions(orders).filter(({ phase }) => phase !== 'leaving').length - pool.minMachines;
  // When a pool shrinks, machines that are still being created are dropped first, so that the pool keeps those that already work.
  return orders
    .toSorted((a, b) => Number(isComing(b)) - Number(isComing(a)))
    .flatMap((order): readonly PoolTask[] => {
      const task = (action: 'create' | 'admit' | 'delete' | 'retire', reason: string) => [{ action, order, reasons: [reason] }];
      if (order.phase === 'leaving') return isDue(order.setback, pool, now) ? task('delete', 'its machine has to go') : [];
      if (deleted.has(order.cluster.uid)) return task('retire', 'its cluster is deleted');
      const useless = whyUseless(order, facts);
      const isSurplus = isBastion(order) ? isUnneededBastion(order, orders, pool) : aboveLeast > 0 && isUnneeded(order, facts);
      if (useless !== undefined || isSurplus) {
        if (!isBastion(order)) aboveLeast -= 1;
        return task('retire', useless ?? 'no Machine needs it');
      }
      if (order.phase === 'made') return task('admit', 'its machine has an address');
      if (order.phase === 'undoing') return task('delete', 'the attempt has failed');
      if (order.phase === 'ready' || !isDue(order.setback, pool, now)) return [];
      // Gives the repeated PrepareRequest a head start, because the same `shared` values would probably fail again.
      const use = pool.uses.find(({ cluster }) => cluster.uid === order.cluster.uid);
      if (use !== undefined && callsForCheck(order, use, facts) && now - (order.setback?.at ?? 0) < headStartMs) return [];
      if (order.phase === 'sent') return task('create', 'it has no machine yet');
      const route = chooseRoute(order, pool);
      if (route === 'wait' || !isPreparedFor(order, pool)) return [];
      return [{ action: 'create', order: { ...order, isBehindBastion: route === 'bastion' }, reasons: ['it has no machine yet'] }];
    });
}

function whyUseless(order: Order, { pool, hosts }: PoolFacts): string | undefined {
  if (order.spec.role === 'load-balancer' && isBalancedByCloud(pool, order.cluster)) return 'the cloud balances';
  if (order.phase !== 'ready') return undefined;
  const entry = hosts.get(order.id);
  if (entry === undefined) return 'its host is no longer in the inventory';
  if (entry.claim !== undefined) return entry.claim.cluster.uid === order.cluster.uid ? undefined : 'its removal has begun';
  if (isQuarantined(entry.host)) return entry.host.quarantined?.reason ?? 'it has failed a check';
  return pool.listing?.missing.includes(order.id) === true ? 'the provisioner does not list it' : undefined;
}

function isUnneeded(order: Order, { pool, wanted, idleSince, now }: PoolFacts): boolean {
  if (wanted.has(order.spec.hash)) return false;
  if (order.phase === 'ready') return now - (idleSince.get(order.id) ?? Number.POSITIVE_INFINITY) >= pool.idleTimeoutMs;
  return isUnmade(order);
}

/** A changed specification replaces only a bastion that could not be made, because replacing one cuts the worker off from the cluster. */
function isUnneededBastion(bastion: Order, orders: readonly Order[], pool: PoolState): boolean {
  if (bastion.phase !== 'ready') return isUnmade(bastion) && bastion.spec.hash !== findBastionSpec(bastion.cluster, pool)?.hash;
  return pool.bastion === undefined && !orders.some(({ isBehindBastion }) => isBehindBastion === true);
}

function isUnmade({ phase, setback }: Order): boolean {
  return phase === 'ordered' || (phase === 'sent' && setback !== undefined);
}

function decideUse(use: PoolUse, orders: readonly Order[], { pool, deleted, now }: PoolFacts): readonly PoolTask[] {
  const task = (action: 'prepare' | 'cleanUp', reason: string) => [{ action, use, reasons: [reason] }];
  if (deleted.has(use.cluster.uid)) {
    const mayBegin = use.phase !== 'leaving' || isDue(use.setback, pool, now);
    return orders.length === 0 && mayBegin ? task('cleanUp', 'the last machine of the cluster is gone') : [];
  }
  if (orders.some((order) => order.phase === 'ordered' && !isPreparedFor(order, pool))) {
    return isDue(use.setback, pool, now) ? task('prepare', 'an order waits for it') : [];
  }
  if (use.isRestoring === true) return [];
  if (listOutdated(pool).includes(use) && isDue(use.setback, pool, now)) return task('prepare', 'the parameters have changed');
  const order = (spec: OrderSpec | undefined, reason: string): readonly PoolTask[] =>
    spec === undefined ? [] : [{ action: 'order', use, spec, reasons: [reason] }];
  // Waits until a former bastion is gone, because the next one may need its floating IP.
  if (pool.bastion !== undefined && !orders.some(isBastion)) return order(findBastionSpec(use.cluster, pool), 'the cluster has no bastion');
  const isShort = withoutBastions(orders).filter(({ phase }) => phase !== 'leaving').length < pool.minMachines;
  if (!isShort || countUnordered(pool) === 0) return [];
  return order(findSpec({ requirements: { pool: pool.name } }, use.cluster, [pool])?.spec, 'the cluster has fewer than minMachines');
}

const keepEveryMs = 5 * 60_000;
/** Least time between the repetitions that failures bring about, because each uses up requests of the cloud's API. */
const keepAgainMs = 60_000;
const headStartMs = 20_000;

function decideKeep(use: PoolUse, orders: readonly Order[], facts: PoolFacts): readonly PoolTask[] {
  const { pool, now } = facts;
  const { at = 0, problems = [], failure } = use.check ?? {};
  // Any provisioner is asked again while it has problems, so that they end by themselves.
  if (!mayKeep(use, pool) || !(pool.listing?.keepsPrepared || problems.length > 0 || failure)) return [];
  const task = (reason: string): readonly PoolTask[] => [{ action: 'keep', use, reasons: [reason] }];
  if (orders.some((order) => callsForCheck(order, use, facts))) return task('a machine could not be made');
  const everyMs = failure === undefined || failure.isUndone || failure.times >= callAttempts ? keepEveryMs : keepAgainMs;
  return now - at >= everyMs || at < pool.savedAt ? task('put back what is missing') : [];
}

/** True if a repetition would send the parameters that the cluster or its backup has, with a credential that has found its machines. */
function mayKeep(use: PoolUse, pool: PoolState): boolean {
  const [{ prepared, preparedFor, isRestoring }, { listing, savedAt, orders }] = [use, pool];
  const runs = prepared !== undefined && orders.some(({ cluster, phase }) => cluster.uid === use.cluster.uid && phase === 'ready');
  const isRecovered = preparedFor === undefined && runs && !listOutdated(pool).includes(use);
  const sees = listing !== undefined && listing.failure === undefined && listing.at >= savedAt;
  return sees && !isRestoring && (isRecovered || preparedFor === preparationHash(pool));
}

/** True if an order's machine could not be made, and the provisioner has not looked at what the cluster's machines share since. */
function callsForCheck(order: Order, use: PoolUse, { pool, now }: PoolFacts): boolean {
  const [{ setback }, checkedAt] = [order, use.check?.at ?? 0];
  if (!isComing(order) || setback === undefined || setback.at <= checkedAt || !pool.listing?.keepsPrepared) return false;
  return mayKeep(use, pool) && (setback.times === 1 || now - checkedAt >= keepAgainMs);
}

/**
 * True if a call that has failed may be made again. Temporal spaces the attempts of one activity; after its last, the pool pauses. Changing
 * the pool ends the pause, because the change may be the fix.
 */
function isDue(setback: FailedCall | undefined, { savedAt }: PoolState, now: number): boolean {
  if (setback === undefined || savedAt > setback.at) return true;
  const { isUndone, wasted, times, at } = setback;
  if (wasted === 'unfit' && times >= unfitAttempts) return false;
  // A late machine costs money too, but may come from an outage that ends by itself.
  if (isUndone === true) return now - at >= Math.min((wasted === undefined ? 30 : 24 * 60) * 60_000, 120_000 * 2 ** (times - 1));
  return times % callAttempts !== 0 || now - at >= (times === callAttempts ? 10_000 : 60_000);
}

/** Returns a line for each host that is being installed anew and that the Machines need. Empty: these hosts would not be enough. */
function awaitReinstalls(requests: readonly HostRequest[], hosts: readonly HostEntry[]): readonly string[] {
  const coming = new Set(hosts.filter(({ host }) => host.quarantined?.reinstall === 'running').map(({ host }) => host.name));
  const afterwards = hosts.map((entry) => {
    const { quarantined: _now, findings: _old, ...host } = entry.host;
    return coming.has(host.name) ? { ...entry, host } : entry;
  });
  const { chosen, without } = chooseHosts(requests, afterwards);
  const awaited = without.length === 0 ? [...chosen.values()].filter((name) => coming.has(name)) : [];
  return awaited.map((name) => `host ${name} is being installed anew`);
}
