import { describe, expect, test } from 'vitest';
import { mapOwners } from '../../domain/state/owner.ts';
import { countCalls, desiredCluster, everyPassToo, isBlocked, operationOf, positions, refusedAs } from './cluster-fixture.ts';
import { kubeadmFailure } from './fake-activities.ts';
import { useClusters } from './use-clusters.ts';

const { startWorld, startWithCluster, apply, send, until, handleOf } = useClusters();
const remove = (name: string) => send(name, 'delete', { prepared: [] });

describe.each(everyPassToo)('deleting a cluster (continue-as-new after every reconciliation: %s)', (continueAsNewEveryPass) => {
  const suffix = continueAsNewEveryPass ? '-can' : '';

  test("a delete during a create stops the create's steps, then removes record, infrastructure and secrets in this order", async () => {
    await using world = await startWorld();
    world.hanging.add('waitForSsh');
    const name = `gone${suffix}`;
    await apply(desiredCluster(name, 1, 2), { continueAsNewEveryPass });
    await expect.poll(() => countCalls(world, 'waitForSsh')).toBe(3);
    await remove(name);
    expect(await handleOf(name).result()).toEqual({ outcome: 'deleted' });
    const removal = world.calls.map((call) => call.activity).filter((activity) => /^(delete|mark)/.test(activity));
    expect(removal).toEqual(['markClusterDeleted', 'deleteInfrastructure', 'deleteClusterSecrets']);
    expect(Math.max(...positions(world, 'waitForSsh'))).toBeLessThan(Math.min(...positions(world, 'markClusterDeleted')));
  });

  test('a delete during a create continues even if a step fails instead of being cancelled', async () => {
    await using world = await startWorld();
    world.hanging.add('waitForSsh');
    const name = `torn${suffix}`;
    await apply(desiredCluster(name, 1, 1), { continueAsNewEveryPass });
    await expect.poll(() => countCalls(world, 'waitForSsh')).toBe(2);
    const [step] = (await until(name, ({ steps }) => steps.some(({ kind }) => kind === 'ProvisionMachine'))).steps.filter(
      ({ kind }) => kind === 'ProvisionMachine',
    );
    // Simulates a step that failed at the moment it was cancelled.
    const outcome = { kind: 'blocked', evidence: { at: step?.id ?? '', error: 'SshError', message: 'gone', attempts: 1 } } as const;
    const late = { stepId: step?.id ?? '', generation: step?.generation ?? 0, outcome, phases: [] };
    await remove(name);
    await handleOf(name).signal('stepReport', late);
    expect(await handleOf(name).result()).toEqual({ outcome: 'deleted' });
  });

  test('a delete that is requested twice removes the cluster once', async () => {
    const name = `twice${suffix}`;
    await using world = await startWithCluster(name, 1, 0, { continueAsNewEveryPass });
    world.hanging.add('deleteInfrastructure');
    const first = await remove(name);
    await expect.poll(() => countCalls(world, 'deleteInfrastructure')).toBe(1);
    const second = await remove(name);
    expect([first, second]).toMatchObject([
      { result: 'started', operationId: `${name}-delete-2` },
      { result: 'attached', operationId: `${name}-delete-2` },
    ]);
    await expect(apply(desiredCluster(name, 1, 0))).rejects.toMatchObject(refusedAs('Conflict', 'is being deleted'));
    world.hanging.clear();
    expect(await handleOf(name).result()).toEqual({ outcome: 'deleted' });
    expect(countCalls(world, 'markClusterDeleted')).toBe(1);
  });

  test('a release deletes no infrastructure, cannot become a delete, and continues when it is requested again', async () => {
    await using world = await startWorld();
    const name = `left${suffix}`;
    const desired = mapOwners(desiredCluster(name, 1, 0), (owner) => ({ ...owner, infrastructure: { extraMounts: [], ssh: {} } }));
    await apply(desired, { continueAsNewEveryPass });
    await until(name, ({ phase }) => phase === 'Provisioned');
    world.failing.set('forgetReleasedHosts', kubeadmFailure);
    await send(name, 'release', {});
    await until(name, isBlocked);
    await expect(remove(name)).rejects.toMatchObject(refusedAs('Conflict', 'is being released'));
    world.failing.clear();
    expect(await send(name, 'release', {})).toMatchObject({ result: 'resumed' });
    expect(await handleOf(name).result()).toEqual({ outcome: 'released' });
    const attempt = ['markClusterReleased', 'leaveHosts', 'forgetReleasedHosts'];
    const calls = world.calls.map((call) => call.activity).filter((activity) => /^(delete|mark|leave|forget)/.test(activity));
    expect(calls).toEqual([...attempt, ...attempt, 'deleteClusterSecrets']);
  });

  test('a delete that fails is Blocked, and continues when it is requested again', async () => {
    const name = `stuck${suffix}`;
    await using world = await startWithCluster(name, 1, 0, { continueAsNewEveryPass });
    world.failing.set('deleteInfrastructure', kubeadmFailure);
    await remove(name);
    const blocked = await until(name, isBlocked);
    expect(operationOf(blocked)).toMatchObject({
      verb: 'delete',
      evidence: { at: `cluster/${name}/delete: machines, network and volumes` },
    });
    world.failing.clear();
    expect(await remove(name)).toMatchObject({ result: 'started' });
    expect(await handleOf(name).result()).toEqual({ outcome: 'deleted' });
  });
});
