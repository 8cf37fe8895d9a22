import type { DesiredCluster, ResourceSet } from '../../api/desired-cluster.ts';
import type { HeardAlert } from './alert.ts';
import type { BackupStale } from './backup-stale.ts';
import type { BreakfixTicket } from './breakfix.ts';
import type { ClusterAllocation } from '../network/cluster-network.ts';
import type { ControlPlaneHealth } from './control-plane-health.ts';
import type { ClusterIdentity } from './identity.ts';
import type { InstalledRelease } from './installed-release.ts';
import { joinedControlPlanes, type Machine } from './machine.ts';
import type { CloudProblem, ToldNotice } from './notice.ts';
import { isOpen, type Operation } from './operation.ts';
import type { Owner } from './owner.ts';
import type { Recovery } from './recovery.ts';
import type { Remediation } from './remediation.ts';
import type { Published } from './published-hashes.ts';
import type { RolloutControl } from './rollout-control.ts';
import type { SkippedPhase, Step } from './step.ts';
import type { Failure } from './failure.ts';
import type { CommandedSchedule, PatchSchedule } from './schedules.ts';
import type { DatedWait, WindowWait } from './wait.ts';
import { hasRank, hasStage } from './operation-kinds.ts';
import type { KeyState } from './key-rotation.ts';
import type { Fence, Unguarded } from './fence.ts';
import type { Outage } from './outage.ts';

/** Cluster API's Cluster phases. Failed: the creation of the cluster was given up. */
export type ClusterPhase = 'Pending' | 'Provisioning' | 'Provisioned' | 'Deleting' | 'Failed';

/**
 * Everything that the cluster workflow knows, as one plain JSON value. The workflow carries it over each
 * continue-as-new and returns it to queries. It holds no secrets.
 */
