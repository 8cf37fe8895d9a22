import { defineQuery } from '@temporalio/workflow';
import { workflowGeneration } from './contracts.ts';
import { requestKinds, type RequestType } from './request-kinds.ts';

/** Messages with which a user who has only Temporal's read role, and so cannot start workflows, sends requests to a worker (ADR 30). */

type ReadType = { [Type in RequestType]: (typeof requestKinds)[Type] extends 'read' ? Type : never }[RequestType];

export function isRead(type: string): type is ReadType {
  return Object.entries(requestKinds).some(([name, kind]) => name === type && kind === 'read');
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
