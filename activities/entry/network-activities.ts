import type { ClusterEgress } from '../../api/cluster-egress.ts';
import { defined } from '../../api/defined.ts';
import type { ProvidedPki } from '../../api/desired-cluster.ts';
import type { ClusterAllocation } from '../../domain/network/cluster-network.ts';
import type { MachinePlaces } from '../../domain/network/reach.ts';
import { prepareEgress } from '../egress/egress-setup.ts';
import { cancellationSignal } from '../runtime/progress.ts';
import type { AllocationRequest, PlacesRequest } from '../seams/addresses.ts';
import type { ClusterScope } from '../seams/cluster-scope.ts';
import type { Backend } from '../seams/endpoint.ts';
import type { Services } from '../services/services.ts';
import { untilAllEnded } from '../runtime/until-all-ended.ts';
import { onHostQueue } from '../runtime/placement.ts';
import type { FirewallSettings } from '../../domain/hosts/firewall.ts';
import type { FirewallRequest } from '../seams/machines.ts';

type InfrastructureRequest = ClusterScope & {
  readonly apiServerPort: number;
  /** References to the certificates and keys that the manifest provides. */
  readonly pki?: ProvidedPki;
  readonly egress?: ClusterEgress;
  readonly firewall?: FirewallSettings;
  /** API servers that the load balancer gets as backends from the start. Others are added when their Machines join. */
  readonly backends?: readonly Backend[];
};

/** Sets up what a cluster's Machines share: network, load balancer and keys. Each activity is idempotent. */
export function createNetworkActivities({ provider, secrets, keys, workload }: Services) {
  return onHostQueue({
    /**
     * Claims a new cluster's network, and an SSH port or a host for each Machine in `names`. Releases leftover claims of an earlier
     * attempt, except for the Machines in `others`.
     */
    async allocateNewCluster({
      names,
      others,
      hosts,
      ...request
    }: Omit<AllocationRequest, 'firstPlace'> & PlacesRequest): Promise<ClusterAllocation & { readonly places: MachinePlaces }> {
      const claim = (): Promise<MachinePlaces> =>
        provider.addresses.claimPlaces({ cluster: request.cluster, names, ...defined({ others, hosts, endpoint: request.endpoint }) });
      // Hosts are claimed before the network is allocated, because the first host's address may become the API endpoint. Other providers
      // allocate the network first and SSH ports second.
      const claimed = hosts === undefined ? undefined : await claim();
      const firstPlace = claimed?.[names[0] ?? ''];
      const allocation = await provider.addresses.allocate({ ...request, ...defined({ firstPlace }) }, cancellationSignal());
      return { ...allocation, places: claimed ?? (await claim()) };
    },
    /** Creates the cluster's network, load balancer, certificates and keys, all at the same time. */
    async ensureInfrastructure({ pki, egress, firewall, backends = [], ...request }: InfrastructureRequest): Promise<void> {
      const signal = cancellationSignal();
      const ensureEndpoint = async (): Promise<void> => {
        await provider.addresses.ensureNetwork(request, signal);
        const setup = egress && (await prepareEgress(secrets, egress, { own: [], hasRuntime: false }));
        await provider.endpoint.ensure({ ...request, ...defined({ egress: setup }) }, signal);
        const onLoadBalancer = firewall?.apiNetworks && { ...request, settings: firewall, machines: [], hasLoadBalancer: true };
        if (onLoadBalancer !== undefined) await provider.machines.setFirewall?.(onLoadBalancer, workload, signal);
        if (backends.length > 0) await provider.endpoint.setBackends(request, backends, signal);
      };
      // Makes the backup key now, so that each copy of the store that knows the cluster opens the backups with its rotated keys.
      await untilAllEnded([secrets.ensure(request.cluster, pki), keys.ensureCurrent().catch(() => undefined), ensureEndpoint()]);
    },
    async setFirewall(request: FirewallRequest): Promise<readonly string[]> {
      return (await provider.machines.setFirewall?.(request, workload, cancellationSignal())) ?? [];
    },
    async setBackends(request: ClusterScope & { backends: readonly Backend[] }): Promise<void> {
      await provider.endpoint.setBackends(request, request.backends, cancellationSignal());
    },
  });
}
