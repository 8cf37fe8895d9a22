import { whyUnavailable } from '../../domain/hosts/choose-hosts.ts';
import type { Host } from '../../domain/hosts/host.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import { HostInUseError, HostRefusedError } from './errors.ts';
import type { Inventory } from './inventory.ts';

/**
 * Claims the hosts that a manifest names for the cluster's load balancer: all or none. Hosts that the cluster has
 * already are kept.
 * @throws HostNotFoundError | HostInUseError | HostRefusedError
 */
export async function claimLoadBalancer(
  inventory: Inventory,
  cluster: ClusterIdentity,
  names: readonly string[],
): Promise<readonly Host[]> {
  const entries = await Promise.all(names.map((name) => inventory.find(name)));
  const free = entries.filter(({ claim }) => claim?.cluster.uid !== cluster.uid || claim.machine !== undefined);
  for (const entry of free) {
    if (entry.claim !== undefined) throw new HostInUseError(entry.host.name, entry.claim);
    const reason = whyUnavailable(entry, cluster.uid);
    if (reason !== undefined) throw new HostRefusedError(entry.host.name, cluster.name, reason);
  }
  const claimed = await Promise.all(free.map(async ({ host: { name } }) => ({ name, isOurs: await inventory.claim(name, { cluster }) })));
  const lost = claimed.find(({ isOurs }) => !isOurs);
  if (lost === undefined) return entries.map(({ host }) => host);
  // Another cluster claimed one of the hosts at the same time.
  await Promise.all(claimed.map(({ name }) => inventory.release(name, { cluster })));
  const { claim } = await inventory.find(lost.name);
  throw claim === undefined
    ? new HostRefusedError(lost.name, cluster.name, 'claimed by another cluster at the same moment')
    : new HostInUseError(lost.name, claim);
}
