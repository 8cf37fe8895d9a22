import { expect, test } from 'vitest';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { isBlocked, operationOf, ownedBy } from './cluster-fixture.ts';
import { simulatedDesired, twoPools, withChangedPools } from './simulated-world.ts';
import { useClusters } from './use-clusters.ts';

const { startSimulation, send, until, untilEnded } = useClusters();

const namesOf = (state: ClusterState, owner: string) => ownedBy(state, owner).map(({ name }) => name);

test('while a rollout is Blocked at its first new Machine, lost Machines of other pools are replaced, and a retry resumes the rollout', async () => {
  const name = 'sim-repair';
  await using world = await startSimulation(50);
  const created = await world.create(twoPools(name, 3, 2));
  const { uid } = created.identity;
  const [deleted, lost] = ownedBy(created, 'other');
  if (deleted === undefined || lost === undefined) throw new Error('the other pool has two Machines');
  await world.fail(uid, 'kubeadm/kubelet', 'its kubelet does not start');

  const { operationId } = await world.apply(withChangedPools(twoPools(name, 3, 2), ['one']));
  const blocked = await until(name, isBlocked);
  const canary = ownedBy(blocked, 'one').find(({ phase }) => phase !== 'Running')?.name ?? '';
  // From here on, the kubelet fails to start only on the rollout's first new Machine (the canary).
  await world.fail(uid, 'kubeadm/kubelet', 'its kubelet does not start', canary);
  await world.call('deleteMachine', { cluster: uid, machine: lost.name, uid: lost.uid });

  const replace = (machine: string) => send(name, 'replace', { machine, reason: 'it is broken' });
  expect(await replace(deleted.name)).toMatchObject({ result: 'started' });
  expect(await replace(lost.name)).toMatchObject({ result: 'started' });
  const member = created.machines.find(({ role }) => role === 'control-plane')?.name ?? '';
  expect(await replace(member)).toMatchObject({ result: 'started' });
  const repaired = await until(name, (seen) => {
    const others = seen.machines.filter(({ owner }) => owner !== 'one');
    return (
      others.length === 5 &&
      others.every(({ name: machine, phase }) => phase === 'Running' && ![deleted.name, lost.name, member].includes(machine))
    );
  });
  await until(name, ({ operations }) => operations.filter(({ verb, phase }) => verb === 'replace' && phase === 'Succeeded').length === 3);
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

  await world.heal(uid);
  await send(name, 'resume', { how: 'retry' });
  const state = await untilEnded(name);
  expect(state.operations.find(({ id }) => id === operationId)?.phase).toBe('Succeeded');
  expect(namesOf(state, 'one')).toEqual([canary]);
  expect(namesOf(state, 'other').toSorted()).toEqual(namesOf(repaired, 'other').toSorted());
});

test('a lost control plane is replaced even if a Blocked join has left an etcd learner, and the Blocked scale-up then completes', async () => {
  const name = 'sim-learner';
  await using world = await startSimulation(50);
  const created = await world.create(simulatedDesired(name, 3, 0));
  const { uid } = created.identity;
  const members = async () => (await world.read(uid)).etcd.members;
  await world.fail(uid, 'kubeadm/etcd-promote', 'it does not catch up');
  await world.apply(simulatedDesired(name, 5, 0));
  await until(name, isBlocked);
  expect((await members()).filter(({ learner }) => learner)).toHaveLength(1);

  await world.heal(uid);
  const [lost] = created.machines;
  if (lost === undefined) throw new Error('a cluster has Machines');
  await world.call('deleteMachine', { cluster: uid, machine: lost.name, uid: lost.uid });
  await send(name, 'replace', { machine: lost.name, reason: 'it is gone' });
  // The replace is now the newest operation on the control plane, so it also finishes the control plane's Blocked scale-up.
  const state = await untilEnded(name);
  expect(operationOf(state)).toMatchObject({ verb: 'replace', phase: 'Succeeded' });
  expect(state.machines).toHaveLength(5);
  expect(state.machines.map((machine) => machine.name)).not.toContain(lost.name);
  expect((await members()).map((member) => `${member.name} ${member.learner}`).toSorted()).toEqual(
    state.machines.map((machine) => `${machine.name} false`).toSorted(),
  );
});
