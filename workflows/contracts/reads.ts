import { defineQuery } from '@temporalio/workflow';
import { workflowGeneration } from './contracts.ts';

/** Messages with which a user who has only Temporal's read role, and so cannot start workflows, sends requests to a worker (ADR 30). */

/** Workflow types that a read-only user may request, because they change nothing and return no credential. */
const reads = [
  'collectSupport',
  'describeBackup',
  'describeInstallation',
  'listBackupKeys',
  'listBackups',
  'listHosts',
  'listUnmanaged',
  'listKubeconfigs',
  'listPools',
  'observeBackups',
  'observeCluster',
  'planClusterRelease',
  'readAutoscalerLedger',
  'readFleet',
  'readHistory',
  'readMachineLogs',
  'readRevisions',
  'readSoftware',
  'renderOidcKubeconfig',
  'showBackupSchedule',
  'showPatchSchedule',
  'simulateAutoscaling',
] as const;

export function isRead(type: string): type is (typeof reads)[number] {
  return reads.some((read) => read === type);
}

export type Read = {
  /** Random text that gives each request of a read-only user a unique workflow ID. */
  readonly nonce: string;
  /** Workflow type that the read-only user requests, for example "describeBackup". */
  readonly type: string;
  readonly input: unknown;
  readonly actor: string;
};

export type ReaderSinks = { readonly readers: { readonly start: (read: Read) => void } };

/** Workflow ID of `acceptReaders`, which receives `readQuery`. */
export const readersWorkflowId = `installation/readers-${workflowGeneration}`;

/**
 * Query by which a read-only user asks the Temporal worker to start a workflow. It returns once that workflow has started. The answer is
 * the result of that workflow, whose ID is `readWorkflowId`.
 */
export const readQuery = defineQuery<void, [Read]>('read');

/** Returns the ID of the workflow that answers a read request. The prefix keeps a reader from taking the ID of any other workflow. */
export function readWorkflowId({ nonce }: Pick<Read, 'nonce'>): string {
  return `read/${nonce}`;
}
