import { expect, test } from 'vitest';
import { isBlocked, operationEnded, operationOf, poolOf } from './cluster-fixture.ts';
import { simulatedDesired } from './simulated-world.ts';
import { useClusters } from './use-clusters.ts';

const { startSimulation, send, until, untilEnded } = useClusters();

const app = { app: 'web' };
const budget = (name: string) => ({ kind: 'PodDisruptionBudget' as const, namespace: 'default', name, selector: app, maxUnavailable: 1 });
const deployment = {
  kind: 'Deployment' as const,
  namespace: 'default',
  name: 'web',
  replicas: 6,
  labels: app,
  emptyDir: false,
  graceSeconds: 1,
};

test('an abort cancels the removal of a Machine whose drain can never end, and a later removal succeeds', async () => {
  await using world = await startSimulation();
  const name = 'sim-back';
  const desired = simulatedDesired(name, 1, 3);
  const before = await world.create(desired);
  const { uid } = before.identity;
  const deliver = (...objects: (typeof deployment | ReturnType<typeof budget>)[]) => world.call('apply', { cluster: uid, objects });
  const unschedulable = async () => (await world.read(uid)).nodes.filter((node) => node['unschedulable'] === true).map((node) => node.name);
  const scale = (replicas: number) => send(name, 'scale', { owner: poolOf(name), replicas });
  await deliver(deployment, budget('first'), budget('second'));

  await scale(2);
  const blocked = await until(name, isBlocked);
  expect(operationOf(blocked).evidence).toMatchObject({ phase: 'drain', error: 'DrainImpossibleError' });
  const [leaving] = blocked.machines.filter(({ phase }) => phase === 'Deleting');
  expect(await unschedulable()).toEqual([leaving?.name]);

  const { operationId } = await send(name, 'resume', { how: 'abort', reason: 'the budgets are wrong' });
  const back = await untilEnded(name, operationId);
  expect(operationOf(back)).toMatchObject({ phase: 'Succeeded' });
  expect(back.machines.map((machine) => [machine.name, machine.phase])).toEqual(
    before.machines.map((machine) => [machine.name, 'Running']),
  );
  expect(back.desired).toEqual(before.desired);
  expect(await unschedulable()).toEqual([]);

  // Slipway does not change a Node that a person has cordoned.
  const [kept] = back.machines.filter(({ role }) => role === 'worker').toSorted((a, b) => (a.uid < b.uid ? -1 : 1));
  await world.call('cordonNode', { cluster: uid, node: kept?.name ?? '', unschedulable: true });
  await scale(2);
  const again = await until(name, isBlocked);
  expect(again.machines.find((machine) => machine.name === kept?.name)?.phase).toBe('Deleting');
  await send(name, 'resume', { how: 'abort' });
  await until(name, (state) => operationEnded(state) && operationOf(state).phase === 'Succeeded');
  expect(await unschedulable()).toEqual([kept?.name]);

  // Once only one PodDisruptionBudget selects the Pods, they can be evicted one by one.
  await deliver({ ...budget('second'), selector: { app: 'none' } });
  const { operationId: last } = await scale(2);
  const state = await untilEnded(name, last);
  expect(operationOf(state)).toMatchObject({ phase: 'Succeeded' });
  expect((await world.read(uid)).machines).toHaveLength(3);
});
