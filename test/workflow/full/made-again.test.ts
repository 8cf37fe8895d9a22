import { expect, test } from 'vitest';
import type { ClusterState } from '../../../domain/state/cluster-state.ts';
import { isBlocked, operationOf } from '../cluster-fixture.ts';
import { simulatedDesired } from '../simulated-world.ts';
import { useClusters } from '../use-clusters.ts';

const { startSimulation, send, until, untilEnded } = useClusters();

const stoppedMachines = ({ steps, machines }: ClusterState) =>
  machines.filter(
    ({ name, phase }) => phase === 'Bootstrapping' && steps.some(({ machine, state }) => machine === name && state === 'Blocked'),
  );
const joining = ({ machines }: ClusterState) => machines.find(({ role, phase }) => role === 'worker' && phase === 'Bootstrapping');

test('a retry recreates a Machine that disappeared after a failed bootstrap, whether it is the first control plane, a joining one or a worker', async () => {
  const name = 'sim-again';
  await using world = await startSimulation(50);
  const { operationId } = await world.apply(simulatedDesired(name, 3, 1));
  const { identity, machines } = await until(name, (seen) => seen.machines.length === 4);
  const { uid } = identity;
  const worker = machines.find(({ role }) => role === 'worker')?.name ?? '';

  const removeStopped = async (count: number): Promise<readonly string[]> => {
    const stopped = stoppedMachines(await until(name, (seen) => isBlocked(seen) && stoppedMachines(seen).length === count));
    for (const machine of stopped) await world.call('deleteMachine', { cluster: uid, machine: machine.name, uid: machine.uid });
    return stopped.map((machine) => machine.name);
  };

  await world.fail(uid, 'kubeadm/control-plane', 'it does not start');
  await removeStopped(1);
  await world.heal(uid);
  await world.fail(uid, 'kubeadm/etcd-promote', 'it does not start');
  await world.fail(uid, 'kubeadm/kubelet', 'it does not start', worker);
  await send(name, 'resume', { how: 'retry' });
  expect(await removeStopped(2)).toContain(worker);
  await world.heal(uid);
  await send(name, 'resume', { how: 'retry' });
  const state = await untilEnded(name);
  expect(operationOf(state)).toMatchObject({ id: operationId, phase: 'Succeeded' });
  const { etcd, nodes } = await world.read(uid);
  expect(etcd.members.filter(({ learner }) => !learner)).toHaveLength(3);
  expect(nodes.map(({ name: node, ready }) => `${node} ${ready}`).toSorted()).toEqual(
    state.machines.map((machine) => `${machine.name} True`).toSorted(),
  );
});

test('a Machine that disappears while kubeadm runs is recreated automatically', async () => {
  const name = 'sim-heals';
  await using world = await startSimulation(50);
  const { operationId } = await world.apply(simulatedDesired(name, 1, 1));
  const begun = await until(name, (seen) => joining(seen) !== undefined);
  const gone = joining(begun);
  await world.call('deleteMachine', { cluster: begun.identity.uid, machine: gone?.name ?? '', uid: gone?.uid ?? '' });
  const state = await untilEnded(name);
  expect(operationOf(state)).toMatchObject({ id: operationId, phase: 'Succeeded' });
  expect(operationOf(state)).not.toHaveProperty('decisions');
});
