import { WithStartWorkflowOperation, WorkflowUpdateFailedError, type WorkflowClient } from '@temporalio/client';
import { ApplicationFailure, type SearchAttributePair } from '@temporalio/common';
import { isLostUpdate } from '../../api/lost-update.ts';
import type { CommandAccepted } from '../../domain/commands/command.ts';
import type { CommandName, Requests } from '../../domain/commands/commands.ts';

export type SentCommand<Name extends CommandName = CommandName> = {
  readonly cluster: string;
  readonly command: Name;
  readonly request: Requests[Name];
};

/** How a cluster workflow is started. The worker passes it in, because activities must not import workflows. */
export type ClusterStart = {
  readonly workflowType: string;
  readonly taskQueue: string;
  readonly workflowId: (cluster: string) => string;
  readonly searchAttributes: (cluster: string) => SearchAttributePair[];
};

/**
 * Sends a command to a cluster's workflow, which an apply starts if there is none. The workflow carries out each `updateId` only once.
 * @throws ApplicationFailure, not retryable and with the refusal's type, if the cluster refuses the command
 */
export async function sendCommand(
  { client, start }: { readonly client: WorkflowClient; readonly start: ClusterStart },
  { cluster, command, request, updateId }: SentCommand & { readonly updateId: string },
): Promise<CommandAccepted> {
  const workflowId = start.workflowId(cluster);
  try {
    if (command !== 'apply') {
      return await client.getHandle(workflowId).executeUpdate<CommandAccepted, [unknown]>(command, { args: [request], updateId });
    }
    const startWorkflowOperation = new WithStartWorkflowOperation(start.workflowType, {
      workflowId,
      taskQueue: start.taskQueue,
      args: [{ name: cluster }],
      workflowIdConflictPolicy: 'USE_EXISTING',
      typedSearchAttributes: start.searchAttributes(cluster),
      staticSummary: `${cluster}: Kubernetes cluster, asked for by ${request.actor}`,
    });
    return await client.executeUpdateWithStart(command, { args: [request], updateId, startWorkflowOperation });
  } catch (error) {
    const cause = error instanceof WorkflowUpdateFailedError ? error.cause : undefined;
    // A retry of the activity sends a lost update again.
    if (!(cause instanceof ApplicationFailure) || isLostUpdate(cause)) throw error;
    throw ApplicationFailure.nonRetryable(cause.message, cause.type);
  }
}
