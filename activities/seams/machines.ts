import { type HostImage, type MachineInfrastructure, type Ntp, type DesiredCluster } from '../../api/desired-cluster.ts';
import type { ServerDisks } from '../../domain/hosts/disk-scripts.ts';
import type { SshReach } from '../../domain/network/reach.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import { type MachineRole, type Machine } from '../../domain/state/machine.ts';
import type { ClusterScope, MachineTask } from './cluster-scope.ts';
import type { BootedImage } from '../../domain/hosts/system/ostree.ts';
import type { HostFate } from '../../domain/steps/host-fate.ts';
import type { FirewallSettings } from '../../domain/hosts/firewall.ts';
import type { Runtime } from '../../api/runtime.ts';
import type { WorkloadCluster } from './workload-cluster.ts';
import type { BootstrapOptions } from './bootstrapper.ts';
import type { HostSigns } from '../../domain/fencing/decide-fence.ts';
import type { NodeLease } from '../../domain/fencing/node-lease.ts';
import type { Witness, WitnessAnswer } from '../../domain/fencing/witnesses.ts';

export type MachineReference = { readonly machine: string; readonly machineUid: string };

type MachineFacts = MachineReference &
  SshReach & {
    readonly role: MachineRole;
    readonly owner: string;
    readonly version: string;
    readonly address: string;
    readonly failureDomain?: string;
  };

export type MachineRequest = ClusterScope &
  MachineFacts & {
    readonly spec: MachineInfrastructure;
    /** authorized_keys line with the cluster's SSH key. */
    readonly sshAuthorizedKey: string;
    /** The Machine's own ed25519 host key as an OpenSSH private key file. Must never be logged. */
    readonly sshHostKey: string;
    /**
     * CIDRs of Services. Until kube-proxy knows a Service, the Machine rejects packets for it, so that clients retry
     * immediately instead of waiting for a timeout.
     */
    readonly serviceSubnets?: readonly string[];
  };

export type ObservedMachine = MachineFacts & {
  readonly state: 'running' | 'stopped' | 'absent';
  /** Why the provider could not tell whether the machine runs. It then counts as running. */
  readonly unknown?: string;
  readonly runsSlipway?: true;
};

/**
 * One part of an update of a host's image. `boot` does nothing if the host has booted since `bootId`, and waits until `until` (epoch
 * milliseconds) for it to answer.
 */
export type ImageChange = { readonly image: HostImage } & (
  | { readonly part: 'download' | 'deploy' | 'keep' | 'go back' }
  | { readonly part: 'boot'; readonly bootId: string; readonly until: number }
);

export type FirewallRequest = ClusterScope & {
  readonly settings?: FirewallSettings;
  readonly machines: readonly string[];
  /** True if the request includes the hosts of the load balancer. */
  readonly hasLoadBalancer: boolean;
  /** True if a new Machine's cluster has an API already. */
  readonly isServing?: true;
  /** Set if the Machines serve already. The rules are then taken back if they cut one of the cluster's connections. */
  readonly trial?: { readonly isFirst: boolean; readonly unsteady: readonly string[] };
};

