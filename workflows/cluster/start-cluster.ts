import { WorkflowExecutionAlreadyStartedError } from '@temporalio/common';
import { ParentClosePolicy, startChild } from '@temporalio/workflow';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { clusterWorkflow } from './cluster.ts';
import { refusal } from '../contracts/refusal.ts';
import { plain } from '../details/markdown.ts';
import { clusterWorkflowId } from '../contracts/messages.ts';
import { clusterNameKey } from '../contracts/search-attributes.ts';

/**
 * Starts the cluster workflow with a given state. `how` and `from` are text for people, for example "adopted" and "the
 * store".
 * @throws Conflict if a cluster workflow of this name exists; it stays unchanged
 */
export async function startCluster(start: {
  readonly state: ClusterState;
  readonly how: string;
  readonly from: string;
  readonly actor: string;
}): Promise<void> {
  const { state, how, from, actor } = start;
  const { name } = state.identity;
  try {
    await startChild(clusterWorkflow, {
      workflowId: clusterWorkflowId(name),
      args: [{ name, state }],
      parentClosePolicy: ParentClosePolicy.ABANDON,
      typedSearchAttributes: [{ key: clusterNameKey, value: name }],
      staticSummary: `Kubernetes cluster ${name}, ${how}`,
      staticDetails: `From ${from}; asked for by ${plain(actor)}`,
    });
  } catch (error) {
    if (!(error instanceof WorkflowExecutionAlreadyStartedError)) throw error;
    throw refusal('Conflict', [`Slipway already manages cluster ${name}; nothing was changed`]);
  }
}
