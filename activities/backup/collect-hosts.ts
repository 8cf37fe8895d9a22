import { defined } from '../../api/defined.ts';
import type { BackupHost } from '../../domain/backup/backup-manifest.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import type { Inventory } from '../hosts/inventory.ts';

/** Collects the hosts that users added and the cluster uses, for Machines or its load balancer. */
export async function collectHosts(inventory: Inventory, cluster: ClusterIdentity): Promise<readonly BackupHost[]> {
  const own = (await inventory.listOf(cluster)).filter(({ host }) => host.ordered === undefined);
  return Promise.all(
    own.map(async (entry) => ({
      ...entry,
      privateKey: await inventory.loadKey(entry.host.name),
      ...defined({ jump: await inventory.loadJumpLogin(entry.host) }),
      probes: await inventory.probes.load(entry.host.pool),
    })),
  );
}
