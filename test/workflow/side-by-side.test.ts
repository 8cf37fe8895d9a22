import { expect, test } from 'vitest';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import type { Owner } from '../../domain/state/owner.ts';
import { hasEnded, namesOf, ownedBy, refusedAs } from './cluster-fixture.ts';
import { twoPools, withChangedPools } from './simulated-world.ts';
import { useClusters } from './use-clusters.ts';

const { startSimulation, send, until, untilEnded } = useClusters();
const standing = ({ operations }: ClusterState) => operations.map(({ verb, phase }) => `${verb} ${phase}`);

test('a Blocked operation does not prevent scaling another pool, and slipway resume affects only the operation that it names', async () => {
  const name = 'sim-beside';
  await using world = await startSimulation(50);
  const { identity } = await world.create(twoPools(name));
  await world.fail(identity.uid, 'kubeadm/kubelet', 'its kubelet does not start');
  const first = await world.apply(withChangedPools(twoPools(name), ['one']));
  await until(name, ({ operations }) => operations.some(({ phase }) => phase === 'Blocked'));
  const second = await world.apply(withChangedPools(twoPools(name), ['one', 'other']));
  const both = await until(name, ({ operations }) => operations.filter(({ phase }) => phase === 'Blocked').length === 2);
  expect(standing(both)).toEqual(['create Succeeded', 'apply Blocked', 'apply Blocked']);

  await world.heal(identity.uid);
  const resume = (operationId?: string) => send(name, 'resume', { how: 'retry', ...(operationId === undefined ? {} : { operationId }) });
  await expect(resume()).rejects.toMatchObject(refusedAs('Conflict', `(${first.operationId}, ${second.operationId})`));
  expect(await resume(second.operationId)).toMatchObject({ operationId: second.operationId });
  const one = await untilEnded(name, second.operationId);
  expect(standing(one)).toEqual(['create Succeeded', 'apply Blocked', 'apply Succeeded']);

  const owner: Owner = { role: 'worker', name: 'other' };
  const scaling = await send(name, 'scale', { owner, replicas: 3 });
  const scaled = await untilEnded(name, scaling.operationId);
  expect(ownedBy(scaled, 'other').filter(({ phase }) => phase === 'Running')).toHaveLength(3);
  expect(scaled.operations.find(({ id }) => id === first.operationId)?.phase).toBe('Blocked');

  await send(name, 'resume', { how: 'abort' });
  const back = await untilEnded(name);
  expect(
    back.desired.machineDeployments.map(({ name: pool, replicas, nodeRegistration }) => [
      pool,
      replicas,
      nodeRegistration.kubeletExtraArgs['max-pods'],
    ]),
  ).toEqual([
    ['one', 1, undefined],
    ['other', 3, '99'],
  ]);
  expect(back.previous).toBeUndefined();
});

test('a Machine that was removed by hand is replaced while a rollout continues', async () => {
  const name = 'sim-removed';
  await using world = await startSimulation(50);
  const created = await world.create(twoPools(name));
  const [lost] = ownedBy(created, 'other');
  if (lost === undefined) throw new Error('each pool has a Machine');
  await world.call('deleteMachine', { cluster: created.identity.uid, machine: lost.name, uid: lost.uid });
  const { operationId } = await world.apply(withChangedPools(twoPools(name), ['one']));
  const repaired = await world.lookUntil(name, ({ operations }) =>
    operations.some(({ verb, phase }) => verb === 'replace' && phase === 'Succeeded'),
  );
  expect(repaired.operations.find(({ verb }) => verb === 'replace')).toMatchObject({
    actor: 'slipway',
    reason: `worker Machine ${lost.name} is gone: its container or host no longer exists`,
    scope: [{ role: 'worker', name: 'other', machine: lost.name }],
  });
  expect(ownedBy(repaired, 'other')).toMatchObject([{ phase: 'Running' }]);
  expect(ownedBy(repaired, 'other')[0]?.name).not.toBe(lost.name);
  expect((await untilEnded(name, operationId)).operations.find(({ id }) => id === operationId)).toMatchObject({
    phase: 'Succeeded',
  });
  expect((await world.lookUntil(name, ({ notices = [] }) => notices.length === 0)).health).toBeUndefined();
});

test('load balancer backends, Nodes and their labels are restored after changes by hand', async () => {
  const name = 'sim-drifted';
  await using world = await startSimulation(50);
  const desired = twoPools(name);
  const label = 'node.cluster.x-k8s.io/team';
  const machineDeployments = desired.machineDeployments.map((pool) => ({
    ...pool,
    machineMetadata: { ...pool.machineMetadata, labels: { [label]: pool.name } },
  }));
  const created = await world.create({ ...desired, machineDeployments });
  const { uid: cluster } = created.identity;
  const [worker = '', deleted = ''] = namesOf(created, 'worker');
  const labelOf = async () => (await world.read(cluster)).nodes.find((node) => node.name === worker)?.labels[label];
  expect(await labelOf()).toBe('one');

  await world.call('updateNode', { cluster, node: worker, labels: { [label]: 'mine' }, annotations: {} });
  await world.call('deleteNode', { cluster, node: deleted });
  await world.call('setBackends', { cluster, backends: [] });
  // Slipway reaches the API server only through the load balancer, so it must restore the backends before it can restore the Nodes.
  const repaired = await world.lookUntil(
    name,
    ({ operations }) => operations.length >= 4 && operations.every(({ endedAt }) => endedAt !== undefined),
  );
  expect(repaired.operations.slice(1).map(({ actor: by, verb, changes = [] }) => `${by} ${verb}: ${changes.join()}`)).toEqual([
    expect.stringMatching(/^slipway repair: the load balancer does not forward to/),
    `slipway replace: the Node of Machine ${deleted} was deleted outside Slipway`,
    expect.stringContaining(`${label}=one`),
  ]);
  expect(repaired.machines.map((machine) => machine.name)).not.toContain(deleted);
  expect(await labelOf()).toBe('one');
  await world.lookUntil(name, ({ health }) => health === undefined);
});

test('cancelling one of two operations does not affect the other', async () => {
  const name = 'sim-cancelled';
  await using world = await startSimulation(50);
  const { uid: cluster } = (await world.create(twoPools(name))).identity;
  // Neither of the two concurrent operations may end before one of them is cancelled.
  await world.hang(cluster, 'waitForNode');
  const scale = (pool: string) => send(name, 'scale', { owner: { role: 'worker', name: pool }, replicas: 2 });
  const [first, second] = [await scale('one'), await scale('other')];
  await send(name, 'cancel', { operationId: first.operationId });
  await world.heal(cluster);
  const ended = await until(name, (state) => hasEnded(first.operationId)(state) && hasEnded(second.operationId)(state));
  expect(standing(ended)).toEqual(['create Succeeded', 'scale Cancelled', 'scale Succeeded']);
  expect(ownedBy(ended, 'other').filter(({ phase }) => phase === 'Running')).toHaveLength(2);
  // Repeating the cancelled scale resumes it, and starts nothing else.
  const again = await scale('one');
  const done = await untilEnded(name, again.operationId);
  expect(standing(done)).toEqual(['create Succeeded', 'scale Cancelled', 'scale Succeeded', 'scale Succeeded']);
  expect(done.operations.find(({ id }) => id === first.operationId)?.supersededBy).toBe(again.operationId);
});
