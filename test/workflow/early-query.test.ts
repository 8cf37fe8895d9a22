import { setTimeout as delay } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { backupStaleSignal, clusterQuery, retriedSignal } from '../../workflows/contracts/messages.ts';
import { fetchHistories, replay } from './replay-histories.ts';
import { useClusters } from './use-clusters.ts';

const { env, handleOf, send, startWithCluster, startWorld } = useClusters();

/** Starts a cluster, and stops its worker when nothing is pending. The last workflow task has no commands. */
async function startWithoutWorker(name: string) {
  const handle = handleOf(name);
  const isIdle = async (): Promise<boolean> => {
    const { pendingWorkflowTask, pendingActivities } = (await handle.describe()).raw;
    return !pendingWorkflowTask && pendingActivities?.length === 0;
  };
  await using _world = await startWithCluster(name, 1, 1);
  await expect.poll(isIdle).toBe(true);
  await handle.signal(retriedSignal, { attempt: 2 });
  await expect.poll(isIdle).toBe(true);
  const { workflowService, options } = env().client;
  await workflowService.resetStickyTaskQueue({ namespace: options.namespace, execution: { workflowId: handle.workflowId } });
  return handle;
}

test('a history still replays if a query, a signal and a command have waited for a new worker', async () => {
  const handle = await startWithoutWorker('busy');
  const state = handle.query(clusterQuery);
  // Temporal does not show that a query or an update has arrived.
  await delay(300);
  await handle.signal(backupStaleSignal, { since: 1, reasons: ['no backup'] });
  const paused = send('busy', 'pause', { paused: true });
  await delay(300);

  await using _world = await startWorld();
  await paused;
  expect(await state).toHaveProperty('identity.name', 'busy');
  expect(await replay(await fetchHistories(env(), (id) => id === handle.workflowId))).toEqual([]);
});

test('a new worker answers the queries of an idle workflow', async () => {
  const handle = await startWithoutWorker('idle');
  await using _world = await startWorld();
  expect(await handle.query(clusterQuery)).toHaveProperty('identity.name', 'idle');
});
