import type { JumpAccess } from '../../api/host-pool.ts';
import type { InstallationDescription as Described } from '../../activities/entry/request-activities.ts';
import type { CommandAccepted } from '../../domain/commands/command.ts';
import type { ClusterAllocation } from '../../domain/network/cluster-network.ts';
import type { SshReach } from '../../domain/network/reach.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import type { CommandName, Requests } from '../../domain/commands/commands.ts';
import type { KubeadmReport } from '../../domain/recovery/adopt-kubeadm/report.ts';
import type { ComingHost } from '../../domain/plan/project-hosts.ts';
import type { ComingPool, Demand } from '../../domain/plan/coming-pool.ts';

/** Inputs and results of the short workflows that the CLI starts, for example to preview a change or to get credentials. */

export type InstallationDescription = Described;

/**
 * Input of `planCluster`, which returns what a command would do without changing anything. For an apply, the worker
 * also previews what `admitCluster` would do.
 */
export type PlanInput = {
  readonly cluster: string;
  /** Plans with the same ID download each chart and index only once. */
  readonly fetchId?: string;
  /** Set for a user who may only read. The plan then runs no provisioner, helm, check or rule of the manifest. */
  readonly isOfReader?: true;
  readonly comingHosts?: readonly ComingHost[];
  /** The manifest's pools, which an apply stores first. */
  readonly comingPools?: readonly ComingPool[];
  /** What each cluster of a fleet wants from pools, by the cluster's name. */
  readonly comingDemands?: Readonly<Record<string, readonly Demand[]>>;
  /** Hosts that the plans of other clusters in a fleet have named. */
  readonly takenHosts?: readonly string[];
} & (
  | { readonly command: 'apply'; readonly request: Pick<Requests['apply'], 'desired' | 'force'> }
  | { readonly command: Exclude<CommandName, 'apply'>; readonly request: Requests[Exclude<CommandName, 'apply'>] }
);

/** Input of `applyCluster`. The secrets of `desired` are sealed, or are references. */
export type ApplyInput = Omit<Requests['apply'], 'placement'> & {
  /** Provider host for a new cluster. Undefined: the suitable host with the fewest clusters. */
  readonly host?: string;
  /** True if the caller has made the plan itself, to show it to a person. */
  readonly isPlanned?: true;
  /** Agrees to lose the data that the workflow's own plan names. With `isPlanned`, the caller sets `mayLose` instead. */
  readonly allowDataLoss?: true;
};

/** `placedOn` is set if a new cluster was assigned to one of several provider hosts. `warnings` are about Helm releases. */
export type ApplyResult = CommandAccepted & { readonly placedOn?: string; readonly warnings?: readonly string[] };

/** An encrypted answer. Only the CLI that sent the one-time public key can read it (api/secrets/sealed-box.ts). */
export type SealedAnswer = { readonly sealed: string };

export type MachineAccess = {
  readonly host: string;
  readonly port: number;
  readonly user: string;
  /** Content of an OpenSSH private key file. */
  readonly privateKey: string;
  /** Host key as in known_hosts, for example "ssh-ed25519 AAAA…". */
  readonly hostKey: string;
  readonly jumpHost?: JumpAccess;
};

export type ClusterAccessReference = { readonly identity: ClusterIdentity; readonly allocation: ClusterAllocation };
export type MachineReference = SshReach & { readonly name: string; readonly uid: string };

/**
 * Input of `adoptCluster`, which starts a cluster workflow again from the store, the Machines' labels and the Nodes.
 */
export type AdoptInput = { readonly name: string; readonly leavesUnknown?: boolean; readonly actor: string; readonly reason?: string };
/** `changes` is set if the cluster had moved on. It lists what differed from the store, and the cluster is paused. */
export type AdoptResult = { readonly identity: ClusterIdentity; readonly machines: number; readonly changes?: readonly string[] };

/** Input of `adoptKubeadm`, which examines an existing kubeadm cluster. It changes nothing unless `takeOver` is set. */
export type AdoptKubeadmInput = {
  /**
   * Names or addresses of inventory hosts that run Nodes of the cluster. The worker finds the other Nodes' hosts in the inventory itself.
   */
  readonly hosts: readonly string[];
  /** Name for the cluster in Slipway. Undefined: the name that kubeadm uses. */
  readonly name?: string;
  readonly takeOver?: true;
  readonly actor: string;
  readonly reason?: string;
};
export type AdoptKubeadmResult = {
  readonly report: KubeadmReport;
  /** Number of adopted Machines. Undefined: the cluster was not taken over. */ readonly machines?: number;
};
