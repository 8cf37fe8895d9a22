import { WorkflowClient, WorkflowUpdateFailedError } from '@temporalio/client';
import { ApplicationFailure } from '@temporalio/common';
import { expect, test } from 'vitest';
import { sendCommand } from '../../../activities/temporal/send-command.ts';

test("a cluster's refusal keeps its type and words, and is not retried", async () => {
  const refusal = new WorkflowUpdateFailedError('failed', ApplicationFailure.nonRetryable('it has ended', 'Conflict'));
  const client = new WorkflowClient({ interceptors: [{ startUpdate: () => Promise.reject(refusal) }] });
  const start = { workflowType: '', taskQueue: '', workflowId: String, searchAttributes: () => [] };
  const sent = { cluster: 'demo', command: 'cancel', request: { operationId: 'demo-apply-2', actor: 'me' }, updateId: '1' } as const;
  await expect(sendCommand({ client, start }, sent)).rejects.toMatchObject({
    type: 'Conflict',
    message: 'it has ended',
    nonRetryable: true,
  });
});
