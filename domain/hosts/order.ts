import { defined } from '../../api/defined.ts';
import type { KnownParameters } from '../../api/desired-cluster.ts';
import type { Provisioner } from '../../api/host-pool.ts';
import { selects } from '../../api/label-selector.ts';
import type { ProvisionerAnswer } from '../../api/provisioner-protocol.ts';
import { canonicalHash } from '../rollout/canonical-hash.ts';
import type { ClusterIdentity } from '../state/identity.ts';
import { countHostsFor, type HostRequest } from './choose-hosts.ts';
import type { HostEntry } from './host.ts';

/** What a provisioner has to make. A machine serves only requests with the same `hash`, which includes the cluster's UID. */
export type OrderSpec = {
  readonly hash: string;
  readonly role: NonNullable<HostRequest['role']>;
  readonly failureDomain?: string;
  readonly parameters: KnownParameters;
};

/**
 * ordered: the order is stored, and no machine exists for it
 * sent:    Slipway has begun the CreateRequest, so a machine may exist
 * made:    the machine has an address
 * ready:   the machine is a host of the inventory
 * undoing: the attempt failed; what it left is removed, and the order starts again
 * leaving: the machine is removed, and then the order
 */
export type OrderPhase = 'ordered' | 'sent' | 'made' | 'ready' | 'undoing' | 'leaving';

/** The last attempt that did not succeed. Times are epoch milliseconds. */
export type Setback = {
  readonly at: number;
  readonly since: number;
  readonly times: number;
  readonly message: string;
  /** True if the attempt has to start again from nothing, which may cost a machine. Slipway then waits longer. */
  readonly isUndone?: true;
};

/** One machine of a provisioner, from before the first call until it is removed. */
export type Order = {
  /** Also the name of the host, and the value of the machine's tag. */
  readonly id: string;
  readonly pool: string;
  /** Number in the order's store key. Two clusters that order at the same time compete for it, which keeps maxMachines exact. */
  readonly slot: number;
  readonly cluster: ClusterIdentity;
  readonly spec: OrderSpec;
  readonly phase: OrderPhase;
  readonly orderedAt: number;
  readonly machine?: { readonly id: string; readonly address: string; readonly port: number; readonly at: number };
  readonly setback?: Setback;
};

/** A cluster's use of a pool, from its first order until the provisioner has cleaned up. */
export type PoolUse = {
  readonly cluster: ClusterIdentity;
  readonly prepared?: ProvisionerAnswer<'PrepareRequest'>;
  /** Hash of the pool's parameters at the time of `prepared`. */
  readonly preparedFor?: string;
  /** Set once a CleanUpRequest has failed. Until then `setback` is that of a PrepareRequest. */
  readonly phase?: 'leaving';
  readonly setback?: Setback;
};

/** The result of the last ListRequest. `unknown`: machines without an order. */
export type PoolListing = {
  readonly at: number;
  readonly unknown: ProvisionerAnswer<'ListRequest'>['machines'];
  /** IDs of ready orders whose machine the provisioner did not list. */
  readonly missing: readonly string[];
  readonly failure?: string;
};

/** A pool with its orders. It has nothing of the provisioner's command or environment, so it may appear in Temporal's histories. */
export type PoolState = Pick<Provisioner, 'parameters' | 'minMachines' | 'maxMachines' | 'idleTimeoutMs'> & {
  readonly name: string;
  /** When the pool was last changed, in epoch milliseconds. */
  readonly savedAt: number;
  readonly orders: readonly Order[];
  readonly uses: readonly PoolUse[];
  readonly listing?: PoolListing;
};

type Need = Omit<HostRequest, 'machine'>;

/** Returns the pool and the specification of a machine for this request; undefined if no provisioner can serve it. */
export function findSpec(
  { requirements, role = 'worker', failureDomain: wanted }: Need,
  cluster: Pick<ClusterIdentity, 'uid'>,
  pools: readonly PoolState[],
): { readonly pool: PoolState; readonly spec: OrderSpec } | undefined {
  const pool = pools.find(({ name }) => name === requirements.pool);
  if (pool === undefined) return undefined;
  const parameters = { ...pool.parameters, ...requirements.parameters };
  if (requirements.hostSelector !== undefined && !selects(requirements.hostSelector, parameters.labels ?? {})) return undefined;
  const spec = { role, parameters, ...defined({ failureDomain: wanted ?? parameters.zone }) };
  return { pool, spec: { ...spec, hash: canonicalHash({ ...spec, pool: pool.name, cluster: cluster.uid }) } };
}

/** Returns the request so that it also fits the hosts that were ordered for it. */
export function withSpec<Request extends Need>(
  request: Request,
  cluster: Pick<ClusterIdentity, 'uid'>,
  pools: readonly PoolState[],
): Request {
  return { ...request, ...defined({ spec: findSpec(request, cluster, pools)?.spec.hash }) };
}

/** True while the order is expected to bring a host. */
export function isComing({ phase }: Order): boolean {
  return phase !== 'ready' && phase !== 'leaving';
}

/** Returns how many Machines with these requirements could get a host: a free one, an ordered one, or one that can be ordered. */
export function countRoom(
  request: Need,
  cluster: Pick<ClusterIdentity, 'uid'>,
  { hosts, pools }: { readonly hosts: readonly HostEntry[]; readonly pools: readonly PoolState[] },
): number {
  const free = countHostsFor(withSpec(request, cluster, pools), hosts);
  const found = findSpec(request, cluster, pools);
  if (found === undefined) return free;
  const { pool, spec } = found;
  const coming = pool.orders.filter((order) => isComing(order) && order.spec.hash === spec.hash).length;
  return free + coming + Math.max(0, pool.maxMachines - pool.orders.length);
}

/** Returns the labels for the Node of a machine with this specification. */
export function nodeLabelsOf({ parameters, failureDomain }: Omit<OrderSpec, 'hash' | 'role'>): Readonly<Record<string, string>> {
  return { ...parameters.labels, ...defined({ 'topology.kubernetes.io/zone': failureDomain }) };
}

/** Returns the setback that keeps an order from going on, which may be that of its cluster's PrepareRequest. */
export function setbackOf(order: Order, { uses }: PoolState): Setback | undefined {
  if (order.phase === 'made') return undefined;
  if (order.setback !== undefined || order.phase !== 'ordered') return order.setback;
  const { setback } = uses.find(({ cluster }) => cluster.uid === order.cluster.uid) ?? {};
  // An older setback of the cluster counts only while it delays the next PrepareRequest for minutes.
  return setback !== undefined && (setback.at >= order.orderedAt || setback.isUndone === true) ? setback : undefined;
}

/** True if a setback is reported as the reason of a Blocked operation. A program that fails quickly gets three attempts first. */
export function isLasting(setback: Setback | undefined): setback is Setback {
  return setback !== undefined && (setback.isUndone === true || setback.times >= 3 || setback.at - setback.since > 60_000);
}

/** Returns the order as users see it, such as "being made" or "being removed". */
export function describePhase({ phase }: Order): string {
  return { ordered: 'ordered', sent: 'being made', made: 'starting', ready: 'ready', undoing: 'being removed', leaving: 'being removed' }[
    phase
  ];
}
