import type { JumpAccess } from '../../api/host-pool.ts';
import type { HostEntry } from '../../domain/hosts/host.ts';
import { asJumpLogin } from '../../domain/hosts/jump-host.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import { HostNotClaimedError } from './errors.ts';
import type { Inventory } from './inventory.ts';

export async function findHostOf(inventory: Inventory, cluster: ClusterIdentity, machine: string): Promise<HostEntry | undefined> {
  return (await inventory.listOf(cluster)).find(({ claim }) => claim?.machine === machine);
}

/**
 * Returns a Machine's jump host for `slipway ssh`. Only a bastion comes with its private key. The key of another jump host stays in the
 * store, because it may also give access to other clusters' hosts.
 */
export async function findJumpAccess(inventory: Inventory, target: Parameters<Inventory['findAt']>[0]): Promise<JumpAccess | undefined> {
  const jumpHost = (await inventory.findAt(target))?.jumpHost;
  const own = jumpHost && (await inventory.findAt({ ...jumpHost, host: jumpHost.address }));
  return own?.ordered?.isBastion === true ? asJumpLogin(own, await inventory.loadKey(own.name)) : jumpHost;
}

/** @throws HostNotClaimedError if no host is claimed for the Machine */
export async function requireHostOf(inventory: Inventory, cluster: ClusterIdentity, machine: string): Promise<HostEntry> {
  const entry = await findHostOf(inventory, cluster, machine);
  if (entry === undefined) throw new HostNotClaimedError(undefined, { cluster, machine });
  return entry;
}
