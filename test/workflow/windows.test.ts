import { expect, test } from 'vitest';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { WEEKDAYS } from '../../api/maintenance-schedule.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { isFull } from '../how-many.ts';
import { namesOf, poolOf } from './cluster-fixture.ts';
import { simulatedDesired, withChangedPools } from './simulated-world.ts';
import { useClusters } from './use-clusters.ts';

const { ask, handleOf, startSimulation, send, until, untilEnded } = useClusters();

const minute = 60_000;
const waitsForWindow = ({ holdUps = [] }: ClusterState) => holdUps.some(({ cause }) => cause?.type === 'window');

const inTokyo = (later: number) => new Date(Date.now() + (9 * 60 + later) * minute).toISOString().slice(11, 16);

/** Gives the cluster a daily window of two hours that opens in about this many minutes, in a time zone without summer time. */
function openingIn(minutes: number, desired: DesiredCluster): DesiredCluster {
  const windows = [{ days: WEEKDAYS, start: inTokyo(minutes), end: inTokyo(minutes + 120) }];
  return { ...desired, maintenanceSchedule: { timeZone: 'Asia/Tokyo', windows } };
}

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

  await untilEnded(name, (await send(name, 'remediate', { machine: sick, rung: 'reprovision' })).operationId);
  const grown = await untilEnded(name, (await send(name, 'scale', { owner: poolOf(name), replicas: 3 })).operationId);
  expect(namesOf(grown, 'worker')).toEqual([healthy, expect.any(String), expect.any(String)]);

  const pools = changed.machineDeployments.map((pool) => ({ ...pool, replicas: 3 }));
  await world.apply(openingIn(-10, { ...changed, machineDeployments: pools }));
  const done = await untilEnded(name, operationId);
  expect(done.operations.filter(({ phase }) => phase !== 'Succeeded')).toEqual([]);
  expect(namesOf(done, 'worker')).not.toContain(healthy);
  expect(done.durations).toHaveProperty([`machinedeployment/${poolOf(name).name} RemoveMachine`]);
});

// Takes up to two minutes, because windows open on the minute.
test.runIf(isFull)('a single timer starts a rollout when its window opens', async () => {
  await using world = await startSimulation();
  const created = await world.create(openingIn(2, simulatedDesired('timed', 1, 1)));
  const { operationId } = await send('timed', 'restart', { owner: poolOf('timed') });
  const { holdUps: [{ since = 0, until: opensAt = 0 } = {}] = [] } = await until('timed', waitsForWindow);
  const done = await untilEnded('timed', operationId);
  expect(namesOf(done, 'worker')).not.toEqual(namesOf(created, 'worker'));
  expect(done.machines.at(-1)?.createdAt).toBeGreaterThanOrEqual(opensAt);
  const { events } = await handleOf('timed').fetchHistory();
  const timers = (events ?? []).filter(({ timerFiredEventAttributes: fired, eventTime }) => {
    const firedAt = Number(eventTime?.seconds) * 1000;
    return Boolean(fired) && firedAt > since && firedAt < opensAt;
  });
  expect(timers).toEqual([]);
});
