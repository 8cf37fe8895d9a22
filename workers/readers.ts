import type { WorkflowClient } from '@temporalio/client';
import type { InjectedSinks } from '@temporalio/worker';
import { controlTaskQueue, workflowTypes } from '../workflows/contracts/contracts.ts';
import { readersWorkflowId, readWorkflowId, type ReaderSinks } from '../workflows/contracts/reads.ts';
import { startUnlisted } from '../workflows/contracts/search-attributes.ts';

/** Starts the workflow that receives the queries of read-only users, unless it is already running (ADR 30). */
export async function acceptReaders(client: WorkflowClient): Promise<void> {
  await startUnlisted((typedSearchAttributes) =>
    client.start(workflowTypes.acceptReaders, {
      workflowId: readersWorkflowId,
      taskQueue: controlTaskQueue,
      workflowIdConflictPolicy: 'USE_EXISTING',
      typedSearchAttributes,
      staticSummary: 'accepts the requests of read-only users',
    }),
  );
}

/** Returns the sink that starts a workflow for each query of a read-only user. The worker answers the query after the sink has returned. */
export function readerSinks(client: WorkflowClient): InjectedSinks<ReaderSinks> {
  return {
    readers: {
      start: {
        // Runs the sink during replay too, because Temporal's SDK may treat a query as a replay. Queries are not in the history, so the
        // sink never runs twice for one.
        callDuringReplay: true,
        async fn(_workflow, read) {
          await startUnlisted((typedSearchAttributes) =>
            client.start(workflowTypes.answerReader, {
              workflowId: readWorkflowId(read),
              taskQueue: controlTaskQueue,
              workflowIdConflictPolicy: 'USE_EXISTING',
              args: [read],
              workflowExecutionTimeout: '2 minutes',
              typedSearchAttributes,
              memo: { actor: read.actor },
            }),
          );
        },
      },
    },
  };
}
