import { expect, test } from 'vitest';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { fetchProgress } from '../../client/follow/progress.ts';
import { retriedSignal } from '../../workflows/contracts/messages.ts';
import { namesOf, operationOf } from './cluster-fixture.ts';
import { simulatedDesired } from './simulated-world.ts';
import { sessionOf } from './temporal.ts';
import { useClusters } from './use-clusters.ts';
import { startWriting } from './write-sequence.ts';

const { env, startSimulation, send, until, untilEnded, handleOf } = useClusters();

test('the real workflows and activities create and delete a simulated cluster of three control planes and three workers', async () => {
  await using world = await startSimulation();
  const state = await world.create(simulatedDesired('sim-ha'));
  expect(operationOf(state)).toMatchObject({ phase: 'Succeeded' });
  expect(state.machines.map(({ phase }) => phase)).toEqual(Array(6).fill('Running'));

  const held = await world.read(state.identity.uid);
  const names = state.machines.map(({ name }) => name).toSorted();
  expect(held.machines.map(({ name }) => name).toSorted()).toEqual(names);
  expect(held.nodes.map(({ name, ready }) => `${name} ${ready}`).toSorted()).toEqual(names.map((name) => `${name} True`));
  const controlPlanes = namesOf(state, 'control-plane');
  expect(held.etcd.members.map(({ name, learner }) => `${name} ${learner}`).toSorted()).toEqual(
    controlPlanes.map((name) => `${name} false`).toSorted(),
  );
  expect(held.workloads.applied.some((applied) => applied.startsWith('DaemonSet/'))).toBe(true);

  await send('sim-ha', 'delete', { prepared: [] });
  expect(await handleOf('sim-ha').result()).toEqual({ outcome: 'deleted' });
  await expect(world.read(state.identity.uid)).rejects.toThrow('has been deleted');
});

test('a create without a network add-on waits and says why, and continues when the user installs one', async () => {
  await using world = await startSimulation();
  await world.apply({ ...simulatedDesired('sim-bare', 1, 1), networkAddon: 'provided' });
  const lack = expect.stringContaining('container runtime network not ready');
  await expect.poll(() => waitsOf('sim-bare')).toEqual([lack, lack]);
  const { identity } = await until('sim-bare', () => true);
  await world.call('apply', { cluster: identity.uid, objects: [], network: true });
  expect(operationOf(await untilEnded('sim-bare'))).toMatchObject({ phase: 'Succeeded' });
});

test("an etcd learner that never catches up blocks the create with kubeadm's error, and the first etcd member still works", async () => {
  await using world = await startSimulation(1000);
  await world.apply(simulatedDesired('sim-slow', 3, 0));
  // The cluster is paused, so that no Machine joins before the fault is injected.
  await send('sim-slow', 'pause', { paused: true });
  const { uid } = (await until('sim-slow', ({ allocation }) => allocation !== undefined)).identity;
  await world.hang(uid, 'kubeadm/etcd-promote');
  await send('sim-slow', 'pause', { paused: false });
  const state = await until('sim-slow', (seen) => operationOf(seen).phase === 'Blocked');
  // Looks up which Machine ran kubeadm init, because that is whichever control plane was ready first.
  const first = state.steps.find(({ kind }) => kind === 'InitControlPlane')?.machine;
  expect(operationOf(state).evidence?.message).toContain('error execution phase etcd-promote: timed out');
  const { etcd } = await world.read(uid);
  expect(etcd.members.filter(({ learner }) => learner).length).toBeLessThanOrEqual(1);
  expect(etcd.members.some(({ name }) => name === first)).toBe(true);
});

