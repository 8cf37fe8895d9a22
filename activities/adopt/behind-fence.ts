import type { HostEntry } from '../../domain/hosts/host.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import type { HostDeps, Inventory } from '../hosts/inventory.ts';
import type { BackupDestination } from '../seams/backup-destination.ts';
import type { CommandRunner, SshTarget } from '../seams/command-runner.ts';
import type { Provider } from '../seams/provider.ts';
import type { Fence } from './fence.ts';
import { pieceOfKey } from '../../domain/backup/changes/piece.ts';

/** Returns the UID of the cluster that uses a host, or whose former Machine is still to be cleaned off it. */
export const clusterOn = ({ host, claim }: HostEntry): string | undefined => (claim ?? host.quarantined?.was)?.cluster.uid;

/** @throws OwnedByAnotherError if another installation has taken the host's cluster over */
export async function assertOwnHost(fence: Fence, inventory: Inventory, name: string): Promise<void> {
  const uid = clusterOn(await inventory.find(name));
  if (uid !== undefined) await fence.assertOwn(uid);
}

/** Refuses commands on the hosts of a cluster that was taken over. That stops power commands too, because they follow an attempt by SSH. */
export function fenceHosts(fence: Fence, { inventory, runner }: HostDeps): CommandRunner {
  const own = async ({ machine }: SshTarget): Promise<CommandRunner> => assertOwnHost(fence, inventory, machine).then(() => runner);
  return {
    run: async (...args) => (await own(args[0])).run(...args),
    runDurable: async (...args) => (await own(args[0])).runDurable(...args),
    stream: async (...args) => (await own(args[0])).stream(...args),
    send: async (...args) => (await own(args[0])).send(...args),
    writeFiles: async (...args) => (await own(args[0])).writeFiles(...args),
    forget: (uid) => runner.forget(uid),
    close: () => runner.close(),
  };
}

/** Refuses to delete backups of a cluster that was taken over. */
export function fenceBackups(fence: Fence, destination: BackupDestination): BackupDestination {
  return {
    ...destination,
    async delete(key, signal) {
      const uid = /^[^/]+\/([a-z0-9-]{1,63})\/[^/]+\.slipway-backup$/.exec(key)?.[1] ?? pieceOfKey(key)?.cluster.uid;
      if (uid !== undefined) await fence.assertOwn(uid);
      return destination.delete(key, signal);
    },
  };
}

/** Makes the deletion of a cluster that was taken over change only the store. */
export function fenceDeletion(fence: Fence, inventory: Inventory, provider: Provider): Provider {
  const isTaken = (uid: string): Promise<boolean> => fence.refresh(uid).then(() => fence.isTaken(uid));
  return {
    ...provider,
    workload: {
      ...provider.workload,
      deleteLoadBalancers: async (access, signal) =>
        (await isTaken(access.clusterUid)) ? [] : provider.workload.deleteLoadBalancers(access, signal),
    },
    async deleteCluster(cluster, signal) {
      if (!(await isTaken(cluster.uid))) return provider.deleteCluster(cluster, signal);
      await forgetHosts(inventory, cluster);
      return { removed: [] };
    },
  };
}

/** Takes a cluster's hosts and orders out of the store. The pools must already leave the cluster alone. */
export async function forgetHosts(inventory: Inventory, { uid }: ClusterIdentity): Promise<void> {
  for (const { name, orders } of await inventory.pools.list({ uid })) {
    for (const order of orders.filter(({ cluster }) => cluster.uid === uid)) {
      await inventory.forget(order.id, name);
      await inventory.pools.removeKeys(order);
      await inventory.pools.removeOrder(order);
    }
    await inventory.pools.removeUse(name, uid);
  }
  for (const entry of await inventory.list()) if (clusterOn(entry) === uid) await inventory.drop(entry.host.name);
}
