import { expect, test } from 'vitest';
import type { HostActivities } from '../../activities/all.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { mapOwners } from '../../domain/state/owner.ts';
import { healthyFacts } from '../healthy-facts.ts';
import { isBlocked, namesOf, operationOf, poolOf } from './cluster-fixture.ts';
import { createFakeWorld } from './fake-activities.ts';
import { useClusters } from './use-clusters.ts';
import { openingIn, waitsForWindow } from './windows-fixture.ts';

const { apply, ask, create, send, startWithCluster, until, untilEnded } = useClusters();

const [old, good, bad] = ['a'.repeat(64), 'b'.repeat(64), 'c'.repeat(64)];
const withImage = (desired: DesiredCluster, commit: string, timeoutMs = 60_000): DesiredCluster =>
  mapOwners(desired, (wanted) => ({ ...wanted, hostImage: { url: 'http://images.example', commit, timeoutMs } }));
const imageSteps = ({ steps }: ClusterState) => steps.filter(({ kind }) => kind === 'UpdateImage');

/** Starts a cluster whose hosts run the old image. A Node is not Ready while its host runs the bad one. */
async function start(name: string, controlPlanes: number) {
  const hosts = new Map<string, { commit: string; kept: string }>();
  const booted: string[] = [];
  const host: Pick<HostActivities, 'changeImage' | 'waitForKubelet'> = {
    async changeImage({ machine, image, part }) {
      const own = hosts.get(machine.name) ?? { commit: old, kept: old };
      hosts.set(machine.name, own);
      if (part === 'boot') booted.push(machine.name);
      own.commit = part === 'boot' ? image.commit : part === 'go back' ? own.kept : own.commit;
      if (part === 'keep') own.kept = own.commit;
      return { commit: own.commit, isTrial: own.commit !== own.kept, bootId: '' };
    },
    waitForKubelet: async ({ machine }) => (hosts.get(machine.name)?.commit === bad ? { missing: 'its Node' } : {}),
  };
  const world = await startWithCluster(name, controlPlanes, 2, { world: createFakeWorld({ host }) });
  const before = await create(withImage(world.created.desired, old));
  return Object.assign(world, { booted, before, images: () => [...new Set([...hosts.values()].map(({ commit }) => commit))] });
}

test('a new image goes to one host at a time, workers first, as its plan shows, and replaces no Machine', async () => {
  await using world = await start('image-good', 3);
  expect(world.calls.filter(({ activity }) => activity === 'drainNode')).toEqual([]);
  const desired = withImage(world.before.desired, good);
  const plan = await ask('planCluster', { cluster: desired.name, command: 'apply', request: { desired } });
  const done = await create(desired);
  const order = [...namesOf(world.before, 'worker'), ...namesOf(world.before, 'control-plane')];
  expect(operationOf(done).phase).toBe('Succeeded');
  expect([world.booted, plan.steps.map(({ machine }) => machine), world.images()]).toEqual([order, order, [good]]);
  const steps = imageSteps(done);
  expect(steps.filter((step, index) => step.startedAt < (steps[index - 1]?.endedAt ?? 0))).toEqual([]);
  expect(
    steps
      .at(-1)
      ?.phases.map(({ name }) => name)
      .join(', '),
  ).toBe(
    'download image, cordon, drain, volumes detached, preflight, etcd leader, deploy image, boot image once, Node back, keep image, uncordon',
  );
});

test('a bad image is taken back, and no other host gets it, also after a retry, a cancel and a scale', async () => {
  const name = 'image-bad';
  await using world = await start(name, 1);
  const [first] = namesOf(world.before, 'worker');
  const { operationId } = await apply(withImage(world.before.desired, bad));
  expect(operationOf(await until(name, isBlocked)).evidence?.message).toMatch(
    /still waited for its Node. It runs image aaaaaaaaaaaa again/,
  );
  await send(name, 'resume', { how: 'retry' });
  await until(name, isBlocked);
  await send(name, 'cancel', { operationId });
  await untilEnded(name, operationId);
  await untilEnded(name, (await send(name, 'scale', { owner: poolOf(name), replicas: 3 })).operationId);
  expect([world.booted, world.images()]).toEqual([[first, first], [old]]);

  const undone = await send(name, 'undo', { target: { revision: 2, desired: world.before.desired } });
  const done = await untilEnded(name, undone.operationId);
  expect(done.machines.map(({ hostImage, failedImage, cordonedForPatch }) => [hostImage, failedImage, cordonedForPatch])).toEqual(
    done.machines.map(() => [old, undefined, undefined]),
  );
});

test('an image is not kept while a ClusterCheck fails on it', async () => {
  const name = 'image-check';
  await using world = await start(name, 1);
  const checks = [{ name: 'shop', objects: { apiVersion: 'v1', kind: 'Pod' }, expression: 'true', timeoutMs: 60_000 }];
  world.facts = (machines) => ({
    ...healthyFacts(machines),
    checks: [{ name: 'shop', problems: world.images().includes(good) ? ['Pod web fails'] : [] }],
  });
  await apply({ ...withImage(world.before.desired, good, 1), checks });
  expect(operationOf(await until(name, isBlocked)).evidence?.message).toContain('ClusterCheck shop did not pass: Pod web fails');
  expect([world.booted.length, world.images()]).toEqual([1, [old]]);
});

test('a new image waits for a maintenance window, and a new Machine does not', async () => {
  const name = 'image-window';
  await using world = await start(name, 1);
  await apply(openingIn(600, withImage(world.before.desired, good)));
  await until(name, waitsForWindow);
  const grown = await untilEnded(name, (await send(name, 'scale', { owner: poolOf(name), replicas: 3 })).operationId);
  expect(world.booted).toEqual(namesOf(grown, 'worker').slice(2));
});
