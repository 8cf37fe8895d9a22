import type { CommandRunner } from '../seams/command-runner.ts';
import type { Infrastructure } from '../seams/provider.ts';
import { createHostAddresses } from './addresses.ts';
import { createHostEndpoint, whyUnfit } from './endpoint.ts';
import type { EngineImages } from './engine-images.ts';
import { createHostImages } from './images.ts';
import type { Inventory } from './inventory.ts';
import { createHostLoadBalancer } from './load-balancer.ts';
import { createHostMachines, type FindAuthorities } from './machines.ts';
import type { HostSoftware } from './software.ts';
import { untilCleanedUp } from './order-hosts.ts';
import type { ClusterScope } from '../seams/cluster-scope.ts';
import { createVirtualAddress } from './virtual-address.ts';
import { describeLeft } from '../../domain/hosts/describe-left.ts';
import { namedCarriers } from '../../domain/network/cluster-network.ts';
import { untilAllEnded } from '../runtime/until-all-ended.ts';

/** Runs clusters on the hosts of the inventory. */
export function createHostInfrastructure(deps: {
  readonly inventory: Inventory;
  /** Name of the provider host from which the hosts can be reached. */
  readonly host: string;
  /** Runs commands on hosts. Logs in with the inventory's SSH keys. */
  readonly runner: CommandRunner;
  readonly software: HostSoftware & EngineImages;
  /** True if the cluster with this UID has been deleted. Nothing may be created for it then. */
  readonly isDeleted: (uid: string) => Promise<boolean>;
  readonly findAuthorities?: FindAuthorities;
  readonly now?: () => number;
  /** Milliseconds until a load balancer must serve its address. Defaults to 20 s. */
  readonly serveTimeoutMs?: number;
}): Infrastructure {
  const { inventory } = deps;
  const { release, ...machines } = createHostMachines({ now: Date.now, ...deps });
  const freeCarriers = async ({ cluster, allocation }: ClusterScope, signal: AbortSignal): Promise<void> => {
    const names = namedCarriers(allocation.loadBalancer);
    const carriers = (await inventory.listOf(cluster)).filter(
      ({ host, claim }) => claim?.machine === undefined && names.includes(host.name),
    );
    await untilAllEnded(carriers.map((entry) => release(entry, signal)));
  };
  return {
    machines,
    endpoint: {
      ...createHostEndpoint({ ...createHostLoadBalancer(deps), remove: freeCarriers }, createVirtualAddress(deps)),
      whyUnfit: (scope, signal) => whyUnfit(deps, scope, signal),
    },
    addresses: createHostAddresses(deps),
    images: createHostImages(deps),
    async deleteCluster(cluster, signal) {
      const own = await inventory.listOf(cluster);
      // Skips cleaning the hosts that a provisioner created, because the provisioner deletes them once the cluster is marked as deleted.
      await Promise.all(own.filter(({ host }) => host.ordered === undefined).map((entry) => release(entry, signal)));
      await untilCleanedUp(inventory, cluster, signal);
      return {
        removed: own.map(({ host, claim }) => `host ${host.name} (${claim?.machine ?? 'endpoint'})`),
        left: describeLeft(cluster, { hosts: await inventory.list(), pools: await inventory.pools.list() }),
      };
    },
  };
}
