import { ApplicationFailure } from '@temporalio/common';
import { describe, expect, test } from 'vitest';
import { countCalls, desiredCluster, everyPassToo, isBlocked, operationOf } from './cluster-fixture.ts';
import { kubeadmFailure } from './fake-activities.ts';
import { useClusters } from './use-clusters.ts';

const { startWorld, apply, until, untilEnded } = useClusters();

describe.each(everyPassToo)('notifications (continue-as-new after every reconciliation: %s)', (continueAsNewEveryPass) => {
  const suffix = continueAsNewEveryPass ? '-can' : '';

  test('a Blocked operation causes one notice, and another one when it is Blocked again', async () => {
    const name = `told${suffix}`;
    await using world = await startWorld();
    world.failing.set('runKubeadm', kubeadmFailure);
    const applyManifest = () => apply(desiredCluster(name, 1, 0), { continueAsNewEveryPass });
    await applyManifest();
    const blocked = await until(name, ({ notices = [] }) => notices[0]?.delivery === 'delivered');
    expect(blocked.notices).toMatchObject([
      { kind: 'Blocked', subject: `${name}-create-1`, reasons: expect.arrayContaining(['KubeadmFailedError: kubeadm exited with 1']) },
    ]);
    await applyManifest();
    const again = await until(
      name,
      (state) => isBlocked(state) && state.notices?.[0]?.subject === `${name}-create-2` && state.notices[0].delivery === 'delivered',
    );
    expect(again.notices).toHaveLength(1);
    world.failing.clear();
    await applyManifest();
    expect((await untilEnded(name)).notices).toBeUndefined();
    expect(world.told.map(({ subject }) => subject)).toEqual([`${name}-create-1`, `${name}-create-2`]);
    expect(countCalls(world, 'sendNotice')).toBe(2);
  });

  test('a notice that cannot be delivered does not delay the cluster, and the failure is shown', async () => {
    const name = `deaf${suffix}`;
    await using world = await startWorld();
    world.failing.set('runKubeadm', kubeadmFailure);
    world.hanging.add('sendNotice');
    const applyManifest = () => apply(desiredCluster(name, 1, 0), { continueAsNewEveryPass });
    await applyManifest();
    await until(name, isBlocked);
    await expect.poll(() => countCalls(world, 'sendNotice')).toBe(1);
    world.failing.set('sendNotice', () => ApplicationFailure.nonRetryable('the webhook answered 404'));
    await applyManifest();
    const failed = await until(name, ({ notices = [] }) => notices[0]?.delivery === 'failed');
    expect(failed.notices).toMatchObject([{ subject: `${name}-create-2`, problem: 'the webhook answered 404' }]);
    world.failing.clear();
    await applyManifest();
    expect(operationOf(await untilEnded(name)).phase).toBe('Succeeded');
    world.hanging.clear();
    await expect.poll(() => world.told.length).toBe(1);
  });
});