/** Creates, restarts and removes the containers or hosts on which Machines run. Every call is idempotent. */
export interface Machines {
  /**
   * Creates the machine, or starts it if it is stopped. @throws OwnedByAnotherError if the name belongs to another
   * cluster or Machine
   */
  ensure(request: MachineRequest, signal: AbortSignal): Promise<ObservedMachine>;
  /**
   * Installs the missing software that a Machine of this version needs. Undefined for providers whose machine images
   * contain it.
   */
  readonly install?: (
    request: ClusterScope &
      MachineReference & {
        readonly version: string;
        readonly needsNft?: boolean;
        readonly runtime?: Runtime;
        readonly onProgress: (doing: string) => void;
      },
    signal: AbortSignal,
  ) => Promise<void>;
  /** Partitions, formats and mounts a Machine's disks, and returns warnings. Undefined for providers whose Machines are not servers. */
  readonly setUpDisks?: (
    request: ClusterScope & MachineReference & { readonly disks: ServerDisks },
    signal: AbortSignal,
  ) => Promise<readonly string[]>;
  /** Starts a Machine's NTP client. Returns a warning if that fails. Undefined for providers whose Machines are not servers. */
  readonly setUpNtp?: (request: ClusterScope & MachineReference & Ntp, signal: AbortSignal) => Promise<readonly string[]>;
  /**
   * Sets the firewall on the hosts of these Machines, or removes it if there are no `settings`. All other hosts of the cluster then admit
   * them. Returns warnings. Undefined for providers whose Machines are not servers.
   */
  readonly setFirewall?: (request: FirewallRequest, workload: WorkloadCluster, signal: AbortSignal) => Promise<readonly string[]>;
  /**
   * Copies the software of a Kubernetes version to a Machine without activating it, to prepare an upgrade in place. Undefined for providers
   * whose Machines need no such copy.
   */
  readonly stage?: Machines['install'];
  /** Installs node-problem-detector if the Machine lacks it. Undefined for providers whose machine images contain it. */
  readonly installDetector?: (
    request: ClusterScope & MachineReference & { readonly onProgress: (doing: string) => void },
    signal: AbortSignal,
  ) => Promise<void>;
  /** Copies a runtime to a host. Returns false if the host runs it already. Undefined for providers whose Machines are not servers. */
  readonly stageRuntime?: (
    request: ClusterScope & MachineReference & { readonly runtime: Runtime; readonly onProgress: (doing: string) => void },
    signal: AbortSignal,
  ) => Promise<boolean>;
  readonly switchRuntime?: (request: ClusterScope & MachineReference & RuntimeSwitch, signal: AbortSignal) => Promise<void>;
  /** Returns what the host runs afterwards. Undefined for providers whose Machines are not servers. */
  readonly changeImage?: (request: ClusterScope & MachineReference & ImageChange, signal: AbortSignal) => Promise<BootedImage | undefined>;
  /**
   * Restarts a machine unless it has booted after `since` (epoch milliseconds). Starts a stopped machine and ignores a deleted one. With
   * `keepsPower`, never power-cycles an unresponsive host.
   */
  restart(
    request: ClusterScope & MachineReference & { readonly since: number; readonly keepsPower?: true },
    signal: AbortSignal,
  ): Promise<void>;
  /**
   * Deletes a machine. With `madeAgain`, its port and address stay reserved for a replacement of the same name. With `isDiscarded` (a user
   * or a remediation chose this Machine), a host that a provisioner created for it is not reused. Returns `mayRun` if its host is silent and not
   * known to be off. With `needsProof`, such a host stays the Machine's. Returns `isOff` if it could not be cleaned, and is off or gone.
   */
  delete(
    request: ClusterScope & MachineReference & { readonly madeAgain?: true; readonly isDiscarded?: true; readonly needsProof?: true },
    signal: AbortSignal,
  ): Promise<'mayRun' | 'isOff' | void>;
  /** Undefined, like the next four, for providers that need no fencing. With `onlyPower`, takes the host for silent without asking it. */
  readonly lookAtHost?: (request: MachineTask & { readonly onlyPower?: true }, signal: AbortSignal) => Promise<HostSigns>;
  /** Cuts a host's power without a shutdown. Only `lookAtHost` proves the result. */
  readonly cutPower?: (request: MachineTask, signal: AbortSignal) => Promise<void>;
  /** Switches a host on if it is known to be off, and does not wait for it. */
  readonly restorePower?: (request: MachineTask, signal: AbortSignal) => Promise<void>;
  /** Makes a witness tell a silent Machine to stop its Pods. The order counts from the first call for this version of the Lease. */
  readonly giveOrder?: (
    request: MachineTask & { readonly witness: string; readonly lease: NodeLease },
    signal: AbortSignal,
  ) => Promise<WitnessAnswer>;
  /** Makes a host end its Pods before a shutdown and, with `witnesses`, fence itself and be a witness. */
  readonly guardHost?: (request: MachineTask & { readonly witnesses?: readonly Witness[] }, signal: AbortSignal) => Promise<void>;
  /**
   * Quarantines a Machine's host if it has a reinstall program. Returns the host's name if it is to be installed anew, also once the
   * Machine is deleted. Undefined for providers whose Machines are not servers.
   */
  readonly setHostAside?: (
    request: ClusterScope & MachineReference & { readonly hostFate: HostFate },
    signal: AbortSignal,
  ) => Promise<string | undefined>;
  list(cluster: ClusterIdentity, signal: AbortSignal): Promise<readonly ObservedMachine[]>;
  /** Yields a cluster each time one of its machines stops running. Undefined for providers that cannot report this. */
  readonly ends?: (signal: AbortSignal) => AsyncIterable<Pick<ClusterIdentity, 'name' | 'uid'>>;
}

/** `step` names the change on the host, and a higher `generation` runs it again after a failure. */
export type RuntimeSwitch = {
  readonly desired: DesiredCluster;
  readonly switched: Machine;
  readonly step: number;
  readonly generation: number;
  readonly onOutput: BootstrapOptions['onOutput'];
};
