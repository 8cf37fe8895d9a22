import { describe, expect, test } from 'vitest';
import type { AdoptableCluster } from '../../domain/recovery/adopt.ts';
import { countCalls, desiredCluster, operationOf } from './cluster-fixture.ts';
import type { FakeWorld } from './fake-activities.ts';
import { useClusters } from './use-clusters.ts';

const { ask, handleOf, startWithCluster, apply, untilEnded } = useClusters();

const adopt = (name: string) => ask('adoptCluster', { name, actor: 'tester' });

/** Removes a cluster's workflow, so that only the store's record is left. */
async function loseCluster(world: FakeWorld, name: string): Promise<AdoptableCluster> {
  await expect.poll(() => world.recorded.state?.phase).toBe('Provisioned');
  await handleOf(name).terminate('the database is lost');
  const { state } = world.recorded;
  if (state === undefined) throw new Error('nothing was recorded');
  const { identity, host, desired, revision, version, createdAt, machines } = state;
  const names = machines.map((machine) => machine.name);
  const seen = { infrastructurePresent: true, provisioned: names, nodes: names };
  return {
    identity,
    host,
    desired,
    revision,
    version,
    createdAt,
    machines,
    ...seen,
    ...(state.allocation === undefined ? {} : { allocation: state.allocation }),
  };
}

const touchesMachines = [
  'ensureMachine',
  'writeBootstrapData',
  'runKubeadm',
  'resetMachine',
  'removeStaleEtcdMember',
  'deleteInfrastructure',
];
const touched = (world: FakeWorld) => world.calls.filter((call) => touchesMachines.includes(call.activity));

describe('adopting a cluster again after its workflow was lost', () => {
  test('adopting a cluster whose workflow was lost brings it back under management and touches no Machine', async () => {
    await using world = await startWithCluster('lost', 1, 1);
    world.adoptable = await loseCluster(world, 'lost');
    expect(await adopt('lost')).toEqual({ identity: world.adoptable.identity, machines: 2 });
    const state = await untilEnded('lost');
    expect(operationOf(state)).toMatchObject({ verb: 'adopt', phase: 'Succeeded' });
    expect(state.phase).toBe('Provisioned');
    expect(touched(world)).toEqual([]);
    expect((await apply(desiredCluster('lost', 1, 1))).result).toBe('unchanged');
  });

  test('adopting a cluster touches no Machine while the API server does not answer', async () => {
    await using world = await startWithCluster('dark', 1, 1);
    world.adoptable = { ...(await loseCluster(world, 'dark')), nodes: [] };
    await adopt('dark');
    expect(operationOf(await untilEnded('dark')).phase).toBe('Succeeded');
    expect(touched(world)).toEqual([]);
  });

  test('adopting a cluster finishes a create that the loss of the workflow has interrupted', async () => {
    await using world = await startWithCluster('half', 1, 1);
    const found = await loseCluster(world, 'half');
    const machines = found.machines.map(
      (machine) => ({ ...machine, phase: machine.role === 'worker' ? 'Provisioned' : 'Bootstrapping' }) as const,
    );
    world.adoptable = { ...found, machines, nodes: [] };
    await adopt('half');
    expect(operationOf(await untilEnded('half')).phase).toBe('Succeeded');
    expect(countCalls(world, 'runKubeadm')).toBe(2);
    expect(countCalls(world, 'ensureMachine')).toBe(0);
  });

  test('adopting a cluster is refused for a cluster that is still managed, or unknown to the store', async () => {
    await using world = await startWithCluster('kept', 1, 1);
    const found = await loseCluster(world, 'kept');
    await expect(adopt('kept')).rejects.toMatchObject({ cause: { cause: { type: 'ClusterNotFoundError' } } });
    world.adoptable = found;
    await adopt('kept');
    await untilEnded('kept');
    await expect(adopt('kept')).rejects.toMatchObject({
      cause: { type: 'Conflict', message: expect.stringContaining('already manages cluster kept') },
    });
  });
});
