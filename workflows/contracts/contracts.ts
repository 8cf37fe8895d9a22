import type { DeletionPolicy, DesiredCluster } from '../../api/desired-cluster.ts';
import type { DrainRule } from '../../api/drain-rule.ts';
import type { ClusterAllocation } from '../../domain/network/cluster-network.ts';
import type { LedgerEntry } from '../../domain/autoscaler/explain/ledger-entry.ts';
import type { GroupChange } from '../../domain/commands/autoscale.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import type { InstalledRelease } from '../../domain/state/installed-release.ts';
import type { Notice } from '../../domain/state/notice.ts';
import type { Recovery } from '../../domain/state/recovery.ts';
import type { StepKind, RemovalData } from '../../domain/state/step.ts';
import type { AnsweredUpdate } from './messages.ts';
import { anyHost } from '../../domain/state/serving-host.ts';
import type { HostFate } from '../../domain/remediation/host-fate.ts';

/** Names of queues, workflow types and inputs that workflows and workers share. */

/**
 * Generation of the workflow code. It increases with every change after which Temporal could not replay older histories. Each generation
 * has its own task queues, so a worker never gets tasks of an older generation. Instead it restarts the workflows of that generation's
 * clusters from their recorded state (docs/adr/0014-new-versions-restart-workflows.md).
 */
export const workflowGeneration = 21;

export const controlTaskQueue = `slipway-${workflowGeneration}`;

/**
 * Returns the task queue for work that needs a provider host's Docker engine or networks. If any host will do, returns the shared queue.
 */
export function hostTaskQueue(host: string): string {
  return host === anyHost ? controlTaskQueue : `${controlTaskQueue}-host-${host}`;
}

/** Returns the queue for activities that create Machines and wait until these answer. */
export function makingTaskQueue(host: string): string {
  return host === anyHost ? controlTaskQueue : `${waitingTaskQueue(host)}-machines`;
}

/**
 * Returns the task queue for activities that only wait, so that they take no slots from activities that do work. Its name must not change,
 * because the monitoring of workers refers to it.
 */
export function waitingTaskQueue(host: string): string {
  return host === anyHost ? controlTaskQueue : `slipway-host-${host}`;
}

/**
 * Returns the workflow generation that a task queue belongs to. Undefined: it is not a queue of Slipway. The first
 * generation had no number in its name.
 */
export function generationOf(taskQueue: string): number | undefined {
  const match = /^slipway(?:-(\d+))?(?:-host-.+)?$/.exec(taskQueue);
  return match === null ? undefined : Number(match[1] ?? 1);
}

export type ClusterWorkflowInput = {
  readonly name: string;
  /** State of the cluster. Set after a continue-as-new or an adoption; otherwise the first command creates it. */
  readonly state?: ClusterState;
  /** Results of the newest Temporal updates before a continue-as-new, so that an update which is sent again is not executed twice. */
  readonly answered?: readonly AnsweredUpdate[];
  /** Only for tests: forces a continue-as-new after every pass of the main loop. */
  readonly continueAsNewEveryPass?: boolean;
};

export type ClusterWorkflowResult = { readonly outcome: 'deleted' | 'undone' | 'refused' };

