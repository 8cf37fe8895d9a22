import { ApplicationFailure } from '@temporalio/common';
import { expect, test } from 'vitest';
import { currentOperation } from '../../domain/state/cluster-state.ts';
import { controlTaskQueue } from '../../workflows/contracts/contracts.ts';
import { countCalls, desiredCluster, isBlocked } from './cluster-fixture.ts';
import { useClusters } from './use-clusters.ts';

/** Tests the effects of actions in Temporal's Web UI, and of lost or duplicate workflows. */

const { env, startWorld, startWithCluster, apply, send, until, untilEnded, handleOf } = useClusters();

test("terminating a step's workflow in Temporal's Web UI blocks its operation even with on-failure undo, and the cluster can still be deleted", async () => {
  await using world = await startWorld();
  world.hanging.add('runKubeadm init');
  await apply(desiredCluster('cut', 1, 0), { onFailure: 'undo' });
  const state = await until('cut', () => countCalls(world, 'runKubeadm') === 1);
  const [machine] = state.machines;
  await env().client.workflow.getHandle(`cluster/cut/machine/${machine?.name}/init`).terminate();
  const blocked = await until('cut', isBlocked);
  expect(currentOperation(blocked)?.evidence).toMatchObject({ error: 'StepTerminatedError' });
  await send('cut', 'delete', { prepared: [] });
  expect(await handleOf('cut').result()).toEqual({ outcome: 'deleted' });
});

test("a step's workflow left over from a lost cluster workflow is cancelled before a new step with the same ID starts", async () => {
  await using world = await startWithCluster('left', 1, 0);
  const { identity, desired } = world.created;
  world.hanging.add('deleteInfrastructure');
  const stepId = 'cluster/left/delete';
  const earlier = await env().client.workflow.start('deleteCluster', {
    workflowId: stepId,
    taskQueue: controlTaskQueue,
    args: [{ stepId, generation: 99, identity, host: 'local', desired, machines: [] }],
  });
  await send('left', 'delete', { prepared: [] });
  expect(await earlier.result()).toMatchObject({ outcome: { kind: 'cancelled' } });
  world.hanging.clear();
  expect(await handleOf('left').result()).toEqual({ outcome: 'deleted' });
});

test("cancelling the cluster's workflow cancels its operation, and the workflow continues", async () => {
  await using world = await startWorld();
  world.hanging.add('waitForSsh');
  await apply(desiredCluster('kept', 1, 0));
  await until('kept', () => countCalls(world, 'waitForSsh') === 1);
  await handleOf('kept').cancel();
  expect(currentOperation(await untilEnded('kept'))?.phase).toBe('Cancelled');
  world.hanging.clear();
  await apply(desiredCluster('kept', 1, 0));
  expect(currentOperation(await untilEnded('kept'))?.phase).toBe('Succeeded');
});

test("if the store refuses the cluster's record with a conflict, the create is Blocked instead of undone, and another apply completes it", async () => {
  await using world = await startWorld();
  world.failing.set('recordCluster', () => ApplicationFailure.create({ type: 'RecordConflictError', message: 'two writers' }));
  await expect(apply(desiredCluster('twice', 1, 0), { onFailure: 'undo' })).rejects.toMatchObject({
    cause: { type: 'RecordConflictError' },
  });
  const blocked = await until('twice', isBlocked);
  expect(currentOperation(blocked)?.evidence).toMatchObject({ error: 'RecordConflictError', message: 'two writers' });
  expect(countCalls(world, 'ensureNetwork')).toBe(0);
  world.failing.clear();
  await apply(desiredCluster('twice', 1, 0));
  expect(currentOperation(await untilEnded('twice'))?.phase).toBe('Succeeded');
});

test('a command that the store has refused succeeds once the store is mended, although its repetition changes nothing', async () => {
  await using world = await startWithCluster('mended', 1, 0);
  world.failing.set('recordCluster', () => ApplicationFailure.create({ type: 'RecordConflictError', message: 'two writers' }));
  await expect(send('mended', 'pause', { paused: true })).rejects.toMatchObject({ cause: { type: 'RecordConflictError' } });
  world.failing.clear();
  await expect(send('mended', 'pause', { paused: true })).resolves.toBeDefined();
});

test("a delete that interrupts a create's allocation of addresses is not blocked by that allocation", async () => {
  await using world = await startWorld();
  world.hanging.add('allocateCluster');
  await apply(desiredCluster('early', 1, 0));
  await until('early', () => countCalls(world, 'allocateCluster') === 1);
  await send('early', 'delete', { prepared: [] });
  world.failing.set('claimPlaces', () => ApplicationFailure.nonRetryable('no port is free', 'AllocationError'));
  world.hanging.clear();
  expect(await handleOf('early').result()).toEqual({ outcome: 'deleted' });
  expect(countCalls(world, 'claimPlaces')).toBe(1);
});
