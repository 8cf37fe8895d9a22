import { expect, test } from 'vitest';
import { newestRelease, releaseBefore } from '../../api/kubernetes-releases.mjs';
import { ofVersion } from './agreed-plan.ts';
import { isBlocked, operationOf } from './cluster-fixture.ts';
import { createWithoutSpare, nodesOf } from './in-place-fixture.ts';
import { simulatedDesired } from './simulated-world.ts';
import { useClusters } from './use-clusters.ts';

const { startSimulation, send, until, untilEnded } = useClusters();

test('an in-place upgrade can be aborted until kubeadm upgrade has started on the only control plane; after that a retry finishes it', async () => {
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
