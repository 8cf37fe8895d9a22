import { describe, expect, test } from 'vitest';
import { controlTaskQueue } from '../../workflows/contracts/contracts.ts';
import { clusterQuery } from '../../workflows/contracts/messages.ts';
import { countCalls, desiredCluster, refusedAs, withWorkers } from './cluster-fixture.ts';
import { createFakeWorld } from './fake-activities.ts';
import { useClusters } from './use-clusters.ts';

const { env, startWorld, apply, create, send, untilEnded } = useClusters();

describe("applying a manifest to a cluster's workflow", () => {
  test('an unchanged manifest changes nothing, an older Kubernetes version is refused, and a new replica count starts an operation', async () => {
    await using _world = await startWorld();
    await create(desiredCluster('same', 1, 1));
    expect(await apply(desiredCluster('same', 1, 1))).toMatchObject({ result: 'unchanged', operationId: 'same-create-1' });
    const desired = desiredCluster('same', 1, 1);
    const older = { ...desired, controlPlane: { ...desired.controlPlane, version: 'v1.33.5' } };
    await expect(apply(older)).rejects.toMatchObject(refusedAs('ChangeNotSupported', 'spec.version'));
    expect(await apply(desiredCluster('same', 1, 2))).toMatchObject({
      result: 'started',
      operationId: 'same-apply-2',
      revision: 2,
    });
    const state = await untilEnded('same');
    expect(state.machines).toHaveLength(3);
  });

  // Temporal accepts only ten updates of a workflow at the same time.
  test('twelve simultaneous applies start one create, and all get an answer', async () => {
    await using world = await startWorld();
    const answers = await Promise.all(Array.from({ length: 12 }, () => apply(desiredCluster('crowd', 1, 1))));
    expect(new Set(answers.map(({ operationId }) => operationId))).toEqual(new Set(['crowd-create-1']));
    expect(answers.filter(({ result }) => result === 'started')).toHaveLength(1);
    expect(answers.filter(({ result }) => result === 'attached' || result === 'unchanged')).toHaveLength(11);
    await untilEnded('crowd');
    expect(countCalls(world, 'allocateCluster')).toBe(1);
  });

  test("an apply is accepted while the provider host's Temporal worker is down, and the create continues when it starts", async () => {
    const world = createFakeWorld();
    world.hanging.add('allocateCluster');
    await withWorkers(env(), world, async () => {
      await apply(desiredCluster('patient', 1, 0));
      await expect.poll(() => countCalls(world, 'allocateCluster')).toBe(1);
    });
    world.hanging.clear();
    await withWorkers(env(), world, async () => {
      await untilEnded('patient');
      expect(countCalls(world, 'runKubeadm')).toBe(1);
    });
  });
});

describe('a cluster workflow that has accepted no command', () => {
  test('a cluster workflow that has accepted no command has no state, and closes by itself', async () => {
    await using _world = await startWorld();
    const handle = await env().client.workflow.start('clusterWorkflow', {
      workflowId: 'cluster/nobody',
      taskQueue: controlTaskQueue,
      args: [{ name: 'nobody' }],
    });
    await expect(handle.query(clusterQuery)).rejects.toThrow('cluster nobody does not exist');
    await expect(send('nobody', 'delete', { prepared: [] })).rejects.toMatchObject(refusedAs('NotFound'));
    expect(await handle.result()).toEqual({ outcome: 'refused' });
  });
});
