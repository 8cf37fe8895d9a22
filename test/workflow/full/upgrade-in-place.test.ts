import { expect, test } from 'vitest';
import { knownReleases, newestRelease, releaseBefore } from '../../../api/kubernetes-releases.mjs';
import { untilTrue } from '../../e2e/harness/until.ts';
import { applyAgreed, ofVersion, planOf } from '../agreed-plan.ts';
import { operationOf } from '../cluster-fixture.ts';
import { createWithoutSpare, nodesOf } from '../in-place-fixture.ts';
import { simulatedDesired } from '../simulated-world.ts';
import { useClusters } from '../use-clusters.ts';

const { env, startSimulation, send, until, untilEnded } = useClusters();

test('cancelling an upgrade in place after kubeadm has started lets that Machine finish, and leaves the others as they are', async () => {
  await using world = await startSimulation();
  const name = 'sim-cancel';
  const before = ofVersion(simulatedDesired(name, 1, 1), releaseBefore);
  const { uid } = (await createWithoutSpare(world, before)).identity;
  // Makes ensureMachine hang, which stops the in-place upgrade after kubeadm has run and before the Node is uncordoned.
  await world.hang(uid, 'ensureMachine');
  const { operationId } = await world.apply(ofVersion(before, newestRelease));
  await untilTrue('the new kubelet', async () => (await nodesOf(world, uid)).includes(`${newestRelease} cordoned`));
  await send(name, 'cancel', { operationId });
  await world.heal(uid);
  const state = await until(name, (seen) => operationOf(seen).phase === 'Cancelled');
  expect(state.machines.map(({ version, upgrading }) => ({ version, upgrading }))).toEqual([
    { version: newestRelease },
    { version: releaseBefore },
  ]);
  expect(await nodesOf(world, uid)).toEqual([newestRelease, releaseBefore]);
});

test('without a free host, one apply upgrades three control planes and a worker in place over two minor versions, as planned', async () => {
  await using world = await startSimulation();
  const before = ofVersion(simulatedDesired('sim-place', 3, 1), knownReleases.at(-3) ?? '');
  const created = await createWithoutSpare(world, before);
  const wanted = ofVersion(before, newestRelease);
  const plan = await planOf(env(), wanted);
  expect(plan.steps.filter(({ kind }) => kind === 'UpgradeMachine')).toHaveLength(8);
  const state = await untilEnded(before.name, (await applyAgreed(env(), wanted, plan)).operationId);
  expect(operationOf(state)).toMatchObject({ phase: 'Succeeded', snapshot: expect.any(String) });
  expect(state.machines.map(({ uid, version }) => [uid, version])).toEqual(created.machines.map(({ uid }) => [uid, newestRelease]));
  expect(await nodesOf(world, state.identity.uid)).toEqual(Array(4).fill(newestRelease));
  expect((await world.read(state.identity.uid)).etcd.membersEver).toBe(3);
  expect(await planOf(env(), wanted)).toMatchObject({ action: 'unchanged' });
});
