import { expect, test } from 'vitest';
import { workersAtOnce } from '../../../domain/plan/begin-at-once.ts';
import { countCalls, desiredCluster } from '../cluster-fixture.ts';
import { useClusters } from '../use-clusters.ts';

const { startWorld, apply, send, handleOf } = useClusters();

/**
 * Regression: in two hundred simultaneous creates, Nodes that waited for their network add-on blocked the steps that
 * install it.
 */
test('any number of activities that wait for Nodes leaves worker slots free for other activities', async () => {
  await using world = await startWorld();
  world.hanging.add('waitForNode');
  await apply(desiredCluster('crowded', 1, 50));
  await expect.poll(() => countCalls(world, 'waitForNode')).toBe(1 + workersAtOnce);
  await apply(desiredCluster('late', 1, 0));
  await expect.poll(() => countCalls(world, 'installNetworkAddon')).toBe(2);
  for (const name of ['crowded', 'late']) {
    await send(name, 'delete', {});
  }
  for (const name of ['crowded', 'late']) await handleOf(name).result();
});
