import type { WorkflowClient } from '@temporalio/client';
import type { InjectedSinks } from '@temporalio/worker';
import packageJson from '../package.json' with { type: 'json' };
import { controlTaskQueue, workflowTypes } from '../workflows/contracts/contracts.ts';
import { readersWorkflowId, readWorkflowId, type ReaderSinks } from '../workflows/contracts/reads.ts';
import { startUnlisted } from '../workflows/contracts/search-attributes.ts';

/**
 * Starts the workflow that receives the queries of read-only users, unless it is already running (ADR 30).
 * Commands read the installation's version from it.
 */
export async function acceptReaders(client: WorkflowClient): Promise<void> {
  await startUnlisted((typedSearchAttributes) =>
    client.start(workflowTypes.acceptReaders, {
      workflowId: readersWorkflowId,
      taskQueue: controlTaskQueue,
      workflowIdConflictPolicy: 'USE_EXISTING',
      typedSearchAttributes,
      memo: { version: packageJson.version },
      staticSummary: 'accepts the requests of read-only users',
    }),
  );
}

/** Returns the sink that starts a workflow for each query of a read-only user. The worker answers the query after the sink has returned. */
export function readerSinks(client: WorkflowClient): InjectedSinks<ReaderSinks> {
  return {
    readers: {
      start: {
        // Enabled during replay, because Temporal's SDK may treat a query as a replay. This causes no duplicate calls, because queries are
        // not recorded in the history.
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
