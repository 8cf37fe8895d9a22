import { defined } from '../../api/defined.ts';
import type { KnownParameters } from '../../api/desired-cluster.ts';
import type { Provisioner } from '../../api/host-pool.ts';
import { selects } from '../../api/label-selector.ts';
import type { ProvisionerAnswer } from '../../api/provisioner-protocol.ts';
import type { OrderedPlace } from '../network/reach.ts';
import { canonicalHash } from '../rollout/canonical-hash.ts';
import { maskParameters } from '../secrets/given-secrets.ts';
import type { ClusterIdentity } from '../state/identity.ts';
import { countHostsFor, type HostRequest } from './choose-hosts.ts';
import type { HostEntry, OrderedHost } from './host.ts';

/**
 * Specification of a machine to order from a provisioner. `hash` matches the machine to requests for hosts. It includes the cluster's UID,
 * so no other cluster gets the machine.
 */
export type OrderSpec = {
  readonly hash: string;
  readonly role: NonNullable<HostRequest['role']>;
  readonly failureDomain?: string;
  readonly parameters: KnownParameters;
  /** Not part of `hash`, because it only says where the machine is best made. */
  readonly crowding?: Readonly<Record<string, number>>;
};

/**
 * Progress of a machine that was ordered from a provisioner:
 *   ordered  the order is stored, and no machine exists yet
 *   sent     Slipway has begun the CreateRequest, so a machine may exist
 *   made     the machine has an address
 *   ready    the machine is a host in the inventory
 *   undoing  creation failed; its leftovers are removed before a retry
 *   leaving  the machine is being deleted, after which the order is deleted
 */
export type OrderPhase = 'ordered' | 'sent' | 'made' | 'ready' | 'undoing' | 'leaving';

/** The latest failed attempt of a provisioner, with the number of failures. Times are epoch milliseconds. */
export type FailedCall = {
  readonly at: number;
  readonly since: number;
  readonly times: number;
  readonly message: string;
  /**
   * True if the provisioner's next attempt must start from scratch, possibly with a new machine. The back-off is then minutes, not seconds.
   */
  readonly isUndone?: true;
  /** Set if the attempt has cost a machine, which failed the host check or was not ready in time. `times` then counts such machines. */
  readonly wasted?: 'unfit' | 'late';
};

/** Number of machines in a row that may fail the host check before an order waits for a change of its pool. */
export const unfitAttempts = 3;

/** The stored record of one machine ordered from a provisioner. It exists from before the first call until the machine is removed. */
export type Order = {
  /** ID of the order. It is also the name of the host, and the value of the machine's tag. */
  readonly id: string;
  readonly pool: string;
  /** Position of an ordered machine in its pool. It is part of the store key, so concurrent orders cannot exceed maxMachines. */
  readonly slot: number;
  readonly cluster: ClusterIdentity;
  readonly spec: OrderSpec;
  readonly phase: OrderPhase;
  readonly orderedAt: number;
  /** True if only the cluster's bastion leads to the machine. It is decided anew whenever the order leaves the phase `ordered`. */
  readonly isBehindBastion?: boolean;
  readonly machine?: {
    readonly id: string;
    readonly address: string;
    readonly port: number;
    readonly providerID?: string;
    /** Where the provisioner has made it. The pool's listing knows better if it has moved since. */
    readonly place?: string;
    readonly at: number;
  };
  readonly setback?: FailedCall;
};

/** The fields that a caller gives for a new order. Without `id` and `phase`, the order gets a random ID and the phase `ordered`. */
export type NewStoredOrder = Pick<Order, 'spec'> & Partial<Pick<Order, 'id' | 'phase' | 'machine' | 'isBehindBastion'>>;

