import { Worker } from '@temporalio/worker';
import { expect, test } from 'vitest';
import type { ClusterState } from '../../../domain/state/cluster-state.ts';
import { runningSteps } from '../../../domain/state/plan-parts.ts';
import type { Step, StepKind } from '../../../domain/state/step.ts';
import { controlTaskQueue } from '../../../workflows/contracts/contracts.ts';
import { clusterQuery, stepReportSignal } from '../../../workflows/contracts/messages.ts';
import { countCalls, desiredCluster, withWorkers, workerOptions } from '../cluster-fixture.ts';
import { createHostWorkers } from '../../../workers/host-workers.ts';
import { createFakeWorld, type FakeWorld } from '../fake-activities.ts';
import { replay } from '../replay-histories.ts';
import { useClusters } from '../use-clusters.ts';
import { workflowBundle } from '../workflow-bundle.ts';

/** Uses eight clusters to make the race under test likely, because Temporal splits history events into two batches only by chance. */
const clusters = Array.from({ length: 8 }, (_, index) => `asked-${index}`);
const { env, apply, until, untilEnded, handleOf } = useClusters();

/**
 * A Temporal worker first sees one step's result while it answers a query, and a second step's result later. A replay of the history sees
 * both results at once, and must still make the same decisions.
 */
test("the history of a cluster's workflow that was queried while no Temporal worker ran can be replayed", async () => {
  const world = createFakeWorld();
  const running = await withWorkers(env(), world, async () => {
    await Promise.all(clusters.map((name) => apply(desiredCluster(name, 1, 0))));
    await Promise.all(clusters.map((name) => untilEnded(name)));
    world.hanging.add('ensureMachine');
    const before = countCalls(world, 'ensureMachine');
    await Promise.all(clusters.map((name) => apply(desiredCluster(name, 1, 2))));
    await expect.poll(() => countCalls(world, 'ensureMachine') - before).toBe(2 * clusters.length);
    return Promise.all(clusters.map(async (name) => runningSteps(await handleOf(name).query(clusterQuery))));
  });
  const tell = (index: number, step: Step | undefined): Promise<void> => {
    if (step === undefined) throw new Error('two Machines are being made');
    const { id: stepId, generation } = step;
    return handleOf(clusters[index] ?? '').signal(stepReportSignal, {
      stepId,
      generation,
      outcome: { kind: 'done' },
      phases: [],
    });
  };
  // This Temporal worker runs only the clusters' own workflows, so their steps make no progress. It is created before the query is sent,
  // because the query times out after ten seconds.
  const control = await Worker.create({
    ...workerOptions(env()),
    workflowBundle: workflowBundle(),
    taskQueue: controlTaskQueue,
    activities: world.control,
  });
  const answers = clusters.map((name) => handleOf(name).query(clusterQuery));
  await new Promise((resolve) => setTimeout(resolve, 300));
  await Promise.all(running.map(([first], index) => tell(index, first)));
  const histories = await control.runUntil(async () => {
    await Promise.all(answers.map(async (answer, index) => tell(index, (await answer, running[index]?.[1]))));
    await Promise.all(clusters.map((name) => until(name, ({ steps }) => steps.filter(({ kind }) => kind === 'JoinWorker').length === 2)));
    return Promise.all(clusters.map(async (name) => ({ workflowId: name, history: await handleOf(name).fetchHistory() })));
  });
  expect(await replay(histories)).toEqual([]);
}, 180_000);

/**
 * Two steps run in parallel, one as an activity and one as a child workflow. Their follow-up steps must start in the order in which the two
 * ended, even if a replay sees both results at once.
 */
test.each([
  ['ensureMachine', 'runKubeadm prepare'],
  ['runKubeadm prepare', 'ensureMachine'],
])(
  'if the activity %s ends before %s, the next steps still begin in a deterministic order',
  async (first, second) => {
    const world = createFakeWorld();
    const names = clusters.slice(0, 3).map((name) => `${name}-${first === 'ensureMachine' ? 'a' : 'b'}`);
    await withHostWorkers(world, async (startControl) => {
      await (
        await startControl()
      ).runUntil(async () => {
        await Promise.all(names.map((name) => apply(desiredCluster(name, 1, 0))));
        await Promise.all(names.map((name) => untilEnded(name)));
        world.hanging.add('runKubeadm prepare');
        await Promise.all(names.map((name) => apply(desiredCluster(name, 3, 0))));
        await Promise.all(names.map((name) => until(name, isRunning('PrepareControlPlane', 2))));
        world.hanging.add('ensureMachine');
        await Promise.all(names.map((name) => apply(desiredCluster(name, 3, 1))));
        await Promise.all(names.map((name) => until(name, isRunning('ProvisionMachine', 1))));
      });
      for (const activity of [first, second]) {
        const before = await Promise.all(names.map(countEnds));
        world.hanging.delete(activity);
        await expect
          .poll(async () => (await Promise.all(names.map(countEnds))).every((count, index) => count > (before[index] ?? 0)))
          .toBe(true);
      }
      await (await startControl()).runUntil(() => Promise.all(names.map((name) => untilEnded(name))));
      const expected = first === 'ensureMachine' ? ['worker', 'control plane'] : ['control plane', 'worker'];
      expect(await Promise.all(names.map(joinsInOrder))).toEqual(names.map(() => expected));
    });
  },
  180_000,
);

const isRunning = (kind: StepKind, count: number) => (state: ClusterState) =>
  runningSteps(state).filter((step) => step.kind === kind).length === count;

async function eventsOf(name: string) {
  return (await handleOf(name).fetchHistory()).events ?? [];
}

/** Returns the number of steps that have ended, as activities or as child workflows. */
async function countEnds(name: string): Promise<number> {
  const events = await eventsOf(name);
  const own = new Set(
    events
      .filter(({ activityTaskScheduledEventAttributes: scheduled }) => scheduled?.activityId?.startsWith('cluster/') === true)
      .map(({ eventId }) => String(eventId)),
  );
  return events.filter(
    ({ childWorkflowExecutionCompletedEventAttributes: child, activityTaskCompletedEventAttributes: activity }) =>
      child != null || own.has(String(activity?.scheduledEventId)),
  ).length;
}

/** Returns "worker" and "control plane" in the order in which the first join of each role started. */
async function joinsInOrder(name: string): Promise<readonly string[]> {
  const started = (await eventsOf(name)).flatMap(({ startChildWorkflowExecutionInitiatedEventAttributes: child }) =>
    child?.workflowId?.endsWith('/join') === true ? [child.workflowId] : [],
  );
  return [...new Set(started.map((id) => (id.includes('control-plane') ? 'control plane' : 'worker')))];
}

async function withHostWorkers(world: FakeWorld, work: (startControl: () => Promise<Worker>) => Promise<void>): Promise<void> {
  const common = workerOptions(env());
  const host = await createHostWorkers(common, { workflowBundle: workflowBundle(), host: 'local', activities: world.host });
  const startControl = (): Promise<Worker> =>
    Worker.create({ ...common, workflowBundle: workflowBundle(), taskQueue: controlTaskQueue, activities: world.control });
  await host.reduce(
    (inner, worker) => () => worker.runUntil(inner),
    () => work(startControl),
  )();
}
