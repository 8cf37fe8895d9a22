import { expect, test } from 'vitest';
import { namesOf, poolOf } from './cluster-fixture.ts';
import { simulatedDesired, withChangedPools } from './simulated-world.ts';
import { useClusters } from './use-clusters.ts';
import { openingIn, waitsForWindow } from './windows-fixture.ts';

const { ask, startSimulation, send, until, untilEnded } = useClusters();

test('a confirmed rollout waits while the cluster is remediated and grows, and goes on when its window is moved', async () => {
  await using world = await startSimulation();
  const name = 'nightly';
  const desired = openingIn(600, simulatedDesired(name, 1, 2));
  const created = await world.create(desired);
  const [sick = '', healthy = ''] = namesOf(created, 'worker');
  const changed = withChangedPools(desired);
  const { order, holds } = await ask('planCluster', { cluster: name, command: 'apply', request: { desired: changed } });
  expect(holds).toEqual([expect.stringContaining('waits for the maintenance window')]);
  const admitted = await ask('admitCluster', { desired: changed });
  const { operationId } = await send(name, 'apply', { ...admitted, onFailure: 'block', ...(order && { plan: order }) });
  await until(name, waitsForWindow);

  await untilEnded(name, (await send(name, 'remediate', { machine: sick, action: 'reprovision' })).operationId);
  const grown = await untilEnded(name, (await send(name, 'scale', { owner: poolOf(name), replicas: 3 })).operationId);
  expect(namesOf(grown, 'worker')).toEqual([healthy, expect.any(String), expect.any(String)]);

  const pools = changed.machineDeployments.map((pool) => ({ ...pool, replicas: 3 }));
  await world.apply(openingIn(-10, { ...changed, machineDeployments: pools }));
  const done = await untilEnded(name, operationId);
  expect(done.operations.filter(({ phase }) => phase !== 'Succeeded')).toEqual([]);
  expect(namesOf(done, 'worker')).not.toContain(healthy);
  expect(done.durations).toHaveProperty([`machinedeployment/${poolOf(name).name} RemoveMachine`]);
});

test('a ClusterEgress waits for the window, and then reaches one control plane after the other', async () => {
  await using world = await startSimulation();
  const name = 'proxied';
  const desired = openingIn(600, simulatedDesired(name, 3, 1));
  const created = await world.create(desired);
  const admitted = await ask('admitCluster', { desired: { ...desired, egress: { registries: [] } } });
  const { operationId } = await send(name, 'apply', { ...admitted, onFailure: 'block' });
  await until(name, waitsForWindow);
  await send(name, 'resumeOutsideWindow', { outsideWindow: 'the old proxy is gone' });
  const { steps } = await untilEnded(name, operationId);
  const phases = steps.find(({ kind }) => kind === 'ConfigureEgress')?.phases ?? [];
  expect(phases.map((phase) => phase.name)).toEqual([
    ...namesOf(created, 'control-plane').flatMap((machine) => [`${machine}: proxy and registries`, 'Node ready']),
    'proxy and registries',
  ]);
  expect(phases.filter(({ startedAt }, index) => startedAt < (phases[index - 1]?.endedAt ?? 0))).toEqual([]);
});
