import type { WorkflowClient } from '@temporalio/client';
import type { InjectedSinks } from '@temporalio/worker';
import { controlTaskQueue, workflowTypes } from '../workflows/contracts/contracts.ts';
import { readersWorkflowId, readWorkflowId, type ReaderSinks } from '../workflows/contracts/reads.ts';
import { startUnlisted } from '../workflows/contracts/search-attributes.ts';

/** Starts the workflow that receives the queries of read-only users, unless it runs (ADR 30). */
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
        // The sink must also run during replay, because Temporal's SDK may count a query as one. Queries are not in the history, so none
        // runs twice.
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
