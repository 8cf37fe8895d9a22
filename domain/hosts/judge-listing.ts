import type { ListedMachine, Order, PoolState, PoolUse } from './order.ts';

/** Milliseconds for which a credential that has found a machine to delete is believed when it finds no other. */
const believedMs = 60 * 60_000;

/** Returns the orders whose machines exist as far as Slipway knows. */
export function knownMachines({ orders, gone }: Pick<PoolState, 'orders' | 'gone'>): readonly Order[] {
  return orders.filter(({ id, machine }) => machine !== undefined && gone?.orders.includes(id) !== true);
}

/**
 * Decides whether a listing shows what is gone. One without any known machine does not, because a token of another project gives the same.
 * The exception is a credential with which Slipway is deleting the machines itself.
 */
export function judgeListing(
  pool: Pick<PoolState, 'name' | 'orders' | 'gone' | 'seen' | 'savedAt'>,
  machines: readonly Pick<ListedMachine, 'order'>[],
  now: number,
): { readonly action: 'believe' | 'refuse'; readonly reasons: readonly string[] } {
  const known = knownMachines(pool).map(({ id }) => id);
  const isDeleting = pool.seen?.savedAt === pool.savedAt && Math.abs(now - pool.seen.at) < believedMs;
  if (known.length === 0 || isDeleting || machines.some(({ order }) => known.includes(order))) return { action: 'believe', reasons: [] };
  return { action: 'refuse', reasons: [describeBlindness(pool.name, known)] };
}

/**
 * Decides whether a clean-up that has found nothing shows that a cluster's shared resources are gone. It does if the pool's credential has
 * served this cluster before, so that a repeated clean-up ends, or if the owner says so.
 * @param deletedAt when the cluster was deleted. A credential that was stored later may have found only another cluster's machines
 */
export function judgeEmptyCleanUp(
  { name, savedAt, seen, gone }: Pick<PoolState, 'name' | 'gone' | 'seen' | 'savedAt'>,
  { cluster, prepared, check }: PoolUse,
  deletedAt: number,
): { readonly action: 'believe' | 'refuse'; readonly reasons: readonly string[] } {
  const hasPrepared = check !== undefined && check.failure === undefined && check.at >= savedAt;
  const hasDeleted = seen?.savedAt === savedAt && savedAt <= deletedAt;
  const isAgreed = gone?.savedAt === savedAt || gone?.orders.includes(cluster.uid) === true;
  if (prepared === undefined || hasPrepared || hasDeleted || isAgreed) return { action: 'believe', reasons: [] };
  const reason = `pool ${name} finds nothing of what it has prepared for cluster ${cluster.name}, so its credential may be of another project. If you have deleted all of that yourself, run slipway host forget pool/${name}`;
  return { action: 'refuse', reasons: [reason] };
}

export function describeBlindness(pool: string, known: readonly string[]): string {
  const names = `${known.slice(0, 3).join(', ')}${known.length > 3 ? ` and ${known.length - 3} more` : ''}`;
  return `pool ${pool} finds none of its machines (${names}), so its credential may be of another project. If you have deleted them all yourself, run slipway host forget pool/${pool}`;
}