test('scaling the control planes 1 → 3 → 5 → 3 → 1 loses no acknowledged write, and leaves one voting member for each Machine', async () => {
  await using world = await startSimulation(20);
  const { uid } = (await world.create(simulatedDesired('sim-scale', 1, 0))).identity;
  const writing = startWriting(world.client, uid);
  for (const replicas of [3, 5, 3, 1]) {
    const { operationId } = await world.apply(simulatedDesired('sim-scale', replicas, 0));
    const state = await untilEnded('sim-scale', operationId);
    expect(operationOf(state).phase).toBe('Succeeded');
    const { etcd, machines } = await world.read(uid);
    expect(etcd.members.map(({ name, learner }) => `${name} ${learner}`).toSorted()).toEqual(
      machines.map(({ name }) => `${name} false`).toSorted(),
    );
    expect(etcd.members).toHaveLength(replicas);
  }
  const { acknowledged, refused } = await writing.stop();
  const { etcd } = await world.read(uid);
  expect(acknowledged.filter((key) => etcd.values[key] !== key)).toEqual([]);
  expect(acknowledged.length).toBeGreaterThan(20);
  // Some writes are refused during etcd elections and load balancer changes, because the test writes every 20 ms.
  expect(refused / acknowledged.length).toBeLessThan(0.5);
});

test('a removal retries the deletion of its Node until nodeDeletionTimeout, and then leaves the Node behind', async () => {
  await using world = await startSimulation();
  const name = 'sim-node-stays';
  const { uid } = (await world.create(simulatedDesired(name, 1, 2))).identity;
  const shrink = (workers: number, timeoutMs: number) =>
    world.apply(withNodeDeletionTimeout(simulatedDesired(name, 1, workers), timeoutMs));
  await world.fail(uid, 'deleteNode', 'a webhook denies it');
  const patient = await shrink(1, 3_600_000);
  await expect.poll(() => waitsOf(name)).toEqual([expect.stringMatching(/to be deleted .*a webhook denies it/)]);
  await world.heal(uid);
  await untilEnded(name, patient.operationId);
  expect((await world.read(uid)).nodes).toHaveLength(2);

  await world.fail(uid, 'deleteNode', 'a webhook denies it');
  const state = await untilEnded(name, (await shrink(0, 1)).operationId);
  expect([operationOf(state).phase, namesOf(state, 'worker')]).toEqual(['Succeeded', []]);
  expect((await world.read(uid)).nodes).toHaveLength(2);
  expect(state.steps.flatMap(({ phases }) => phases.flatMap(({ gaveUp = [] }) => gaveUp))).toEqual([
    expect.stringContaining('a webhook denies it'),
  ]);
});

test('a command that follows a step queries it again only when its history has grown', async () => {
  await using world = await startSimulation();
  const name = 'sim-followed';
  const { uid } = (await world.create(simulatedDesired(name, 1, 1))).identity;
  await world.fail(uid, 'deleteNode', 'a webhook denies it');
  const { operationId } = await world.apply(withNodeDeletionTimeout(simulatedDesired(name, 1, 0), 3_600_000));
  await expect.poll(() => waitsOf(name)).toEqual([expect.stringContaining('a webhook denies it')]);

  const session = sessionOf(env());
  let progress = await fetchProgress(session, name);
  const [id = ''] = Object.keys(progress.steps);
  /** Polls without the phases and activities of the last poll, so that the result has only what was fetched again. */
  const pollAgain = async () => {
    const steps = { [id]: { ...progress.steps[id], phases: [], activities: [], askedAt: 0 } };
    progress = await fetchProgress(session, name, { ...progress, steps });
    return progress.steps[id];
  };
  await expect.poll(pollAgain).toMatchObject({ phases: [], activities: [{ attempt: 1 }] });
  await session.client.getHandle(id).signal(retriedSignal, { attempt: 7 });
  await expect.poll(pollAgain).toMatchObject({ attempts: 7 });
  await world.heal(uid);
  await untilEnded(name, operationId);
});

function withNodeDeletionTimeout(desired: DesiredCluster, nodeDeletionTimeoutMs: number): DesiredCluster {
  return { ...desired, machineDeployments: desired.machineDeployments.map((each) => ({ ...each, deletion: { nodeDeletionTimeoutMs } })) };
}

/** Returns what each running activity of a cluster waits for. */
async function waitsOf(name: string): Promise<readonly string[]> {
  const { steps } = await fetchProgress(sessionOf(env()), name);
  return Object.values(steps).flatMap(({ activities }) =>
    activities.map(({ heartbeat }) => heartbeat?.waitingFor ?? heartbeat?.lastLine ?? ''),
  );
}
