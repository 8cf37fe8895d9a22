import type { ParsedManifest } from '../../api/read/parse-manifest.ts';
import type { TemporalSession } from '../temporal/session.ts';
import { bringHosts, findNewHosts } from './bring-hosts.ts';
import type { HostDialog } from './host-dialog.ts';
import { planPools, saveProbes, storePools } from './send-hosts.ts';
import type { ComingHost } from '../../domain/plan/project-hosts.ts';
import { defined } from '../../api/defined.ts';
import { listDemands, toComingPool } from '../../domain/plan/coming-pool.ts';
import { describePoolPlan, type PoolPlan } from '../../domain/plan/pool-plan.ts';

/** What an apply changes in the inventory before it changes a cluster. */
export type InventoryPlan = {
  /** One sentence for each change. Those that begin with "slipway" are commands. */
  readonly changes: readonly string[];
  readonly pools: readonly PoolPlan[];
  readonly carryOut: () => Promise<void>;
};

/**
 * Compares the hosts, provisioners and probes of manifests with the inventory.
 * @param replanned the clusters whose own plans judge whether they fit their pools
 * @throws HostUnfitError if a host conflicts with the inventory; ConflictError if a running cluster could not follow its pool
 */
export async function planInventory(
  session: TemporalSession,
  manifests: readonly ParsedManifest[],
  source: string,
  dialog: HostDialog,
  replanned: readonly string[] = manifests.map(({ cluster }) => cluster.name),
): Promise<InventoryPlan> {
  const hosts = distinct(manifests.flatMap((manifest) => manifest.hosts ?? []));
  const { pools, probes } = gatherPools(manifests);
  const [coming, plan] = await Promise.all([
    hosts.length === 0 ? [] : findNewHosts(session, { hosts, source }, dialog),
    planPools(session, { pools, probes, replanned }, dialog),
  ]);
  return {
    changes: [
      ...(coming.length === 0
        ? []
        : [`Hosts that are added to the inventory first: ${coming.map(({ described }) => described.name).join(', ')}`]),
      ...describePools(plan),
    ],
    pools: plan.pools,
    async carryOut() {
      if (coming.length > 0) await bringHosts(session, { coming, source }, dialog);
      if (plan.pools.length > 0) await storePools(session, pools, { plans: plan.pools, dialog });
      if (plan.probes.length > 0) await saveProbes(session, probes, { dryRun: false });
    },
  };
}

/** Compares only the provisioners and probes, and asks the user nothing. */
export async function previewInventory(
  session: TemporalSession,
  manifests: readonly ParsedManifest[],
  replanned: readonly string[] = manifests.map(({ cluster }) => cluster.name),
): Promise<Omit<InventoryPlan, 'carryOut'>> {
  const plan = await planPools(session, { ...gatherPools(manifests), replanned }, undefined);
  return { changes: describePools(plan), pools: plan.pools };
}

function gatherPools(manifests: readonly Pick<ParsedManifest, 'pools' | 'probes'>[]) {
  return { pools: distinct(manifests.flatMap(({ pools = [] }) => pools)), probes: manifests.flatMap(({ probes = [] }) => probes) };
}

function describePools({ pools, probes }: Awaited<ReturnType<typeof planPools>>): readonly string[] {
  return [...pools.flatMap(describePoolPlan), ...probes.map((change) => `The ${change} first`)];
}

/** Clusters that share a pool each bring a copy of it. */
function distinct<Item>(items: readonly Item[]): readonly Item[] {
  return [...new Map(items.map((item) => [JSON.stringify(item), item])).values()];
}
/** Returns what a plan must know of a manifest's hosts to choose among them. */
function listComingHosts({ hosts = [] }: Pick<ParsedManifest, 'hosts'>): readonly ComingHost[] {
  return hosts.map((host) => {
    const { name, pool, labels, failureDomain, reuseForControlPlane, address, port, user, nodeAddress } = host;
    const jumpHost = host.jumpHost && { address: host.jumpHost.address, port: host.jumpHost.port, user: host.jumpHost.user };
    const login = { address, port, user, ...defined({ nodeAddress, jumpHost, hostKey: host.hostKey ?? host.hostKeyFingerprint }) };
    return { name, pool, labels, login, ...defined({ failureDomain, reuseForControlPlane }) };
  });
}

/** Returns what a plan must know of the hosts and pools that an apply stores first. */
export function describeComing(manifests: readonly Pick<ParsedManifest, 'cluster' | 'hosts' | 'pools'>[]) {
  const demands = manifests.map(({ cluster }) => [cluster.name, listDemands(cluster)] as const).filter(([, { length }]) => length > 0);
  return {
    comingHosts: manifests.flatMap(listComingHosts),
    comingPools: gatherPools(manifests).pools.map(toComingPool),
    ...(demands.length > 1 && { comingDemands: Object.fromEntries(demands) }),
  };
}
