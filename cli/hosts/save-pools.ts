import type { ProvisionedPool } from '../../api/host-pool.ts';
import type { TemporalSession } from '../temporal/session.ts';
import { askInventory } from './ask-inventory.ts';
import { sealForInventory } from './seal-key.ts';

/** Stores pools that have a provisioner. Returns the names of those that are new or changed. */
export async function savePools(
  session: TemporalSession,
  pools: readonly ProvisionedPool[],
  { dryRun }: { readonly dryRun: boolean },
): Promise<readonly string[]> {
  if (pools.length === 0) return [];
  const texts = pools.map((pool) => JSON.stringify(pool));
  return askInventory(session, 'savePools', { pools: await sealForInventory(session, texts, 'host-pool'), dryRun });
}
