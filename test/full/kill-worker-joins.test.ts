import { expect, test } from 'vitest';
import { expectGone, expectSound } from '../e2e/harness/expect-sound.ts';
import { activityTypes, dumpHistories } from '../e2e/harness/histories.ts';
import { countUnitStarts } from '../e2e/harness/inside-machine.ts';
import type { Interruption } from '../e2e/harness/interruptions.ts';
import { writeManifest } from '../e2e/harness/manifest.ts';
import { note } from '../e2e/harness/note.ts';
import { useInstallation } from '../e2e/harness/use-installation.ts';
import { walkKills } from '../e2e/harness/walk-kills.ts';
import { seed } from '../how-many.ts';

const installed = useInstallation('kill-worker-joins');

const inJoins = { signal: 'SIGKILL', inWorkflow: '/join' } as const;
const kills: readonly Interruption[] = [
  { ...inJoins, type: 'waitForHealthyMembers', place: 'after', afterMs: 0 },
  // Kills the worker at about the time when the new etcd member is a learner, the riskiest moment of a join.
  { ...inJoins, type: 'runKubeadm', place: 'during', afterMs: 400 + (seed % 2000) },
  { ...inJoins, type: 'setBackends', place: 'before', afterMs: 0 },
  { ...inJoins, type: 'waitForNode', place: 'during', afterMs: 200 },
];

test('control planes join although the Temporal worker is killed in every activity of a join', async () => {
  const installation = installed();
  note(`seed ${seed} (SLIPWAY_TEST_SEED repeats it)`);
  const cluster = installation.clusterName('kj');
  const manifest = await writeManifest(installation, { cluster, controlPlanes: 3, workers: 0 });
  const reached = await walkKills(installation, kills, () =>
    installation.succeed(['apply', '--yes', '-f', manifest, '--on-failure', 'block']),
  );
  const joins = (await dumpHistories(await installation.temporal(), `cluster/${cluster}`)).filter(
    ({ type }) => type === 'joinMachine' || type === 'prepareControlPlane',
  );
  expect(reached.map(({ type }) => type).toSorted()).toEqual(activityTypes(joins));
  const { machines } = await expectSound(installation, cluster);
  const starts = await Promise.all(machines.map(({ name }) => countUnitStarts(name, 'slipway-kubeadm-')));
  // kubeadm runs once on the first control plane, and three times on each joining one: to prepare it, add etcd and start the API server.
  expect(starts.toSorted((a, b) => a - b)).toEqual([1, 3, 3]);
  await installation.succeed(['delete', 'cluster', cluster, '--yes']);
  await expectGone(installation, cluster);
});
