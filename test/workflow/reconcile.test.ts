import { describe, expect, test } from 'vitest';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { controlTaskQueue } from '../../workflows/contracts/contracts.ts';
import { clusterWorkflow } from '../../workflows/cluster/cluster.ts';
import { clusterQuery, followSignal } from '../../workflows/contracts/messages.ts';
import { countCalls, desiredCluster, operationOf } from './cluster-fixture.ts';
import { type FakeWorld, kubeadmFailure } from './fake-activities.ts';
import { useClusters } from './use-clusters.ts';

const { env, startWorld, apply, until, untilEnded, handleOf } = useClusters();

/** Terminates the cluster's workflow while its first child workflow runs, so that the report of that step is lost. */
async function loseEntityDuring(
  world: FakeWorld,
  name: string,
  activity: string,
): Promise<{ readonly state: ClusterState; readonly stepId: string }> {
  world.hanging.add(activity);
  await apply(desiredCluster(name, 1, 0));
  await expect.poll(() => countCalls(world, activity)).toBe(1);
  const state = await handleOf(name).query(clusterQuery);
  await handleOf(name).terminate('the entity is lost');
  return { state, stepId: state.steps.find(({ kind }) => kind === 'InitControlPlane')?.id ?? '' };
}

async function startAgain(name: string, state: ClusterState): Promise<void> {
  await env().client.workflow.start(clusterWorkflow, {
    workflowId: `cluster/${name}`,
    taskQueue: controlTaskQueue,
    args: [{ name, state }],
  });
}

async function wasAskedToTell(stepId: string): Promise<boolean> {
  const { events } = await env().client.workflow.getHandle(stepId).fetchHistory();
  return events?.some(({ workflowExecutionSignaledEventAttributes: signal }) => signal?.signalName === followSignal.name) === true;
}

describe("a step whose result never reached the cluster's workflow", () => {
  test('a restarted cluster workflow does not repeat a step that has succeeded in the meantime', async () => {
    await using world = await startWorld();
    const { state, stepId } = await loseEntityDuring(world, 'deaf', 'waitForApiServer');
    world.hanging.clear();
    expect(await env().client.workflow.getHandle(stepId).result()).toMatchObject({ outcome: { kind: 'done' } });
    await startAgain('deaf', state);
    const ended = await untilEnded('deaf');
    expect(operationOf(ended).phase).toBe('Succeeded');
    expect(ended.steps.find(({ kind }) => kind === 'InitControlPlane')?.phases.map(({ name }) => name)).toContain('kubeadm init');
    expect(countCalls(world, 'waitForApiServer')).toBe(1);
  });

  test("a restarted cluster workflow finds a step that has failed in the meantime, and blocks the operation with that step's error", async () => {
    await using world = await startWorld();
    world.failing.set('waitForNode', kubeadmFailure);
    const { state, stepId } = await loseEntityDuring(world, 'sad', 'waitForApiServer');
    world.hanging.clear();
    await expect(env().client.workflow.getHandle(stepId).result()).rejects.toMatchObject({ cause: { type: 'KubeadmFailedError' } });
    await startAgain('sad', state);
    const blocked = await until('sad', (now) => operationOf(now).phase === 'Blocked');
    expect(operationOf(blocked).evidence?.at).toBe(`${stepId}: Node ready`);
  });

  test('a restarted cluster workflow repeats a step that was terminated in the meantime', async () => {
    await using world = await startWorld();
    const { state, stepId } = await loseEntityDuring(world, 'again', 'waitForApiServer');
    await env().client.workflow.getHandle(stepId).terminate('gone too');
    world.hanging.clear();
    await startAgain('again', state);
    const ended = await untilEnded('again');
    expect(operationOf(ended).phase).toBe('Succeeded');
    expect(ended.steps.find(({ kind }) => kind === 'InitControlPlane')?.generation).toBe(2);
  });

  test('a restarted cluster workflow repeats a step that was running as an activity of the terminated workflow', async () => {
    await using world = await startWorld();
    const { state } = await loseEntityDuring(world, 'alone', 'ensureNetwork');
    world.hanging.clear();
    await startAgain('alone', state);
    const ended = await untilEnded('alone');
    expect(operationOf(ended).phase).toBe('Succeeded');
    expect(ended.steps.find(({ kind }) => kind === 'EnsureInfrastructure')).toMatchObject({ generation: 2, runsIn: 'cluster' });
  });

  test('a restarted cluster workflow waits for a step that is still running, instead of repeating it', async () => {
    await using world = await startWorld();
    const { state, stepId } = await loseEntityDuring(world, 'slow', 'waitForApiServer');
    await startAgain('slow', state);
    await expect.poll(() => wasAskedToTell(stepId)).toBe(true);
    world.hanging.clear();
    expect(operationOf(await untilEnded('slow')).phase).toBe('Succeeded');
    expect(countCalls(world, 'waitForApiServer')).toBe(1);
  });
});