/** Records that a cluster uses a provisioner, from its first ordered machine until the provisioner has cleaned up after the cluster. */
export type PoolUse = {
  readonly cluster: ClusterIdentity;
  /**
   * Value of the tag slipway-installation for this cluster; undefined: the ID of this store. A recovered cluster keeps the value of the lost
   * installation, because the provisioner finds its machines and its network by that tag.
   */
  readonly installation?: string;
  /** Set until a recovery has restored all orders of the cluster. */
  readonly isRestoring?: true;
  readonly prepared?: Omit<ProvisionerAnswer<'PrepareRequest'>, 'mended' | 'problems'>;
  /**
   * The `preparationHash` that the pool had when the provisioner answered the PrepareRequest. Empty if an earlier release has asked.
   * Undefined after a recovery, until the cluster's next machine or the pool's next change.
   */
  readonly preparedFor?: string;
  /** Parameters that the cluster may have been prepared with before an upgrade of Slipway or a recovery. */
  readonly formerParameters?: readonly KnownParameters[];
  /** Addresses that were added to the parameters' networks then, because these lacked them. Repetitions add them too. */
  readonly admitted?: readonly { readonly address: string; readonly port: number; readonly whose: string }[];
  /** The latest PrepareRequest that was answered or repeated. `at` is when it began. A `failure` delays no machine. */
  readonly check?: { readonly at: number; readonly problems: readonly string[]; readonly failure?: FailedCall };
  /** Set once the provisioner has failed to clean up after the cluster. While unset, a recorded failure is that of a PrepareRequest. */
  readonly phase?: 'leaving';
  readonly setback?: FailedCall;
};

/** A machine that a provisioner lists. `cluster` is set if the machine has the tags of a cluster that was recovered from another installation. */
export type ListedMachine = ProvisionerAnswer<'ListRequest'>['machines'][number] & { readonly cluster?: ClusterIdentity };

/** The provisioner's latest answer to a ListRequest. `unknown`: machines that it lists although Slipway has no order for them. */
export type PoolListing = {
  readonly at: number;
  readonly unknown: readonly ListedMachine[];
  /** IDs of ready orders whose machine the provisioner did not list. */
  readonly missing: readonly string[];
  readonly failure?: string;
  /** When the first of the listings began that have failed in a row. */
  readonly failingSince?: number;
  /** The place of each listed machine that has one, by its order's ID. */
  readonly places?: Readonly<Record<string, string>>;
  /** Set if the provisioner has listed none of the pool's machines. Until it does, the pool makes and deletes nothing. */
  readonly isBlind?: true;
  /** Set if the provisioner has said that it answers a PowerRequest. A failed listing keeps it. */
  readonly answersPower?: true;
  /** Set if the provisioner has asked for repeated PrepareRequests. */
  readonly keepsPrepared?: true;
};

/** A host pool and its ordered machines. Omits the provisioner's command and environment, so that it is safe in Temporal's histories. */
export type PoolState = Pick<Provisioner, 'parameters' | 'bastion' | 'minMachines' | 'maxMachines' | 'idleTimeoutMs'> & {
  readonly name: string;
  /** When the pool was last changed, in epoch milliseconds. */
  readonly savedAt: number;
  readonly orders: readonly Order[];
  readonly uses: readonly PoolUse[];
  readonly listing?: PoolListing;
  /** When the provisioner last found a machine that Slipway was about to delete, and the pool's `savedAt` then. */
  readonly seen?: { readonly at: number; readonly savedAt: number };
  /**
   * IDs of the orders whose machines count as deleted without proof, and UIDs of the clusters whose shared resources do. `savedAt` is the
   * pool's when its owner last said so of all its machines.
   */
  readonly gone?: { readonly orders: readonly string[]; readonly savedAt?: number };
};

type Need = Omit<HostRequest, 'machine'>;

