import type { ClusterIdentity } from '../state/identity.ts';
import type { HostEntry } from './host.ts';
import { isOrderOf, type PoolState } from './order.ts';
import { explainLeftFiles, findLeftFiles } from './volume-files.ts';

/** Returns a sentence for each host or machine on which something of a deleted cluster is left, or may be. */
export function describeLeft(
  cluster: ClusterIdentity,
  { hosts, pools }: { readonly hosts: readonly HostEntry[]; readonly pools: readonly PoolState[] },
): readonly string[] {
  const onHosts = hosts.flatMap(({ host: { name, quarantined, formerUses } }) => {
    const last = quarantined?.was ?? formerUses?.at(-1);
    return quarantined !== undefined && last?.cluster.uid === cluster.uid ? [`host ${name} is in quarantine: ${quarantined.reason}`] : [];
  });
  const inPools = pools.flatMap(({ name, listing, gone, orders }) => {
    const strays = (listing?.unknown ?? []).filter(({ order }) => isOrderOf(cluster, order) && !orders.some(({ id }) => id === order));
    const unseen = (gone?.orders ?? []).filter((id) => isOrderOf(cluster, id));
    return [
      ...strays.map(
        ({ order, id }) =>
          `pool ${name} still has machine ${order} (ID ${id}); to delete it: slipway host remove ${order} --allow-data-loss`,
      ),
      ...(unseen.length === 0
        ? []
        : [`pool ${name} has not found ${unseen.join(', ')}; check in the cloud that they, their network and their balancer are gone`]),
    ];
  });
  const withFiles = hosts.flatMap((entry) => {
    const files = findLeftFiles(entry);
    return files?.cluster.uid === cluster.uid ? [explainLeftFiles(entry.host.name, files)] : [];
  });
  return [...onHosts, ...withFiles, ...inPools];
}
