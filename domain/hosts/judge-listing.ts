import type { ListedMachine, Order, PoolState } from './order.ts';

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

export function describeBlindness(pool: string, known: readonly string[]): string {
  const names = `${known.slice(0, 3).join(', ')}${known.length > 3 ? ` and ${known.length - 3} more` : ''}`;
  return `pool ${pool} finds none of its machines (${names}), so its credential may be of another project. If you have deleted them all yourself, run slipway host forget pool/${pool}`;
}
