import type { DesiredEndpoint } from '../../api/desired-cluster.ts';

/** Network settings of a cluster on its provider host. They are allocated before anything is created. */
export type ClusterAllocation = {
  /** Name of the provider host, which is also the suffix of its task queue. */
  readonly host: string;
  /** IPv4 subnet of the cluster, for example "172.30.4.0/24". Undefined for SSH hosts, which use an existing network. */
  readonly subnet?: string;
  readonly gateway?: string;
  /** Address at which Machines reach the API servers: an IP address, or a DNS name if the user provides the endpoint. */
  readonly loadBalancerAddress: string;
  /** Port of the load balancer; undefined if it is the port on which the API servers listen. */
  readonly loadBalancerPort?: number;
  /**
   * Hosts of the inventory that run the load balancer; undefined if it is Slipway's own container, or if the user
   * provides it.
   */
  readonly loadBalancer?: NonNullable<DesiredEndpoint['loadBalancer']> & {
    /** The load balancer's virtual IP address. Set only if `loadBalancerAddress` is a cloud address that forwards to it. */
    readonly virtualAddress?: string;
  };
  /**
   * Port at which the provider host reaches the API servers. It is on the loopback interface unless `apiServerHost` is
   * set (reach.ts).
   */
  readonly apiServerHostPort: number;
  readonly apiServerHost?: string;
  readonly onControlPlanes?: NonNullable<DesiredEndpoint['onControlPlanes']>;
  /** Set if flannel uses WireGuard and not VXLAN. It never changes. */
  readonly encryptsPods?: true;
  /** The cluster's earlier endpoints. Certificates keep their names, and older backups contain them. */
  readonly formerEndpoints?: readonly { readonly host: string; readonly port: number }[];
  /** Set from a change of the manifest's endpoint until the cluster has only that one. */
  readonly move?: {
    /** Endpoints that may be up beside the present one, in the order in which they were opened. */
    readonly others: readonly NamedEndpoint[];
    /** True while clients in the cluster may use one of them. */
    readonly hasOldClients?: true;
  };
};

/** An endpoint whose address no provisioner chooses. */
export type NamedEndpoint = Omit<DesiredEndpoint, 'ordered'> & { readonly host: string };

/** True if a provisioner makes the load balancer's hosts. `hosts` then names the first ones, which may have been replaced since. */
export function isOrdered(loadBalancer: ClusterAllocation['loadBalancer']): boolean {
  return loadBalancer?.virtualAddress !== undefined;
}

/** Returns the load balancer's hosts that the manifest names. */
export function namedCarriers(loadBalancer: ClusterAllocation['loadBalancer']): readonly string[] {
  return isOrdered(loadBalancer) ? [] : (loadBalancer?.hosts ?? []);
}

/**
 * Returns the subnet of a cluster's own network.
 * @throws TypeError for a cluster on SSH hosts, which has none
 */
export function subnetOf({ subnet }: Pick<ClusterAllocation, 'subnet'>): string {
  if (subnet === undefined) throw new TypeError('the cluster has no network of its own');
  return subnet;
}
