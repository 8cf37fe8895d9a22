import { expect, test } from 'vitest';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { commandUpdate } from '../../workflows/contracts/messages.ts';
import { clusterHandle, isBlocked, operationEnded, operationOf, untilState } from './cluster-fixture.ts';
import { createSimulatedWorld, simulatedDesired } from './simulated-world.ts';
import { useTemporal } from './temporal.ts';
import { anyAnswer } from './simulator-calls.ts';

const { env } = useTemporal();

/** A cluster with two pools: the one of the example and another with two workers. */
function twoPools(name: string): DesiredCluster {
  const desired = simulatedDesired(name, 3, 1);
  const [pool] = desired.machineDeployments;
  if (pool === undefined) throw new Error('the example has a pool');
  return {
    ...desired,
    machineDeployments: [
      { ...pool, name: 'one' },
      { ...pool, name: 'other', replicas: 2 },
    ],
  };
}

/** Changes the template of the first pool. */
function changed(desired: DesiredCluster): DesiredCluster {
  const machineDeployments = desired.machineDeployments.map((pool) =>
    pool.name === 'one' ? { ...pool, nodeRegistration: { ...pool.nodeRegistration, kubeletExtraArgs: { 'max-pods': '99' } } } : pool,
  );
  return { ...desired, machineDeployments };
}

const of = ({ machines }: ClusterState, owner: string) => machines.filter((machine) => machine.owner === owner);
const namesOf = (state: ClusterState, owner: string) => of(state, owner).map(({ name }) => name);

test('while a canary is Blocked, lost Machines of other owners are replaced, and a later retry resumes the rollout', async () => {
  const name = 'sim-repair';
  const world = await createSimulatedWorld(env(), 50);
  await world.withWorkers(async () => {
    await world.apply(twoPools(name));
    const created = await untilState(env(), name, operationEnded);
    const { uid } = created.identity;
    const [deleted, lost] = of(created, 'other');
    if (deleted === undefined || lost === undefined) throw new Error('the other pool has two Machines');
    const fault = {
      cluster: uid,
      id: 'canary',
      operation: 'kubeadm/kubelet',
      effect: { kind: 'fail', after: false, message: 'its kubelet does not start' },
      times: 'always',
    } as const;
    await world.client.call('control/addFault', fault, anyAnswer());

    const { operationId } = await world.apply(changed(twoPools(name)));
    const blocked = await untilState(env(), name, isBlocked);
    const canary = of(blocked, 'one').find(({ phase }) => phase !== 'Running')?.name ?? '';
    // From here on, only the canary fails.
    await world.client.call('control/addFault', { ...fault, machine: canary }, anyAnswer());
    await world.client.call('deleteMachine', { cluster: uid, machine: lost.name, uid: lost.uid }, anyAnswer());

    const replace = (machine: string) =>
      clusterHandle(env(), name).executeUpdate(commandUpdate('replace'), { args: [{ machine, actor: 'tester', reason: 'it is broken' }] });
    expect(await replace(deleted.name)).toMatchObject({ result: 'started' });
    expect(await replace(lost.name)).toMatchObject({ result: 'started' });
    const member = created.machines.find(({ role }) => role === 'control-plane')?.name ?? '';
    expect(await replace(member)).toMatchObject({ result: 'started' });
    const repaired = await untilState(env(), name, (seen) => {
      const others = seen.machines.filter(({ owner }) => owner !== 'one');
      return (
        others.length === 5 &&
        others.every(({ name: machine, phase }) => phase === 'Running' && ![deleted.name, lost.name, member].includes(machine))
      );
    });
    await untilState(
      env(),
      name,
      ({ operations }) => operations.filter(({ verb, phase }) => verb === 'replace' && phase === 'Succeeded').length === 3,
    );
    expect(repaired.operations.find(({ id }) => id === operationId)).toEqual(operationOf(blocked));
    expect(namesOf(repaired, 'one')).toEqual(namesOf(blocked, 'one'));
    const isOfCanary = ({ machine }: { readonly machine?: string }): boolean => machine === canary;
    expect(repaired.steps.filter(isOfCanary)).toEqual(blocked.steps.filter(isOfCanary));
    const { nodes, etcd } = await world.read(uid);
    expect(etcd.members.map(({ name: voter, learner }) => `${voter} ${learner}`).toSorted()).toEqual(
      repaired.machines
        .filter(({ role }) => role === 'control-plane')
        .map((each) => `${each.name} false`)
        .toSorted(),
    );
    expect(nodes.map(({ name: node }) => node)).toEqual(expect.arrayContaining(namesOf(repaired, 'other')));

    await world.client.call('control/clearFaults', { cluster: uid }, anyAnswer());
    await clusterHandle(env(), name).executeUpdate(commandUpdate('resume'), { args: [{ how: 'retry', actor: 'tester' }] });
    const state = await untilState(env(), name, operationEnded);
    expect(state.operations.find(({ id }) => id === operationId)?.phase).toBe('Succeeded');
    expect(namesOf(state, 'one')).toEqual([canary]);
    expect(namesOf(state, 'other').toSorted()).toEqual(namesOf(repaired, 'other').toSorted());
  });
});

test('a lost control plane is replaced although a join has stopped and left its learner, and then the join continues', async () => {
  const name = 'sim-learner';
  const world = await createSimulatedWorld(env(), 50);
  await world.withWorkers(async () => {
    await world.apply(simulatedDesired(name, 3, 0));
    const created = await untilState(env(), name, operationEnded);
    const { uid } = created.identity;
    const members = async () => (await world.read(uid)).etcd.members;
    const fault = {
      cluster: uid,
      id: 'promote',
      operation: 'kubeadm/etcd-promote',
      effect: { kind: 'fail', after: false, message: 'it does not catch up' },
      times: 'always',
    } as const;
    await world.client.call('control/addFault', fault, anyAnswer());
    await world.apply(simulatedDesired(name, 5, 0));
    await untilState(env(), name, isBlocked);
    expect((await members()).filter(({ learner }) => learner)).toHaveLength(1);

    await world.client.call('control/clearFaults', { cluster: uid }, anyAnswer());
    const [lost] = created.machines;
    if (lost === undefined) throw new Error('a cluster has Machines');
    await world.client.call('deleteMachine', { cluster: uid, machine: lost.name, uid: lost.uid }, anyAnswer());
    await clusterHandle(env(), name).executeUpdate(commandUpdate('replace'), {
      args: [{ machine: lost.name, actor: 'tester', reason: 'it is gone' }],
    });
    // This is the newer operation on the Blocked owner, so it continues with both changes.
    const state = await untilState(env(), name, operationEnded);
    expect(operationOf(state)).toMatchObject({ verb: 'replace', phase: 'Succeeded' });
    expect(state.machines).toHaveLength(5);
    expect(state.machines.map((machine) => machine.name)).not.toContain(lost.name);
    expect((await members()).map((member) => `${member.name} ${member.learner}`).toSorted()).toEqual(
      state.machines.map((machine) => `${machine.name} false`).toSorted(),
    );
  });
});