export type ClusterState = {
  readonly identity: ClusterIdentity;
  /** Provider host that the cluster runs on. */
  readonly host: string;
  /** When the cluster was created (epoch milliseconds, workflow time). */
  readonly createdAt: number;
  /**
   * Number of accepted changes of `desired`. A caller sends the revision that it saw, so that the workflow can refuse
   * an outdated request.
   */
  readonly revision: number;
  readonly desired: DesiredCluster;
  /** Fields of the specification that a command or the autoscaler has changed since the last `slipway apply`. */
  readonly overrides?: readonly FieldOverride[];
  /** When the last apply that changed `desired` or `overrides` was asked for (epoch milliseconds). A fleet may have sent it much later. */
  readonly appliedAt?: number;
  /** `desired` before the current operation changed it. An abort restores it. */
  readonly previous?: DesiredCluster;
  /** Overrides and backup schedule before the current operation changed them. An abort restores them. */
  readonly previousSettings?: Pick<ClusterState, 'overrides' | 'backupSchedule'>;
  /** Hashes of the configuration and add-ons that Slipway last wrote into the cluster. Undefined: unchanged since its creation. */
  readonly published?: Published;
  /** Undefined: no manifest has had `rotateKeys`. */
  readonly keys?: KeyState;
  /** Helm releases that Slipway has installed or begun to install, in that order. Undefined: none. */
  readonly helmReleases?: readonly InstalledRelease[];
  readonly recovery?: Recovery;
  /** True while admission webhooks may have the match condition of a recovery. */
  readonly webhooksAside?: true;
  /** Problems of the control plane as the health watch last reported them. Undefined: none. */
  readonly health?: ControlPlaneHealth;
  /** The newest outage. The journal has the earlier ones. */
  readonly outage?: Outage;
  /** When the last gap in watching the cluster ended (epoch milliseconds). Only set if the gap has postponed a remediation. */
  readonly watchedSince?: number;
  /** Size of etcd's largest database after the last defragmentation. */
  readonly defragmentedBytes?: number;
  /** Firing alerts about Machines, as received from Alertmanager. */
  readonly alerts?: readonly HeardAlert[];
  /** Remediations of unhealthy Machines, oldest first: all that are under way and the newest that have ended. */
  readonly remediations?: readonly Remediation[];
  /** Pools that recently had too many unhealthy Machines at once, and when that ended (epoch milliseconds). */
  readonly storms?: readonly { readonly owner: Owner; readonly endedAt: number }[];
  /** Silent Machines whose Pods wait for proof that their hosts have stopped them. */
  readonly fences?: readonly Fence[];
  readonly unguarded?: Unguarded;
  /** Machines that were set aside as they were, for a person to examine (breakfix). `machines` does not contain them. */
  readonly breakfix?: readonly BreakfixTicket[];
  /** Set if the newest good backup was too old when the last scheduled backup ended. */
  readonly backupStale?: BackupStale;
  /** What the cluster's pools have last reported. */
  readonly cloudProblems?: readonly CloudProblem[];
  readonly backupSchedule?: CommandedSchedule;
  readonly patchSchedule?: PatchSchedule;
  /**
   * True after a failed attempt to reserve SSH ports or hosts for new Machines. Some may be reserved anyway, so the next attempt releases
   * those that no Machine uses.
   */
  readonly claimsUnsure?: true;
  /** Paused rollouts of single owners, and approvals of rollout gates. */
  readonly rollouts?: RolloutControl;
  /** Control planes and MachineDeployments whose next change has to wait, with the reasons. */
  readonly holdUps?: readonly DatedWait[];
  /**
   * What the MaintenanceSchedule forbade to begin when the planner last ran, and when such a wait last ended (epoch milliseconds). The
   * planner's waits go into `holdUps` as usual.
   */
  readonly windows?: { readonly waits: readonly WindowWait[]; readonly waitEndedAt?: number };
  /** Milliseconds that the newest steps have taken, by a key such as "machinedeployment/demo-md-0 JoinWorker". */
  readonly durations?: Readonly<Record<string, readonly number[]>>;
  /** Current notices to people, such as a lost etcd quorum, each with the state of its delivery. */
  readonly notices?: readonly ToldNotice[];
  /** Background tasks of the cluster workflow that have failed and are being retried. */
  readonly failures?: readonly Failure[];
  /**
   * Set while a person has paused the cluster. Slipway then starts nothing new, except for deletes and for recoveries
   * requested after the pause.
   */
  readonly paused?: {
    readonly actor: string;
    /** When the cluster was paused (epoch milliseconds, workflow time). */ readonly at: number;
    readonly reason?: string;
  };
  /**
   * Set if this state is an older copy, and the cluster has changed since. Slipway then changes nothing in the cluster until a person
   * adopts it as it is (ADR 52). `since` is epoch milliseconds.
   */
  readonly movedOn?: { readonly reasons: readonly string[]; readonly since: number };
  /** Phases of steps that a person chose to skip in the current operation. */
  readonly skipped?: readonly SkippedPhase[];
  readonly phase: ClusterPhase;
  readonly allocation?: ClusterAllocation;
  /** True once the network, the load balancer and the secrets exist. */
  readonly infrastructureReady: boolean;
  /** True once the network add-on was applied. */
  readonly addonsReady: boolean;
  /** The ClusterResourceSets of each earlier specification whose objects may still be in the cluster. Empty once the add-ons are applied. */
  readonly earlierSets?: readonly (readonly ResourceSet[])[];
  /** True if ClusterResourceSets have delivered workloads that no step has waited for yet. */
  readonly awaitsSets?: true;
  readonly machines: readonly Machine[];
  /** The cluster's operations, oldest first: all unfinished ones and the newest finished ones. */
  readonly operations: readonly Operation[];
  readonly operationCount: number;
  /** Running steps, the steps of the newest operation, and ended steps that are not in the journal yet. */
  readonly steps: readonly Step[];
  /** The cluster workflow's inbox increases it with every change, so that a record saved late never overwrites a newer one. */
  readonly version: number;
};

/** Returns the operation with this ID. Without an ID, returns the newest open operation, else the newest of all. */
export function currentOperation({ operations }: Pick<ClusterState, 'operations'>, named?: string): Operation | undefined {
  if (named !== undefined) return operations.find(({ id }) => id === named);
  return operations.findLast(isOpen) ?? operations.at(-1);
}

/** True once a control-plane Machine has joined. The first one joins by creating the cluster with kubeadm init. */
export function isInitialized(state: ClusterState): boolean {
  return joinedControlPlanes(state.machines).length > 0;
}

/**
 * A field that a command or the autoscaler set after the last `apply`. `storedName` defines the names of fields.
 */
export type FieldOverride = {
  /** Name of the field, for example "MachineDeployment/demo-md-0.spec.replicas". */
  readonly field: string;
  readonly actor: string;
  /** ID of the operation that set the field, for example "demo-scale-2". */
  readonly operation: string;
  /** When the field was set (epoch milliseconds, workflow time). */
  readonly at: number;
  /**
   * The replica count that a user had set before the autoscaler changed it. Applying a manifest with this same count keeps the autoscaler's
   * value.
   */
  readonly instead?: number;
};

/** Returns how the cluster has left Slipway's care. Undefined: it is still managed. */
export function endOf(state: Pick<ClusterState, 'operations'>): 'deleted' | 'released' | 'undone' | undefined {
  const operation = currentOperation(state);
  if (operation?.phase === 'Undone') return 'undone';
  if (!hasRank(operation, 'deletion') || operation?.phase !== 'Succeeded') return undefined;
  return hasStage(operation, 'release') ? 'released' : 'deleted';
}
