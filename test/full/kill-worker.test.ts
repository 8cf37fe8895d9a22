import { expect, onTestFinished, test } from 'vitest';
import { runningRecord } from '../../client/local/process-record.ts';
import { createUnderKills } from '../e2e/harness/create-under-kills.ts';
import { deleteAlone } from '../e2e/harness/delete-alone.ts';
import { engineTime, readEngineEvents } from '../e2e/harness/engine-events.ts';
import { expectGone, expectSound } from '../e2e/harness/expect-sound.ts';
import type { Installation } from '../e2e/harness/installation.ts';
import { chooseKills, inMidstOfKubeadm } from '../e2e/harness/interruptions.ts';
import { killProcess } from '../e2e/harness/local-processes.ts';
import { writeManifest } from '../e2e/harness/manifest.ts';
import { note } from '../e2e/harness/note.ts';
import { listLeftovers, openInstallationStore } from '../e2e/harness/store.ts';
import { startWorkerUnderTest, type Announcement, type Reached, type WorkerUnderTest } from '../e2e/harness/start-worker-under-test.ts';
import { until } from '../e2e/harness/until.ts';
import { useInstallation } from '../e2e/harness/use-installation.ts';
import { activityTypes, dumpHistories } from '../e2e/harness/histories.ts';
import { seed } from '../how-many.ts';

const installed = useInstallation('kill-worker');

/** Types of the activities that every cluster create runs. */
const inEveryCreate = [
  'admitCluster',
  'allocateNewCluster',
  'ensureInfrastructure',
  'installNetworkAddon',
  'provisionMachine',
  'runKubeadm',
  'setBackends',
  'waitForApiServer',
  'waitForNode',
];

test('a create completes although its Temporal worker is killed in every type of activity that it runs', async () => {
  const installation = installed();
  const size = { controlPlanes: 3, workers: 1 };
  const cluster = installation.clusterName('ref');
  await installation.succeed(['apply', '--yes', '-f', await writeManifest(installation, { cluster, ...size })]);
  const types = activityTypes(await dumpHistories(await installation.temporal(), `cluster/${cluster}`));
  expect(types).toEqual(expect.arrayContaining(inEveryCreate));
  await deleteAlone(installation, cluster);

  const kills = chooseKills({ types, always: inMidstOfKubeadm, seed });
  note(`seed ${seed} (SLIPWAY_TEST_SEED repeats it): ${kills.map(({ type, place }) => `${place} ${type}`).join(', ')}`);
  expect(await createUnderKills(installation, size, kills)).toEqual(expect.arrayContaining([...types]));
});

test('a Temporal worker that resumes its work after the cluster was deleted creates nothing', async () => {
  const installation = installed();
  const cluster = installation.clusterName('late');
  const manifest = await writeManifest(installation, { cluster, controlPlanes: 1, workers: 0 });
  await endWorker(installation);
  const late = await startWorkerUnderTest(installation, [{ type: 'provisionMachine', place: 'before', signal: 'SIGSTOP', afterMs: 0 }]);
  onTestFinished(() => late.signal('SIGKILL'));

  const applied = installation.succeed(['apply', '--yes', '-f', manifest, '--on-failure', 'block']);
  const { workflowId } = await Promise.race([until('the first worker to stop', () => findReached(late)), applied.then(neverStopped)]);
  note(`worker ${late.pid} stopped before the effect of provisionMachine (${workflowId}); another one takes over`);
  await startWorkerUnderTest(installation, []);
  await applied;
  const { uid, machines } = await expectSound(installation, cluster);
  const deletedFrom = await engineTime();
  await deleteAlone(installation, cluster);

  const { store } = await openInstallationStore(installation);
  const before = await untilAtRest(() => store.list(''));
  const since = await engineTime();
  late.signal('SIGCONT');
  const { outcome } = await until('the activity to end in the late worker', () => late.announcements.find(isEnd));
  note(`the late worker's provisionMachine ended: ${outcome}`);
  expect(outcome).toContain('has been deleted');
  // First checks that Docker's events show the cluster's removal. That proves that an empty list of later events really means that nothing
  // was created.
  expect(await readEngineEvents({ since: deletedFrom, until: since, cluster })).toContain(`container destroy ${machines[0]?.name}`);
  expect(await readEngineEvents({ since, until: await engineTime(), cluster })).toEqual([]);
  expect(await store.list('')).toEqual(before);
  expect(await listLeftovers(installation, uid)).toEqual([]);
  await expectGone(installation, cluster);
});

/** Polls the store's keys until they stop changing, because the Temporal worker may still be recording a delete. Returns the keys. */
async function untilAtRest(list: () => Promise<readonly string[]>): Promise<readonly string[]> {
  let before = await list();
  return until(
    'the store to be at rest',
    async () => {
      const [last, now] = [before, await list()];
      before = now;
      return now.join('\n') === last.join('\n') ? now : undefined;
    },
    { everyMs: 1000 },
  );
}

/** Kills the running Temporal worker, so that the worker that the test starts next gets all tasks. */
async function endWorker({ home }: Installation): Promise<void> {
  const worker = runningRecord(home, 'worker');
  if (worker !== undefined) await killProcess(worker);
}

function findReached({ announcements }: WorkerUnderTest): Reached | undefined {
  return announcements.find((announcement) => announcement.event === 'reached');
}

function neverStopped(): never {
  throw new Error('the create went through although its worker was to stop');
}

function isEnd(announcement: Announcement): announcement is Extract<Announcement, { event: 'ended' }> {
  return announcement.event === 'ended';
}
