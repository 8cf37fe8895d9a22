import { expect, test } from 'vitest';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { isBlocked, operationOf } from './cluster-fixture.ts';
import { simulatedDesired } from './simulated-world.ts';
import { useClusters } from './use-clusters.ts';

const { startSimulation, send, until, untilEnded } = useClusters();
const gibibyte = 1024 ** 3;
const hasSucceeded = (verb: string) => (state: ClusterState) =>
  state.operations.some((each) => each.verb === verb && each.phase === 'Succeeded');

test('the health watch starts a renewal of certificates and a defragmentation', async () => {
  await using world = await startSimulation();
  const name = 'sim-due';
  const { identity, machines } = await world.create(simulatedDesired(name, 1, 1));
  // Skips 310 days, in steps that the simulator accepts.
  for (const days of [110, 100, 100]) await world.call('control/advance', { milliseconds: days * 86_400_000 });
  await world.call('control/fillEtcd', { cluster: identity.uid, dbBytes: 1.75 * gibibyte });

  const done = await world.lookUntil(name, (state) => hasSucceeded('renew')(state) && hasSucceeded('defrag')(state));
  expect(done.machines.map(({ renewedAt }) => renewedAt !== undefined)).toEqual(machines.map(({ role }) => role === 'control-plane'));

  await world.watch.look(AbortSignal.timeout(60_000));
  const rested = await until(name, ({ health }) => health === undefined);
  expect(rested.operations.map(({ verb, actor }) => `${verb} ${actor}`).toSorted()).toEqual([
    'create tester',
    'defrag slipway',
    'renew slipway',
  ]);
  expect(rested.notices).toBeUndefined();
});

test('a defragmentation takes the leader last, and disarms the alarm only when the objects no longer fill the quota', async () => {
  await using world = await startSimulation();
  const name = 'sim-full';
  const { identity, machines } = await world.create(simulatedDesired(name, 3, 0));
  const cluster = identity.uid;
  const { etcd } = await world.read(cluster);
  const leader = etcd.members.find(({ id }) => id === etcd['leader'])?.name;
  await world.call('control/fillEtcd', { cluster, dbBytes: 2 * gibibyte, liveBytes: 2 * gibibyte });
  await world.call('control/setAlarm', { cluster, machine: machines[0]?.name ?? '', alarm: 'NOSPACE', active: true });

  await send(name, 'defragmentEtcd', {});
  const blocked = await until(name, isBlocked);
  expect(operationOf(blocked).evidence).toMatchObject({ error: 'EtcdFullError', attempts: 1 });
  const order = blocked.steps.at(-1)?.phases.flatMap((phase) => /^(.*): defragment$/.exec(phase.name)?.[1] ?? []);
  expect([order?.length, order?.at(-1)]).toEqual([3, leader]);
  await expect(world.write(cluster, 'refused')).rejects.toThrow('space exceeded');

  await world.call('control/fillEtcd', { cluster, dbBytes: 2 * gibibyte, liveBytes: gibibyte });
  await send(name, 'resume', { how: 'retry' });
  expect((await untilEnded(name)).steps.at(-1)?.reasons).toEqual(['the database takes 1024 MiB of 2048 MiB; disarmed NOSPACE']);
  await world.write(cluster, 'accepted');
});
