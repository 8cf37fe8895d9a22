import { setTimeout as delay } from 'node:timers/promises';
import type { ProvisionedPool } from '../../api/host-pool.ts';
import { describeAccessChanges, listOutdated } from '../../domain/hosts/cloud-access.ts';
import { isLasting } from '../../domain/hosts/order.ts';
import { OperationBlockedError } from '../errors.ts';
import type { TemporalSession } from '../temporal/session.ts';
import { askInventory } from './ask-inventory.ts';

/** How storing a pool changes who may reach its running machines, in one sentence. */
export type AccessChange = { readonly pool: string; readonly text: string };

const pollMs = 1_500;
const timeoutMs = 15 * 60_000;

export async function planAccess(session: TemporalSession, pools: readonly ProvisionedPool[]): Promise<readonly AccessChange[]> {
  if (pools.length === 0) return [];
  const stored = new Map((await askInventory(session, 'listPools', {})).map((pool) => [pool.name, pool]));
  const distinct = new Map(pools.map((pool) => [pool.name, pool])).values();
  return [...distinct].flatMap((pool) => describeAccessChanges(stored.get(pool.name), pool).map((text) => ({ pool: pool.name, text })));
}

/** Waits until the provisioners have carried out these changes. @throws OperationBlockedError if one fails; its pool keeps trying */
export async function awaitAccess(session: TemporalSession, changes: readonly AccessChange[]): Promise<void> {
  /** When each cluster's latest failure was at the first look. Only a later one counts, unless the next attempt is minutes away. */
  const failedAt = new Map<string, number>();
  for (const deadline = Date.now() + timeoutMs; changes.length > 0; await delay(pollMs)) {
    const pools = (await askInventory(session, 'listPools', {})).filter(({ name }) => changes.some(({ pool }) => pool === name));
    const waiting = pools.flatMap((pool) => listOutdated(pool).map((use) => ({ pool, ...use })));
    if (waiting.length === 0) return;
    for (const { pool, cluster, setback } of waiting) {
      const known = failedAt.getOrInsert(`${pool.name} ${cluster.uid}`, setback?.at ?? 0);
      const hasFailed = isLasting(setback) && setback.at >= pool.savedAt && (setback.at > known || setback.isUndone === true);
      if (!hasFailed && Date.now() < deadline) continue;
      throw new OperationBlockedError({
        what: `the cloud does not have the new rules for cluster ${cluster.name} yet: ${setback?.message ?? 'its provisioner has not ended'}`,
        unchanged: `the former rules may still admit, and no cluster was changed. Pool ${pool.name} is stored, and Slipway keeps trying`,
        next: ['run the same command again'],
      });
    }
  }
}
