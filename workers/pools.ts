import { setTimeout as delay } from 'node:timers/promises';
import type { WorkflowClient } from '@temporalio/client';
import type { Pools } from '../activities/hosts/pools.ts';
import { cancelCallsOn } from '../activities/temporal/cancel-calls.ts';
import { controlTaskQueue, workflowTypes } from '../workflows/contracts/contracts.ts';

/** Starts the workflow of a pool that has a provisioner, unless it runs. */
export async function startPool(client: WorkflowClient, pool: string): Promise<void> {
  await client.start(workflowTypes.pool, {
    workflowId: `pool/${pool}`,
    taskQueue: controlTaskQueue,
    args: [{ pool }],
    workflowIdConflictPolicy: 'USE_EXISTING',
    staticSummary: `${pool}: makes and removes machines`,
  });
}

type Deps = {
  readonly client: WorkflowClient;
  readonly pools: Pools;
  readonly signal: AbortSignal;
  readonly failed: (error: unknown) => void;
};

/** Starts the workflows of all pools now and once a minute, because a person may end one, and Temporal may lose its database. */
export async function keepPoolsStarted({ client, pools, signal, failed }: Deps): Promise<void> {
  while (!signal.aborted) {
    await pools
      .list()
      .then((all) => cancelCallsOn(client, signal, () => Promise.all(all.map(({ name }) => startPool(client, name)))))
      .catch((error: unknown) => signal.aborted || failed(error));
    await delay(60_000, undefined, { signal }).catch(() => undefined);
  }
}
