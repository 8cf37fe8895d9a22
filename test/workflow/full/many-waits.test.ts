import { expect, test } from 'vitest';
import { workersAtOnce } from '../../../domain/plan/begin-at-once.ts';
import { countCalls, desiredCluster } from '../cluster-fixture.ts';
import { useClusters } from '../use-clusters.ts';

const { startWorld, apply, send, handleOf, until } = useClusters();

/**
 * Regression test: with 200 simultaneous creates, activities that waited for Nodes took all worker slots, so the network add-on that those
 * Nodes needed could not be installed.
 */
test('activities that wait for Nodes never take all slots of the Temporal worker, so other clusters still make progress', async () => {
  await using world = await startWorld();
  world.hanging.add('waitForNode');
  // More workers would start in batches, and then the order of their steps would decide how many wait at once.
  await apply(desiredCluster('crowded', 1, workersAtOnce));
  await expect.poll(() => countCalls(world, 'waitForNode')).toBe(1 + workersAtOnce);
  await apply(desiredCluster('late', 1, 0));
  await expect.poll(() => countCalls(world, 'installNetworkAddon')).toBe(2);
  for (const name of ['crowded', 'late']) {
    await send(name, 'delete', { prepared: [] });
  }
  for (const name of ['crowded', 'late']) await handleOf(name).result();
});

test('a worker whose Node is late counts as joined, so that it is switched on again if it has lost power', async () => {
  await using world = await startWorld();
  world.hanging.add('waitForNode');
  await apply(desiredCluster('dark', 1, 1));
  const state = await until('dark', ({ machines }) => machines.some(({ role, phase }) => role === 'worker' && phase === 'Joined'));
  expect(state.steps.find(({ kind }) => kind === 'JoinWorker')?.state).toBe('Running');
  await send('dark', 'delete', { prepared: [] });
  await handleOf('dark').result();
});
