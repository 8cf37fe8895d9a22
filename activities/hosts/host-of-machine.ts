import type { HostEntry } from '../../domain/hosts/host.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import { HostNotClaimedError } from './errors.ts';
import type { Inventory } from './inventory.ts';

export async function findHostOf(inventory: Inventory, cluster: ClusterIdentity, machine: string): Promise<HostEntry | undefined> {
  return (await inventory.listOf(cluster)).find(({ claim }) => claim?.machine === machine);
}

/** @throws HostNotClaimedError if no host is claimed for the Machine */
export async function requireHostOf(inventory: Inventory, cluster: ClusterIdentity, machine: string): Promise<HostEntry> {
  const entry = await findHostOf(inventory, cluster, machine);
  if (entry === undefined) throw new HostNotClaimedError(undefined, { cluster, machine });
  return entry;
}