export type StepInput = {
  readonly stepId: string;
  readonly generation: number;
  readonly identity: ClusterIdentity;
  /** Provider host. Its name determines the task queue for activities on Machines. */
  readonly host: string;
  readonly desired: DesiredCluster;
  /** Addresses and ports of the cluster. Undefined only if it is deleted before it got any. */
  readonly allocation?: ClusterAllocation;
  /** Name of the Machine that the step works on. */
  readonly machine?: string;
  /** ID of the etcd member that the step removes, if the step has no Machine. */
  readonly member?: string;
  /** The Helm release that the step installs or uninstalls, as "namespace/name". */
  readonly release?: string;
  /** What Slipway has recorded about the release that an UninstallRelease step removes. */
  readonly installed?: InstalledRelease;
  /** True if an InstallAddons step leaves out the ClusterResourceSets that follow the Helm releases. */
  readonly beforeCharts?: true;
  /** Time limits for Pods, volumes and the Node's deletion during a removal, from the settings of the Machine's owner. */
  readonly limits?: DeletionPolicy;
  /** The MachineDrainRules that select the Machine. Undefined: none. */
  readonly drainRules?: readonly DrainRule[];
  /** True if the Machine is removed only because its Node is not Ready. */
  readonly staysIfReady?: boolean;
  /** Names of the failed liveness probes that a RestartMachine step has to cure. Undefined: none. */
  readonly probes?: readonly string[];
  /** Data on the Machine that a RemoveMachine step removes. Undefined: none. */
  readonly data?: RemovalData;
  /** True if a RemoveMachine step ends after the drain, because a pre-terminate hook holds the rest. */
  readonly endsAfterDrain?: true;
  /** What a RemoveMachine step does with a host that has a reinstall program. Undefined: it only cleans it. */
  readonly hostFate?: HostFate;
  /** IDs of the etcd members when a removal was planned. If the list has changed since, the removal is refused. */
  readonly expectedMembers?: readonly string[];
  /**
   * Set for the step JoinControlPlane if the step PrepareControlPlane has already run the join phases that do not change etcd's members.
   */
  readonly prepared?: true;
  /** Names of the Machines from which the step's new Machine copies the container images of the add-ons. */
  readonly imagesFrom?: readonly string[];
  /** Set while a control plane is being restored from a backup. */
  readonly recovery?: Recovery;
  /** True if an earlier run of the step was blocked or cancelled. */
  readonly again?: true;
  /** Names of phases that a person chose to skip. */
  readonly skipped?: readonly string[];
  /** The Machines as of the step's start: its own Machine and the control planes, or all Machines if the step needs them. */
  readonly machines: ClusterState['machines'];
};

/** Input of `tellPeople`, which the cluster workflow starts for each notice. */
export type NoticeInput = { readonly cluster: ClusterIdentity; readonly notice: Notice };

/** Input of the workflow that executes one recorded autoscaler decision. */
export type AutoscaleInput = {
  readonly cluster: ClusterIdentity;
  readonly host: string;
  readonly decision: string;
  /** The autoscaler's decision. Undefined: the workflow computes it again from the inputs in the autoscaler's ledger. */
  readonly decided?: LedgerEntry;
};
export type AutoscaleResult = { /** Changes that were requested from the cluster workflow. */ readonly changes: readonly GroupChange[] };

/**
 * Workflow ID of `takeOverClusters`. Every worker starts it before it accepts tasks. Because they all use this ID, only
 * one runs at a time.
 */
export const takeOverWorkflowId = 'installation/take-over';

/** Name of the workflow type that runs each kind of step. */
export const stepWorkflowTypes = {
  EnsureInfrastructure: 'ensureInfrastructure',
  ProvisionMachine: 'provisionMachine',
  InitControlPlane: 'initControlPlane',
  PrepareControlPlane: 'prepareControlPlane',
  JoinControlPlane: 'joinMachine',
  JoinWorker: 'joinMachine',
  InstallAddons: 'installAddons',
  AwaitResourceSets: 'awaitResourceSets',
  InstallRelease: 'installRelease',
  UninstallRelease: 'uninstallRelease',
  TakeBackup: 'takeBackup',
  UploadConfig: 'uploadConfig',
  UpgradeMachine: 'upgradeMachine',
  UpgradeAddons: 'upgradeAddons',
  UpdateNodes: 'updateNodes',
  ConfigureDetector: 'configureDetector',
  ConfigureEgress: 'configureEgress',
  ConfigureLogin: 'configureLogin',
  RotateSecretsKey: 'rotateSecretsKey',
  RemoveMachine: 'removeMachine',
  UncordonNode: 'uncordonNode',
  RestartMachine: 'restartMachine',
  PatchMachine: 'patchMachine',
  UpdateImage: 'updateImage',
  RenewCertificates: 'renewCertificates',
  DefragmentEtcd: 'defragmentEtcd',
  RemoveEtcdMember: 'removeEtcdMember',
  StopControlPlane: 'stopControlPlane',
  RestoreControlPlane: 'restoreControlPlane',
  DeleteCluster: 'deleteCluster',
} as const satisfies Record<StepKind, string>;

/** Names of the workflow types that workers start or look for. */
export const workflowTypes = {
  cluster: 'clusterWorkflow',
  fleet: 'fleetWorkflow',
  pool: 'poolWorkflow',
  takeOver: 'takeOverClusters',
  backup: 'backupCluster',
  scheduledPatch: 'startScheduledPatch',
  recoverLost: 'recoverLostCluster',
  recoverOnto: 'recoverOntoNew',
  autoscale: 'autoscaleCluster',
  acceptReaders: 'acceptReaders',
  answerReader: 'answerReader',
  runOnHost: 'runOnHost',
} as const;