/** Returns the pool whose provisioner can create a requested host, and the specification to order. Undefined if there is no such pool. */
export function findSpec(
  { requirements, role = 'worker', failureDomain: wanted, crowding }: Need,
  cluster: Pick<ClusterIdentity, 'uid'>,
  pools: readonly PoolState[],
): { readonly pool: PoolState; readonly spec: OrderSpec } | undefined {
  const pool = pools.find(({ name }) => name === requirements.pool);
  if (pool === undefined) return undefined;
  const parameters = { ...pool.parameters, ...requirements.parameters };
  if (requirements.hostSelector !== undefined && !selects(requirements.hostSelector, parameters.labels ?? {})) return undefined;
  const spec = { role, parameters, ...defined({ failureDomain: wanted ?? parameters.zone }) };
  return { pool, spec: { ...spec, ...defined({ crowding }), hash: canonicalHash({ ...spec, pool: pool.name, cluster: cluster.uid }) } };
}

/** Returns the specification of a cluster's bastion, or undefined if the pool asks for none. */
export function findBastionSpec(cluster: Pick<ClusterIdentity, 'uid'>, pool: PoolState): OrderSpec | undefined {
  return pool.bastion && findSpec({ role: 'bastion', requirements: { pool: pool.name, parameters: pool.bastion } }, cluster, [pool])?.spec;
}

export function isBastion({ spec }: Pick<Order, 'spec'>): boolean {
  return spec.role === 'bastion';
}

/** Returns the order of a cluster's bastion, unless it is being deleted. */
export function findBastion({ uid }: Pick<ClusterIdentity, 'uid'>, orders: readonly Order[]): Order | undefined {
  return orders.find((order) => isBastion(order) && order.cluster.uid === uid && order.phase !== 'leaving');
}

/** Returns the orders that count for minMachines and maxMachines. A bastion does not, so that it takes no running cluster's room. */
export function withoutBastions(orders: readonly Order[]): readonly Order[] {
  return orders.filter((order) => !isBastion(order));
}

/**
 * Returns how the worker will reach a machine that is created now. A cluster that has machines without a bastion does not wait for one, so
 * that a bastion which cannot be made stops no repair of a cluster that ran without it.
 */
export function chooseRoute(order: Order, { bastion, orders }: PoolState): 'direct' | 'bastion' | 'wait' {
  if (bastion === undefined || isBastion(order)) return 'direct';
  if (findBastion(order.cluster, orders)?.phase === 'ready') return 'bastion';
  const own = withoutBastions(orders).filter(({ cluster, phase }) => cluster.uid === order.cluster.uid && phase === 'ready');
  return own.some(({ isBehindBastion }) => isBehindBastion !== true) ? 'direct' : 'wait';
}

/** Returns the hash of what a PrepareRequest depends on. Another hash would make each pool prepare its clusters again. */
export function preparationHash({ parameters, bastion }: Pick<Provisioner, 'parameters' | 'bastion'>): string {
  const masked = maskParameters(parameters);
  return canonicalHash(bastion === undefined ? masked : [masked, 'bastion']);
}

/**
 * True if the provisioner has prepared what an order's machine needs. A machine that is reached directly needs nothing of a bastion, so a
 * PrepareRequest that fails after a bastion was switched on, for example for the quota of security groups, does not delay it.
 */
export function isPreparedFor(order: Order, pool: PoolState): boolean {
  const { preparedFor } = pool.uses.find(({ cluster }) => cluster.uid === order.cluster.uid) ?? {};
  const isDirect = !isBastion(order) && chooseRoute(order, pool) === 'direct';
  return preparedFor === preparationHash(pool) || (isDirect && preparedFor === preparationHash({ parameters: pool.parameters }));
}

/** Adds the cluster and the machine specification's hash to a host request, so that hosts ordered from a provisioner can match it. */
export function withSpec<Request extends Need>(
  request: Request,
  cluster: Pick<ClusterIdentity, 'uid'>,
  pools: readonly PoolState[],
): Request {
  return { ...request, clusterUid: cluster.uid, ...defined({ spec: findSpec(request, cluster, pools)?.spec.hash }) };
}

/** Returns the beginning of the IDs of a cluster's orders. Random letters and digits follow it. */
export function orderPrefix({ name }: Pick<ClusterIdentity, 'name'>): string {
  return `${name.replaceAll('.', '-')}-`;
}

