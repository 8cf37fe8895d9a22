import type { LedgerEntry } from '../../domain/autoscaler/explain/ledger-entry.ts';
import type { GroupChange } from '../../domain/commands/autoscale.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import type { Notice } from '../../domain/state/notice.ts';
import type { AnsweredUpdate } from './messages.ts';
import { anyHost } from '../../domain/state/serving-host.ts';

/** Names of queues, workflow types and inputs that workflows and workers share. */

/**
 * Generation of the workflow code. It increases with every change after which Temporal could not replay older histories. Each generation
 * has its own task queues, so a worker never gets tasks of an older generation. Instead it continues that generation's
 * clusters from the store (docs/adr/0014-new-versions-restart-workflows.md).
 */
export const workflowGeneration = 34;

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
  /** Version of the cluster's record in the store. Undefined after an adoption or a recovery, whose state replaces any older record. */
  readonly stored?: number;
  /** Results of the newest Temporal updates before a continue-as-new, so that an update which is sent again is not executed twice. */
  readonly answered?: readonly AnsweredUpdate[];
  /** Only for tests: forces a continue-as-new after every pass of the main loop. */
  readonly continueAsNewEveryPass?: boolean;
};

export type ClusterWorkflowResult = { readonly outcome: 'deleted' | 'released' | 'undone' | 'refused' };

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

/** Names of the workflow types that workers start or look for. */
export const workflowTypes = {
  cluster: 'clusterWorkflow',
  fleet: 'fleetWorkflow',
  pool: 'poolWorkflow',
  backup: 'backupCluster',
  backupForRecovery: 'backupForRecovery',
  scheduledPatch: 'startScheduledPatch',
  recoverManaged: 'recoverManagedCluster',
  recoverLost: 'recoverLostCluster',
  recoverOnto: 'recoverOntoNew',
  autoscale: 'autoscaleCluster',
  fence: 'fenceMachine',
  acceptReaders: 'acceptReaders',
  answerReader: 'answerReader',
  runOnHost: 'runOnHost',
} as const;
