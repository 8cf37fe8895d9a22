import { describe, expect, test } from 'vitest';
import { countCalls, desiredCluster, operationOf, refusedAs } from './cluster-fixture.ts';
import { useClusters } from './use-clusters.ts';

const { startWorld, apply, send, untilEnded } = useClusters();
const cancel = (name: string, operationId: string) => send(name, 'cancel', { operationId });

describe.each([false, true])('cancelling a create (continue-as-new after every reconciliation: %s)', (continueAsNewEveryPass) => {
  const suffix = continueAsNewEveryPass ? '-can' : '';

  test('cancelling a create leaves the existing resources, and another apply continues from there', async () => {
    await using world = await startWorld();
    world.hanging.add('waitForSsh');
    const name = `stopped${suffix}`;
    const { operationId } = await apply(desiredCluster(name, 1, 1), { continueAsNewEveryPass });
    await expect.poll(() => countCalls(world, 'waitForSsh')).toBe(2);
    await cancel(name, operationId);
    const state = await untilEnded(name);
    expect(operationOf(state).phase).toBe('Cancelled');
    expect(countCalls(world, 'deleteInfrastructure')).toBe(0);
    world.hanging.clear();
    await apply(desiredCluster(name, 1, 1), { continueAsNewEveryPass });
    expect(operationOf(await untilEnded(name)).phase).toBe('Succeeded');
  });

  test('cancelling a create with on-failure undo keeps what the create has made', async () => {
    await using world = await startWorld();
    world.hanging.add('waitForSsh');
    const name = `taken-back${suffix}`;
    const { operationId } = await apply(desiredCluster(name, 1, 0), { onFailure: 'undo', continueAsNewEveryPass });
    await expect.poll(() => countCalls(world, 'waitForSsh')).toBe(1);
    await cancel(name, operationId);
    expect(operationOf(await untilEnded(name, operationId)).phase).toBe('Cancelled');
    expect(countCalls(world, 'deleteInfrastructure')).toBe(0);
  });
});

describe('cancel is refused', () => {
  test('cancel is refused for an unknown operation, an ended one and a delete', async () => {
    await using world = await startWorld();
    const { operationId } = await apply(desiredCluster('sure', 1, 0));
    await expect(cancel('sure', 'sure-create-9')).rejects.toMatchObject(refusedAs('NotFound', 'sure-create-9'));
    await untilEnded('sure');
    await expect(cancel('sure', operationId)).rejects.toMatchObject(refusedAs('Conflict', 'Succeeded'));
    world.hanging.add('deleteInfrastructure');
    const removal = await send('sure', 'delete', { prepared: [] });
    await expect(cancel('sure', removal.operationId)).rejects.toMatchObject(refusedAs('Conflict', 'deleting the cluster'));
  });
});
