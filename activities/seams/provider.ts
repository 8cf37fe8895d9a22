import type { ClusterIdentity } from '../../domain/state/identity.ts';
import type { Addresses } from './addresses.ts';
import type { Bootstrapper } from './bootstrapper.ts';
import type { CommandRunner, WaitForSsh } from './command-runner.ts';
import type { Endpoint } from './endpoint.ts';
import type { EtcdMembers } from './etcd-members.ts';
import type { EtcdSnapshots } from './etcd-snapshots.ts';
import type { Images } from './images.ts';
import type { Machines } from './machines.ts';
import type { NodeMaintenance } from './node-maintenance.ts';
import type { WorkloadCluster } from './workload-cluster.ts';

/**
 * Machines, load balancer, addresses and images of one provider. A new provider whose Machines are reached over SSH needs to implement
 * nothing else.
 */
export type Infrastructure = {
  readonly machines: Machines;
  readonly endpoint: Endpoint;
  readonly addresses: Addresses;
  readonly images: Images;
  /**
   * Removes everything that the provider created or claimed for this cluster UID. Returns the names of what it removed, and a sentence for
   * each thing that is left.
   */
  readonly deleteCluster: (
    cluster: ClusterIdentity,
    signal: AbortSignal,
  ) => Promise<{ readonly removed: readonly string[]; readonly left?: readonly string[] }>;
};

/**
 * A complete provider: its infrastructure, plus access to kubeadm, etcd and the Kubernetes API on its Machines. workers/providers.ts lists
 * all providers.
 */
export type Provider = Infrastructure & {
  readonly runner: CommandRunner;
  readonly waitForSsh: WaitForSsh;
  readonly bootstrapper: Bootstrapper;
  readonly members: EtcdMembers;
  readonly snapshots: EtcdSnapshots;
  readonly workload: WorkloadCluster;
  readonly maintenance: NodeMaintenance;
  readonly close: () => Promise<void>;
};