/** True if an order's ID was made from this cluster's name. "prod-eu-x7k2p9b4cd" is not an order of the cluster "prod". */
export function isOrderOf(cluster: Pick<ClusterIdentity, 'name'>, id: string): boolean {
  return id.slice(0, id.lastIndexOf('-') + 1) === orderPrefix(cluster);
}

/** Returns an order that only makes the provisioner delete the machine with this ID. */
export function removalOrder(id: string): NewStoredOrder {
  return { id, phase: 'leaving', spec: { hash: '', role: 'worker', parameters: {} } };
}

/** True if an order to a provisioner is still in progress: its host is neither ready nor being removed. */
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
  return free + coming + countUnordered(pool);
}

/**
 * Returns how many more machines a pool may order now. A machine that cannot be deleted, as on a failed hypervisor, makes room for its
 * replacement. That extra room is at most half of maxMachines, so that failing deletions cannot make the pool grow without end.
 */
export function countUnordered({ orders, maxMachines }: PoolState): number {
  const counted = withoutBastions(orders);
  const stuck = counted.filter(({ phase, setback }) => phase === 'leaving' && isLasting(setback)).length;
  return Math.max(0, maxMachines - counted.length + Math.min(stuck, Math.ceil(maxMachines / 2)));
}

/** Returns the labels for the Node of a machine with this specification. */
export function nodeLabelsOf({ parameters, failureDomain }: Omit<OrderSpec, 'hash' | 'role'>): Readonly<Record<string, string>> {
  return { ...parameters.labels, ...defined({ 'topology.kubernetes.io/zone': failureDomain }) };
}

/** Returns the provisioner error that delays an ordered machine: from creating it or its bastion, or from preparing for its cluster. */
export function failedCallOf(order: Order, pool: PoolState): FailedCall | undefined {
  if (order.phase === 'made') return undefined;
  if (order.setback !== undefined || order.phase !== 'ordered') return order.setback;
  const bastion = chooseRoute(order, pool) === 'wait' ? findBastion(order.cluster, pool.orders) : undefined;
  if (bastion?.setback !== undefined && bastion.phase !== 'made') {
    return { ...bastion.setback, message: `the cluster's bastion is not ready: ${bastion.setback.message}` };
  }
  if (isPreparedFor(order, pool)) return undefined;
  const { setback } = pool.uses.find(({ cluster }) => cluster.uid === order.cluster.uid) ?? {};
  // A provisioner's failure from before this machine was ordered counts only if it caused a long back-off.
  return setback !== undefined && (setback.at >= order.orderedAt || setback.isUndone === true) ? setback : undefined;
}

/** Number of attempts of an activity that calls a provisioner. */
export const callAttempts = 3;

/** True if a provisioner's failure is lasting enough to block the operation. A provisioner that fails quickly gets all attempts first. */
export function isLasting(setback: FailedCall | undefined): setback is FailedCall {
  return setback !== undefined && (setback.isUndone === true || setback.times >= callAttempts || setback.at - setback.since > 60_000);
}

/** Returns an order's phase in the words that users see, such as "being made" or "being removed". */
export function describePhase({ phase }: Order): string {
  return { ordered: 'ordered', sent: 'being made', made: 'starting', ready: 'ready', undoing: 'being removed', leaving: 'being removed' }[
    phase
  ];
}

/** Returns what a Machine on an ordered host keeps of it. */
export function orderedPlace(pool: string, { providerID, nodeLabels }: OrderedHost): OrderedPlace {
  return { pool, labels: nodeLabels, ...defined({ providerID }) };
}

/** True if the provisioner has made a load balancer of its cloud, so that the cluster needs no machines for one. */
export function isBalancedByCloud(pool: PoolState | undefined, { uid }: Pick<ClusterIdentity, 'uid'>): boolean {
  const endpoint = pool?.uses.find(({ cluster }) => cluster.uid === uid)?.prepared?.endpoint;
  return endpoint !== undefined && endpoint.virtualAddress === undefined;
}
