import { expect, test } from 'vitest';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { knownReleases, newestRelease, releaseBefore } from '../../api/kubernetes-releases.mjs';
import { untilTrue } from '../e2e/harness/until.ts';
import { isFull } from '../how-many.ts';
import { applyAgreed, ofVersion, planOf } from './agreed-plan.ts';
import { isBlocked, operationOf } from './cluster-fixture.ts';
import { simulatedDesired, type SimulatedWorld } from './simulated-world.ts';
import { useClusters } from './use-clusters.ts';

const { env, startSimulation, send, until, untilEnded } = useClusters();

async function createWithoutSpare(world: SimulatedWorld, desired: DesiredCluster) {
  const created = await world.create(desired);
  await world.call('control/setFreeMachines', { cluster: created.identity.uid, count: 0 });
  return created;
}

/** Returns the kubelet's version of each Node, followed by " cordoned" if it takes no Pods. */
const nodesOf = async (world: SimulatedWorld, uid: string) =>
  (await world.read(uid)).nodes.map((node) => `${String(node['version'])}${node['unschedulable'] === true ? ' cordoned' : ''}`);

test('an abort takes an upgrade back until kubeadm upgrade has started on the only control plane; after that a retry finishes it', async () => {
  await using world = await startSimulation();
  const name = 'sim-return';
  const before = ofVersion(simulatedDesired(name, 1, 1), releaseBefore);
  const created = await createWithoutSpare(world, before);
  const { uid } = created.identity;
  const blockAt = async (phase: string) => {
    await world.fail(uid, `kubeadm/${phase}`, 'it does not work');
    await world.apply(ofVersion(before, newestRelease));
    await until(name, isBlocked);
    await world.heal(uid);
  };

  await blockAt('node-preflight');
  const back = await untilEnded(name, (await send(name, 'resume', { how: 'abort' })).operationId);
  expect(operationOf(back).phase).toBe('Succeeded');
  expect(back.machines.map(({ etcd: _read, ...machine }) => machine)).toEqual(created.machines);
  expect(await world.read(uid)).toMatchObject({ uploadedVersion: releaseBefore });
  expect(await nodesOf(world, uid)).toEqual([releaseBefore, releaseBefore]);

  await blockAt('node');
  await expect(send(name, 'resume', { how: 'abort' })).rejects.toMatchObject({
    cause: { message: expect.stringContaining('point of no return') },
  });
  const state = await untilEnded(name, (await send(name, 'resume', { how: 'retry' })).operationId);
  expect(operationOf(state).phase).toBe('Succeeded');
  expect(await nodesOf(world, uid)).toEqual([newestRelease, newestRelease]);
});

// Only `npm run test:full` defines these slow tests, because a skipped test counts as failed.
if (isFull) {
  test('a cancel after the start of kubeadm lets that Machine finish, and leaves the others as they are', async () => {
    await using world = await startSimulation();
    const name = 'sim-cancel';
    const before = ofVersion(simulatedDesired(name, 1, 1), releaseBefore);
    const { uid } = (await createWithoutSpare(world, before)).identity;
    // The step calls ensureMachine between kubeadm and the uncordon.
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

  test('without a free machine, one apply upgrades 3 + 1 Machines in place over two minor versions, as planned', async () => {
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
}
