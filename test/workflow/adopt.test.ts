import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { recordOf } from '../../stored/cluster-record.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { findWaits } from '../../domain/status/waits.ts';
import { controlTaskQueue, workflowTypes } from '../../workflows/contracts/contracts.ts';
import { clusterWorkflowId } from '../../workflows/contracts/messages.ts';
import { isFull } from '../how-many.ts';
import { operationOf } from './cluster-fixture.ts';
import { simulatedDesired, twoPools, withChangedPools, type SimulatedWorld } from './simulated-world.ts';
import { useClusters } from './use-clusters.ts';

const { env, ask, handleOf, send, until, untilEnded, startSimulation } = useClusters();

const adopt = (name: string) => ask('adoptCluster', { name, actor: 'tester' });
const namesOf = ({ machines }: { readonly machines: readonly { readonly name: string }[] }) => machines.map(({ name }) => name).toSorted();
const waitsOf = (state: ClusterState) => findWaits({ state }, Date.now()).map(({ kind }) => kind);
const remove = (name: string) => send(name, 'delete', { prepared: [] }).then(() => handleOf(name).result());

/** Replaces a cluster's workflow by one with an earlier state, as an older copy of Temporal's database has it. */
async function putWorkflowBack(state: ClusterState): Promise<void> {
  const { name } = state.identity;
  await env().client.workflow.start(workflowTypes.cluster, {
    workflowId: clusterWorkflowId(name),
    taskQueue: controlTaskQueue,
    args: [{ name, state, stored: state.version }],
    workflowIdConflictPolicy: 'TERMINATE_EXISTING',
  });
}

/** Creates a cluster, and cancels a change of its workers before it has begun. */
async function withCancelledRollout(world: SimulatedWorld, name: string): Promise<ClusterState> {
  const desired = simulatedDesired(name, 1, 1);
  await world.create(desired);
  await send(name, 'pause', { paused: true });
  const { operationId } = await world.apply(withChangedPools(desired));
  await send(name, 'cancel', { operationId });
  await send(name, 'pause', { paused: false });
  return untilEnded(name);
}

test('a terminated workflow continues with its operations, and adopting a managed cluster changes nothing', async () => {
  await using world = await startSimulation();
  const before = await withCancelledRollout(world, 'lost');
  await handleOf('lost').terminate('by mistake');
  expect(await world.keeper.listUnmanaged()).toMatchObject([{ subject: 'cluster/lost' }]);
  expect(await world.keeper.continueAll()).toMatchObject({ continued: [{ subject: 'cluster/lost' }], unmanaged: [] });
  const { runId } = await handleOf('lost').describe();
  expect(await adopt('lost')).toEqual({ identity: before.identity, machines: 2 });
  expect((await handleOf('lost').describe()).runId).toBe(runId);
  const after = await untilEnded('lost');
  expect([after.operations, after.previous, namesOf(after)]).toEqual([before.operations, before.previous, namesOf(before)]);
  await expect(adopt('unknown')).rejects.toMatchObject({ cause: { cause: { type: 'ClusterNotFoundError' } } });
  await remove('lost');
});

test('a record of 0.3.0 is adopted without continuing a rollout that may have been cancelled', async () => {
  await using world = await startSimulation();
  const before = await withCancelledRollout(world, 'old');
  await handleOf('old').terminate('its database is lost');
  const { work: _work, ...partial } = recordOf({ ...before, version: before.version + 100 });
  await world.records.save(partial);
  await adopt('old');
  const after = await untilEnded('old');
  expect([namesOf(after), waitsOf(after), after.phase]).toEqual([namesOf(before), ['Cancelled'], 'Provisioned']);
  const changed = await world.create(withChangedPools(simulatedDesired('old', 1, 1)));
  expect([operationOf(changed).phase, waitsOf(changed)]).toEqual(['Succeeded', []]);
  expect(namesOf(changed)).not.toEqual(namesOf(before));
  await remove('old');
});

test('a workflow with an older state answers no command from it, and is replaced by the one of the store', async () => {
  await using world = await startSimulation();
  const state = await world.create(simulatedDesired('behind', 1, 0));
  await send('behind', 'pause', { paused: true, reason: 'newer' });
  await putWorkflowBack(state);
  expect(await send('behind', 'pause', { paused: true, reason: 'older' })).toMatchObject({ result: 'unchanged' });
  expect((await untilEnded('behind')).paused?.reason).toBe('newer');
  await remove('behind');
});

test.for(isFull ? ['store', 'whole home'] : ['whole home'])(
  'a cluster that is ahead of an older %s waits for an adoption, and keeps its Machines',
  async (copied) => {
    await using world = await startSimulation();
    await world.keeper.start();
    const name = copied.replace(' ', '-');
    const desired = simulatedDesired(name, 1, 1);
    const older = await world.create(desired);
    const newest = { ...desired, machineDeployments: withChangedPools(twoPools(name)).machineDeployments };
    const changed = await world.create(newest);
    const { uid } = changed.identity;
    const leases = () => world.call('listObjects', { cluster: uid, apiVersion: 'coordination.k8s.io/v1', kind: 'Lease' });
    const marked = async () => Number(/version\\":(\d+)/.exec(JSON.stringify(await leases()))?.[1]);
    await expect.poll(marked, { timeout: 60_000 }).toBeGreaterThanOrEqual(changed.version);

    await rm(join(world.folder, 'store/data/clusters', uid, 'records'), { recursive: true });
    await world.records.saveState(older);
    if (copied === 'whole home') await putWorkflowBack(older);
    expect((await world.keeper.continueAll()).unmanaged).toMatchObject([{ subject: `cluster/${name}`, hasMovedOn: true }]);
    expect(waitsOf(await until(name, () => true))).toEqual(['MovedOn']);
    await expect(send(name, 'pause', { paused: true })).rejects.toMatchObject({
      cause: { message: expect.stringContaining('slipway adopt') },
    });

    expect(await adopt(name)).toMatchObject({ machines: 3 });
    const { operationId } = await world.apply(newest);
    await send(name, 'pause', { paused: false });
    const state = await untilEnded(name, operationId);
    expect([namesOf(state), namesOf(await world.read(uid)), waitsOf(state)]).toEqual([namesOf(changed), namesOf(changed), []]);
    await remove(name);
  },
);
