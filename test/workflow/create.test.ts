import { describe, expect, test } from 'vitest';
import { countCalls, desiredCluster, everyPassToo, isBlocked, operationOf, positions } from './cluster-fixture.ts';
import { kubeadmFailure } from './fake-activities.ts';
import { useClusters } from './use-clusters.ts';

const { startWorld, apply, create, until, untilEnded } = useClusters();

describe.each(everyPassToo)('creating a cluster (continue-as-new after every reconciliation: %s)', (continueAsNewEveryPass) => {
  const suffix = continueAsNewEveryPass ? '-can' : '';

  test('three control planes join one after the other, while worker Machines join in parallel', async () => {
    await using world = await startWorld();
    const name = `ha${suffix}`;
    const accepted = await apply(desiredCluster(name, 3, 2), { continueAsNewEveryPass });
    expect(accepted).toMatchObject({ operationId: `${name}-create-1`, result: 'started', revision: 1 });
    const state = await untilEnded(name);
    expect(operationOf(state).phase).toBe('Succeeded');
    expect(state.phase).toBe('Provisioned');
    expect(state.machines.map((machine) => machine.phase)).toEqual(Array(5).fill('Running'));
    expect(new Set(state.machines.map((machine) => machine.address)).size).toBe(5);

    // The next control plane joins after the one before has its etcd member and load balancer backend.
    const stages = world.calls.flatMap(({ stage }) => stage ?? []);
    expect(stages.toSorted()).toEqual(['etcd', 'etcd', 'init', 'join', 'join', 'prepare', 'prepare', 'serve', 'serve']);
    const turns = positions(world, 'waitForHealthyMembers');
    expect(turns).toHaveLength(2);
    expect(positions(world, 'setBackends').filter((index) => index < (turns[1] ?? 0))).toHaveLength(2);
    const members = world.calls.flatMap(({ stage }, index) => (stage === 'etcd' ? [index] : []));
    expect(members.filter((index) => index < (turns[1] ?? 0))).toHaveLength(1);
  });

  test('a cluster is recorded in the store before anything is created, and its journal gets an entry for each command and step', async () => {
    await using world = await startWorld();
    const name = `recorded${suffix}`;
    await create(desiredCluster(name, 1, 1), { continueAsNewEveryPass });
    await expect.poll(() => world.recorded.journal.some(({ id }) => id === `${name}-create-1/ended`)).toBe(true);
    expect(world.calls[0]?.activity).toBe('recordCluster');
    const steps = world.recorded.journal.filter(({ kind }) => kind === 'step').map(({ action }) => action);
    // Compares sets, because after continue-as-new the workflow may send journal entries again. The real store keeps each ID once.
    expect(new Set(steps)).toEqual(
      new Set(['EnsureInfrastructure', 'ProvisionMachine', 'InitControlPlane', 'JoinWorker', 'InstallAddons']),
    );
    expect(world.recorded.state?.phase).toBe('Provisioned');
  });

  test('a control plane whose API server starts slowly does not delay the next control plane from joining etcd', async () => {
    await using world = await startWorld();
    const name = `slow${suffix}`;
    world.hanging.add('runKubeadm serve');
    await apply(desiredCluster(name, 3, 0), { continueAsNewEveryPass });
    const serving = () => world.calls.filter(({ stage }) => stage === 'serve').length;
    const state = await until(name, () => serving() === 2);
    expect(operationOf(state).phase).toBe('Running');
    // Each call that sets the load balancer's backends includes the earlier backends, so that none is removed again.
    expect(positions(world, 'setBackends')).toHaveLength(3);
    world.hanging.clear();
    await untilEnded(name);
  });

  test.each([
    // The stage "prepare" of kubeadm join does not change etcd's membership, so no member has to be removed.
    { stage: 'prepare', repaired: ['prepare', 'resetMachine', 'writeBootstrapData', 'prepare', 'waitForHealthyMembers', 'etcd', 'serve'] },
    {
      stage: 'etcd',
      repaired: [
        'etcd',
        'removeStaleEtcdMember',
        'resetMachine',
        'writeBootstrapData',
        'prepare',
        'waitForHealthyMembers',
        'etcd',
        'serve',
      ],
    },
    // If the stage "serve" fails, the Machine's etcd member already votes and is kept, so Slipway repeats only that stage.
    { stage: 'serve', repaired: ['serve', 'serve'] },
    // The failed join may have left a Ready Node, which must be deleted because kubeadm refuses to join under its name.
    { stage: 'join', repaired: ['join', 'resetMachine', 'deleteNode', 'writeBootstrapData', 'join'] },
  ])(
    'if kubeadm join fails once in its stage "$stage", Slipway cleans up as far as needed and runs the stage again',
    async ({ stage, repaired }) => {
      await using world = await startWorld();
      const name = `flaky-${stage}${suffix}`;
      const tries = () => world.calls.filter((call) => call.stage === stage);
      world.failing.set('runKubeadm', (call) => (call.stage === stage && tries().length === 1 ? kubeadmFailure() : undefined));
      const state = await create(stage === 'join' ? desiredCluster(name, 1, 1) : desiredCluster(name, 3, 0), { continueAsNewEveryPass });
      expect(operationOf(state).phase).toBe('Succeeded');
      const failed = tries()[0]?.machine;
      const calls = world.calls.filter((call) => call.machine === failed).map((call) => call.stage ?? call.activity);
      expect(calls.slice(calls.indexOf(stage), calls.indexOf('waitForNode'))).toEqual(repaired);
    },
  );

  test("if a joining control plane's API server fails to start, the retry keeps the Machine and its etcd member", async () => {
    await using world = await startWorld();
    const name = `member${suffix}`;
    world.failing.set('runKubeadm', (call) => (call.stage === 'serve' ? kubeadmFailure() : undefined));
    await apply(desiredCluster(name, 3, 0), { continueAsNewEveryPass });
    // Waits until both control-plane joins have failed, because a late failure of the second would block the resumed operation again.
    const blocked = await until(name, (state) => isBlocked(state) && state.steps.every((step) => step.state !== 'Running'));
    expect(operationOf(blocked).evidence?.at).toContain('/join: kubeadm join: API server (attempt 3 of 3)');
    world.failing.clear();
    const state = await create(desiredCluster(name, 3, 0), { continueAsNewEveryPass });
    expect(operationOf(state).phase).toBe('Succeeded');
    for (const activity of ['removeStaleEtcdMember', 'resetMachine']) expect(countCalls(world, activity)).toBe(0);
    expect(countCalls(world, 'renewKubeletCredential')).toBeGreaterThan(0);
    expect(world.calls.filter((call) => call.stage === 'etcd')).toHaveLength(2);
  });

  test('resuming a create only waits for a Machine that has already joined, without running kubeadm again', async () => {
    await using world = await startWorld();
    const name = `unready${suffix}`;
    world.failing.set('waitForNode', kubeadmFailure);
    await apply(desiredCluster(name, 1, 0), { continueAsNewEveryPass });
    const blocked = await until(name, isBlocked);
    expect(operationOf(blocked).evidence?.at).toContain('/init: Node ready');
    world.failing.clear();
    const state = await create(desiredCluster(name, 1, 0), { continueAsNewEveryPass });
    expect(operationOf(state).phase).toBe('Succeeded');
    expect(countCalls(world, 'runKubeadm')).toBe(1);
  });
});

test("a cluster with 60 worker Machines is created completely, and the journal records each worker's join", async () => {
  await using world = await startWorld();
  const state = await create(desiredCluster('many', 1, 60));
  expect(state.machines.filter(({ phase }) => phase === 'Running')).toHaveLength(61);
  await expect.poll(() => world.recorded.journal.filter(({ action }) => action === 'JoinWorker')).toHaveLength(60);
});
