import { defined } from '../../api/defined.ts';
import type { BackupOrder, BackupPool } from '../../domain/backup/backup-manifest.ts';
import type { HostEntry } from '../../domain/hosts/host.ts';
import type { Order } from '../../domain/hosts/order.ts';
import { HostNotFoundError } from '../hosts/errors.ts';
import type { Inventory } from '../hosts/inventory.ts';
import type { ClusterRecord } from '../../stored/cluster-record.ts';

/** Collects the provisioners' pools that a cluster names or still uses. Leaves out the orders and hosts of other clusters. */
export async function collectPools(
  { inventory, installation }: { readonly inventory: Inventory; readonly installation: string },
  { identity: { uid }, desired }: Pick<ClusterRecord, 'identity' | 'desired'>,
): Promise<readonly BackupPool[]> {
  const owners = [desired.controlPlane, ...desired.machineDeployments];
  const named = new Set([desired.endpoint?.ordered?.pool, ...owners.map(({ infrastructure }) => infrastructure.ssh?.pool)]);
  const states = (await inventory.pools.list({ uid })).filter(
    ({ name, uses }) => named.has(name) || uses.some(({ cluster }) => cluster.uid === uid),
  );
  if (states.length === 0) return [];
  const entries = new Map((await inventory.list()).map((entry): [string, HostEntry] => [entry.host.name, entry]));
  const withHost = async (order: Order): Promise<BackupOrder> => {
    const entry = order.phase === 'ready' ? entries.get(order.id) : undefined;
    try {
      return entry === undefined ? { order } : { order, entry: { ...entry, privateKey: await inventory.loadKey(order.id) } };
    } catch (error) {
      // The provisioner has just deleted the machine.
      if (error instanceof HostNotFoundError) return { order };
      throw error;
    }
  };
  const pools = states.map(async ({ name, uses, orders }): Promise<readonly BackupPool[]> => {
    const pool = await inventory.pools.load(name);
    if (pool === undefined) return [];
    const use = uses.find(({ cluster }) => cluster.uid === uid);
    const own = await Promise.all(orders.filter(({ cluster }) => cluster.uid === uid).map(withHost));
    const probes = await inventory.probes.load(name);
    const optional = defined({ prepared: use?.prepared, probes: probes.length === 0 ? undefined : probes });
    return [{ pool, installation: use?.installation ?? installation, ...optional, orders: own }];
  });
  return (await Promise.all(pools)).flat();
}
