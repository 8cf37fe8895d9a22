import { expect, test } from 'vitest';
import { refuseNext } from '../../workers/refuse-older-commands.ts';
import { controlTaskQueue, workflowTypes } from '../../workflows/contracts/contracts.ts';
import { clusterQuery } from '../../workflows/contracts/messages.ts';
import { useClusters } from './use-clusters.ts';

const { env, handleOf, startWithCluster } = useClusters();
const { signal } = new AbortController();

const startOlder = (type: string, taskQueue: string) =>
  env().client.workflow.start(type, { workflowId: type, taskQueue, workflowExecutionTimeout: '1 minute' });

test("an older command's request fails with the reason if no worker of its generation is left", async () => {
  const request = await startOlder('planCluster', 'slipway-20');
  expect(await refuseNext(env().client, 'slipway-20', signal)).toBe('refused');
  await expect(request.result()).rejects.toMatchObject({
    cause: { type: 'ChangeNotSupported', message: expect.stringContaining("older than the installation's worker") },
  });
});

test('an older recovery is left to the take-over, and a queue with a worker to that worker', async () => {
  const recovery = await startOlder(workflowTypes.recoverLost, 'slipway-15');
  expect(await refuseNext(env().client, 'slipway-15', signal)).toBe('none');
  expect((await recovery.describe()).status.name).toBe('RUNNING');
  await recovery.terminate();
  await using _world = await startWithCluster('served', 1, 0);
  // Temporal knows a worker only from its first poll.
  await handleOf('served').query(clusterQuery);
  expect(await refuseNext(env().client, controlTaskQueue, signal)).toBe('served');
});
