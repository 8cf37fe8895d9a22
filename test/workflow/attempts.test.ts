import { describe, expect, test } from 'vitest';
import { ActivityGuard } from '../../workers/activity-interceptor.ts';
import { retriedSignal } from '../../workflows/contracts/messages.ts';
import { desiredCluster, runWorkers, workerOptions } from './cluster-fixture.ts';
import { createFakeWorld, type FakeWorld } from './fake-activities.ts';
import { useClusters } from './use-clusters.ts';

const { env, startWorld, apply, create, until, untilEnded, handleOf } = useClusters();

const attemptsOf = (world: FakeWorld, action: string): readonly (number | undefined)[] =>
  world.recorded.journal.filter((entry) => entry.action === action).map(({ attempts }) => attempts);

describe('the journal records the attempts of a step', () => {
  test("a step's journal entry has as many attempts as the Temporal worker reports for its activity", async () => {
    await using world = await startWorld();
    world.hanging.add('waitForSsh');
    await apply(desiredCluster('patient', 1, 0));
    const state = await until('patient', ({ steps }) => steps.some(({ kind }) => kind === 'ProvisionMachine'));
    const step = state.steps.find(({ kind }) => kind === 'ProvisionMachine');
    await expect.poll(() => world.calls.some(({ activity }) => activity === 'waitForSsh')).toBe(true);
    const activityId = step?.id ?? '';
    const handle = handleOf('patient');
    await handle.signal(retriedSignal, { attempt: 4, activityId });
    await handle.signal(retriedSignal, { attempt: 2, activityId });
    world.hanging.clear();
    await untilEnded('patient');
    await expect.poll(() => attemptsOf(world, 'ProvisionMachine')).toEqual([4]);
  });

  test('with a real Temporal worker, the journal counts three attempts for an activity that failed twice, and one for a step without failures', async () => {
    const world = createFakeWorld();
    world.failing.set('waitForSsh', ({ attempt }) => (attempt < 3 ? new Error('connection refused') : undefined));
    const interceptors = {
      activity: [(context: ConstructorParameters<typeof ActivityGuard>[0]) => ({ inbound: new ActivityGuard(context) })],
    };
    const common = { ...workerOptions(env()), interceptors };
    await runWorkers(common, world, async () => {
      await create(desiredCluster('guarded', 1, 0));
      await expect.poll(() => attemptsOf(world, 'ProvisionMachine')).toEqual([3]);
      await expect.poll(() => attemptsOf(world, 'InitControlPlane')).toEqual([1]);
      const init = world.recorded.journal.find(({ action }) => action === 'InitControlPlane');
      expect(init?.phases?.map(({ name }) => name)).toEqual(expect.arrayContaining(['kubeadm init', 'Node ready']));
    });
  });
});
