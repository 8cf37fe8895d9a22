import { expect, test } from 'vitest';
import type { DrainRule } from '../../api/drain-rule.ts';
import type { PlanFacts } from '../../domain/holds/facts.ts';
import { factsRequest } from '../../workflows/contracts/facts-request.ts';
import { namesOf, operationOf, poolOf } from './cluster-fixture.ts';
import { applyObjects, simulatedDesired } from './simulated-world.ts';
import { unlessItHangs } from './simulator-calls.ts';
import { useClusters } from './use-clusters.ts';

const { ask, startSimulation, send, untilEnded } = useClusters();

const volume = (name: string, robustness: string, labels = { tier: 'db' }) => ({
  apiVersion: 'longhorn.io/v1beta2',
  kind: 'Volume',
  metadata: { name, namespace: 'storage', labels },
  status: { robustness },
});

test("the planner's facts report a check as passed only once its objects can be read and are healthy", async () => {
  await using world = await startSimulation();
  const objects = { apiVersion: 'longhorn.io/v1beta2', kind: 'Volume', namespace: 'storage', selector: { matchLabels: { tier: 'db' } } };
  const checks = [{ name: 'longhorn', objects, expression: 'object.status.robustness == "healthy"', timeoutMs: 60_000 }];
  const state = await world.create({ ...simulatedDesired('sim-check', 1, 0), checks });
  const { identity, allocation } = state;
  if (allocation === undefined) throw new Error('the cluster has no allocation');
  const observe = async (): Promise<PlanFacts['checks']> => (await world.observePlanFacts(factsRequest(state, allocation))).checks;

  expect(await observe()).toEqual([{ name: 'longhorn', problems: [expect.stringContaining('does not know this kind')] }]);
  await applyObjects(world, identity.uid, volume('a', 'healthy'), volume('b', 'degraded'), volume('c', 'degraded', { tier: 'scratch' }));
  expect(await observe()).toEqual([{ name: 'longhorn', problems: ['Volume storage/b: the expression is false'] }]);
  await applyObjects(world, identity.uid, volume('b', 'healthy'));
  expect(await observe()).toEqual([{ name: 'longhorn', problems: [] }]);
  await world.power(identity.uid, state.machines[0]?.name ?? '', false);
  expect(await observe()).toEqual([{ name: 'longhorn', problems: [expect.stringContaining('the API server does not answer')] }]);
});

const pod = (name: string, nodeName: string, labels: object = {}, namespace = 'default') => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name, namespace, labels: { app: name, ...labels } },
  spec: { nodeName, terminationGracePeriodSeconds: 1 },
});

const budget = (app: string, spec: object) => ({
  apiVersion: 'policy/v1',
  kind: 'PodDisruptionBudget',
  metadata: { name: app },
  spec: { selector: { matchLabels: { app } }, ...spec },
});

test('a removal skips, awaits and orders Pods as their labels and the MachineDrainRules say', async () => {
  await using world = await startSimulation();
  const name = 'sim-rules';
  const desired = simulatedDesired(name, 1, 1);
  const before = await world.create(desired);
  const drainRules: readonly DrainRule[] = [
    { name: 'a', behavior: 'Skip', machines: [{ selector: { matchLabels: { 'cluster.x-k8s.io/control-plane': '' } } }] },
    { name: 'b', behavior: 'Skip', pods: [{ selector: { matchLabels: { app: 'agent' } } }] },
    { name: 'c', behavior: 'Drain', order: 1, pods: [{ namespaceSelector: { matchLabels: { tier: 'storage' } } }] },
  ];
  const changed = await world.create({ ...desired, drainRules });
  expect(changed.machines).toEqual(before.machines);

  const [{ uid: cluster }, [node = '']] = [before.identity, namesOf(before, 'worker')];
  await applyObjects(
    world,
    cluster,
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'longhorn', labels: { tier: 'storage' } } },
    pod('engine', node, {}, 'longhorn'),
    pod('web', node),
    pod('job', node, { 'cluster.x-k8s.io/drain': 'wait-completed' }),
    pod('agent', node),
    budget('agent', { minAvailable: 1 }),
  );
  const running = async () =>
    (await world.client.send('listPods', { cluster, node }, unlessItHangs()))
      .filter(({ owner }) => owner === 'none')
      .map((each) => each.name);
  const { operationId } = await send(name, 'scale', { owner: poolOf(name), replicas: 0 });
  await expect.poll(running).toEqual(['engine', 'job', 'agent']);

  await world.call('deletePod', { cluster, namespace: 'default', name: 'job' });
  const after = await untilEnded(name, operationId);
  expect([operationOf(after).phase, namesOf(after, 'worker')]).toEqual(['Succeeded', []]);
});

test('a plan warns of a budget that never allows an eviction, but only if it drains a Pod of that budget', async () => {
  await using world = await startSimulation();
  const name = 'sim-budget';
  const state = await world.create(simulatedDesired(name, 1, 2));
  const [guarded = '', free = ''] = namesOf(state, 'worker');
  await applyObjects(world, state.identity.uid, pod('db', guarded), budget('db', { minAvailable: 1 }), pod('web', free));
  const replace = async (machine: string) =>
    (await ask('planCluster', { cluster: name, command: 'replace', request: { machine, actor: 'tester' } })).warnings;

  expect(await replace(guarded)).toEqual([
    expect.stringContaining(`default/db can never allow an eviction: minAvailable is 1 of 1 Pod. The drain of Machine ${guarded} would`),
  ]);
  expect(await replace(free)).toBeUndefined();

  // The fault stays unused unless the budgets are read.
  const fault = { id: 'once', operation: 'listBudgets', effect: { kind: 'fail' }, times: 1 } as const;
  await world.call('control/addFault', { cluster: state.identity.uid, ...fault });
  await ask('planCluster', { cluster: name, command: 'scale', request: { owner: poolOf(name), replicas: 3, actor: 'tester' } });
  expect(await world.read(state.identity.uid)).toMatchObject({ faults: [fault] });
  expect(await replace(guarded)).toBeUndefined();
});

test('a Machine that is gone is removed with its Pods while its Node is still Ready', async () => {
  // The simulated time stands almost still unless the test advances it.
  await using world = await startSimulation(0.001);
  const name = 'sim-gone';
  const ticking = setInterval(() => void world.call('control/advance', { milliseconds: 5000 }), 50);
  const state = await world.create(simulatedDesired(name, 1, 1)).finally(() => clearInterval(ticking));
  const [{ uid: cluster }, [machine = '']] = [state.identity, namesOf(state, 'worker')];
  await applyObjects(world, cluster, pod('web', machine));
  await world.call('deleteMachine', { cluster, machine, uid: state.machines.find((each) => each.name === machine)?.uid ?? '' });
  await world.lookUntil(name, (later) => !namesOf(later, 'worker').includes(machine));
  expect(await world.client.send('listPods', { cluster, node: machine }, unlessItHangs())).not.toContainEqual(
    expect.objectContaining({ name: 'web' }),
  );
});
