import type { ProvisionedPool } from '../../api/host-pool.ts';
import type { ProvisionerAnswer } from '../../api/provisioner-protocol.ts';
import type { Order, PoolState } from '../../domain/hosts/order.ts';
import { callProvisioner, isBuiltIn } from './call-provisioner.ts';
import type { Inventory } from './inventory.ts';
import { about } from './see-machines.ts';

export type AskPower = (action: 'read' | 'on' | 'off', signal: AbortSignal) => Promise<ProvisionerAnswer<'PowerRequest'>['state']>;

/** Switching takes longer than reading, because OpenStack gives a server a minute to shut down. */
const timeoutsMs = { read: 30_000, on: 120_000, off: 120_000 };

/**
 * Returns a function that sends a PowerRequest for an order's machine, and throws ProvisionerError if that fails. Returns undefined if the
 * order has no machine, or its provisioner does not know that request.
 */
export function powerOfOrder(
  { pools }: Inventory,
  { pool, state }: { readonly pool: ProvisionedPool; readonly state: PoolState },
  order: Order,
): AskPower | undefined {
  const { provisioner } = pool;
  const { machine, cluster } = order;
  // The built-in provisioners do not wait for a listing, so their clusters have power as soon as Slipway is upgraded.
  if (machine === undefined || !(isBuiltIn(provisioner.command) || state.listing?.answersPower)) return undefined;
  const { installation = pools.installation, prepared } = state.uses.find((use) => use.cluster.uid === cluster.uid) ?? {};
  const request = { ...about({ installation, pool }, { order }), order: order.id, id: machine.id, shared: prepared?.shared ?? {} };
  return async (action, signal) => {
    const limited = { ...pool, provisioner: { ...provisioner, timeoutMs: Math.min(provisioner.timeoutMs, timeoutsMs[action]) } };
    return (await callProvisioner(limited, { kind: 'PowerRequest', ...request, action }, signal)).state;
  };
}
