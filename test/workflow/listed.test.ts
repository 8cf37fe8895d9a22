import { expect, test } from 'vitest';
import { findViews } from '../../cli/get/find-views.ts';
import { findClusters, findOwnerCluster } from '../../client/temporal/clusters.ts';
import { summarizeCluster } from '../../domain/status/summarize-cluster.ts';
import { readClusterSummary } from '../../workflows/contracts/cluster-summary.ts';
import { clusterQuery, clusterWorkflowId } from '../../workflows/contracts/messages.ts';
import { desiredCluster, poolOf, withWorkers } from './cluster-fixture.ts';
import { createFakeWorld } from './fake-activities.ts';
import { sessionOf } from './temporal.ts';
import { useClusters } from './use-clusters.ts';
import { sendCommand } from '../../client/change/send-command.ts';
import { awaitEnd } from '../../client/follow/await-end.ts';

const { env, startWorld, apply, send, untilEnded, handleOf } = useClusters();

const written = async (name: string) => readClusterSummary((await handleOf(name).describe()).memo);

async function listed(name: string) {
  const summaries = [];
  const query = `WorkflowId='${clusterWorkflowId(name)}'`;
  for await (const { memo } of env().client.workflow.list({ query })) summaries.push(readClusterSummary(memo));
  return summaries[0];
}

/** Waits until the workflow has written its summary and Temporal's list has it. */
async function untilResting(name: string): Promise<void> {
  await untilEnded(name);
  await expect.poll(() => written(name)).toBeDefined();
  const summary = await written(name);
  await expect.poll(() => listed(name)).toEqual(summary);
}

test('an idle cluster is listed without a query to its workflow, and never with its state from before a command', async () => {
  await withWorkers(env(), createFakeWorld(), async () => {
    for (const name of ['quiet', 'other']) await apply(desiredCluster(name, 1, 1));
    for (const name of ['quiet', 'other']) await untilResting(name);
    expect(await listed('quiet')).toEqual(summarizeCluster(await handleOf('quiet').query(clusterQuery)));

    const owner = poolOf('quiet');
    for (const replicas of [2, 3, 1, 2]) {
      await sendCommand(sessionOf(env()), { cluster: 'quiet', command: 'scale', request: { owner, replicas, actor: 'tester' } });
      const found = await findViews(sessionOf(env()), { kind: 'cluster', names: [], cluster: undefined });
      expect(found).toMatchObject([{ name: 'other' }, { name: 'quiet', machineDeployments: [{ replicas }] }]);
    }
    await sendCommand(sessionOf(env()), { cluster: 'other', command: 'pause', request: { paused: true, actor: 'tester' } });
    expect(await findViews(sessionOf(env()), { kind: 'cluster', names: [], cluster: undefined })).toMatchObject([
      { name: 'other', paused: { actor: 'tester' } },
      { name: 'quiet' },
    ]);
    await untilResting('quiet');
    await untilResting('other');
  });
  // No Temporal worker runs now, so these look-ups succeed only if they do not query the clusters' workflows.
  expect((await findClusters(sessionOf(env()), () => true)).map(({ cluster }) => cluster.name)).toEqual(['other', 'quiet']);
  expect(await findViews(sessionOf(env()), { kind: 'machine', names: [], cluster: undefined })).toHaveLength(5);
  expect(await findOwnerCluster(sessionOf(env()), poolOf('quiet'), undefined)).toBe('quiet');
});

test("an operation updates the workflow's memo only four times, however many steps it has", async () => {
  await using _world = await startWorld();
  await apply(desiredCluster('counted', 1, 1));
  await untilResting('counted');
  await send('counted', 'scale', { owner: poolOf('counted'), replicas: 6 });
  await untilResting('counted');
  const { events } = await handleOf('counted').fetchHistory();
  expect(events?.filter(({ workflowPropertiesModifiedEventAttributes: modified }) => modified != null)).toHaveLength(7);
});

test('a client that awaits an end sees it in the memo', async () => {
  await using _world = await startWorld();
  await apply(desiredCluster('awaited', 1, 0));
  await untilResting('awaited');
  const signal = AbortSignal.timeout(30_000);
  await awaitEnd(sessionOf(env()), { cluster: 'awaited', operationId: 'awaited-create-1' }, { ms: 60_000, signal });
  expect(signal.aborted).toBe(false);
});
