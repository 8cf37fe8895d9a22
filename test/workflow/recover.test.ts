import { expect, test } from 'vitest';
import { workflowTypes } from '../../workflows/contracts/contracts.ts';
import { operationOf } from './cluster-fixture.ts';
import { simulatedDesired } from './simulated-world.ts';
import { useClusters } from './use-clusters.ts';

const { ask, startSimulation, send, until, untilEnded } = useClusters();

test('a recovery after a lost quorum restores the backup, drops later writes, and leads to three voting members', async () => {
  await using world = await startSimulation(50);
  const created = await world.create(simulatedDesired('sim-back', 3, 1));
  const { identity, machines } = created;
  const { uid } = identity;
  await world.write(uid, 'before');
  const { backup } = await ask(workflowTypes.backup, { cluster: 'sim-back', origin: 'manual', actor: 'tester' });
  await world.write(uid, 'after');
  const controlPlanes = machines.filter(({ role }) => role === 'control-plane');
  for (const { name } of controlPlanes.slice(1)) await world.power(uid, name, false);

  const checked = await ask('checkBackup', { cluster: 'sim-back', uid });
  expect(checked).toMatchObject({ id: backup.id, cluster: { uid } });
  const { etcdRevision: _revision, bytes: _bytes, ...restorable } = checked;
  const recover = async () =>
    send('sim-back', 'recover', { backup: restorable, survey: await ask('surveyRecovery', { ...created, backup: checked }) });
  const { operationId: given } = await recover();
  await expect(recover()).rejects.toThrow('Update failed');

  // A cancelled recovery can be repeated.
  await send('sim-back', 'cancel', { operationId: given });
  await until('sim-back', (seen) => operationOf(seen).id === given && operationOf(seen).phase === 'Cancelled');
  const { operationId } = await recover();

  const state = await untilEnded('sim-back', operationId);
  expect(operationOf(state)).toMatchObject({ phase: 'Succeeded' });
  expect(state.recovery).toBeUndefined();
  const held = await world.read(uid);
  expect(held.etcd.values).toMatchObject({ before: 'before' });
  expect(held.etcd.values).not.toHaveProperty('after');
  const old = controlPlanes.map(({ name }) => name);
  expect(held.machines.map(({ name }) => name).filter((name) => old.includes(name))).toEqual(old.slice(0, 1));
  expect(held.etcd.members.map(({ learner }) => learner)).toEqual([false, false, false]);
  expect(held.nodes.map(({ name }) => name).toSorted()).toEqual(state.machines.map(({ name }) => name).toSorted());
  const workers = machines.filter(({ role }) => role === 'worker').map(({ name }) => name);
  expect(state.machines.map(({ name }) => name)).toEqual(expect.arrayContaining(workers));
  await world.write(uid, 'afterwards');
});

test("a recovery from a backup that was taken during a drain removes Slipway's cordons and taints, and keeps a person's", async () => {
  await using world = await startSimulation(50);
  const created = await world.create(simulatedDesired('sim-drained', 1, 2));
  const { uid } = created.identity;
  const nodes = created.machines.map(({ name }) => name);
  const byHand = created.machines.find(({ role }) => role === 'worker')?.name ?? '';
  for (const node of nodes) await world.call('cordonNode', { cluster: uid, node, unschedulable: true, marked: node !== byHand });
  await world.call('taintBreakfix', { cluster: uid, node: byHand });
  await ask(workflowTypes.backup, { cluster: 'sim-drained', origin: 'manual', actor: 'tester' });
  for (const node of nodes) await world.call('cordonNode', { cluster: uid, node, unschedulable: false, marked: true });

  const backup = await ask('checkBackup', { cluster: 'sim-drained', uid });
  const { operationId } = await send('sim-drained', 'recover', { backup, survey: await ask('surveyRecovery', { ...created, backup }) });
  expect(operationOf(await untilEnded('sim-drained', operationId))).toMatchObject({ phase: 'Succeeded' });
  const cordoned = (await world.read(uid)).nodes.filter(({ unschedulable }) => unschedulable);
  expect(cordoned).toMatchObject([{ name: byHand, taints: [] }]);
});
