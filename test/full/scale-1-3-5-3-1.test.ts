import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { z } from 'zod';
import { docker, installationObjects } from '../e2e/harness/docker.ts';
import { expectGone, expectSound } from '../e2e/harness/expect-sound.ts';
import { decodePayloads, dumpHistories, listOpenWorkflows } from '../e2e/harness/histories.ts';
import { findEtcdLeader } from '../e2e/harness/inside-machine.ts';
import { places, type Interruption } from '../e2e/harness/interruptions.ts';
import { leadVictims } from '../e2e/harness/lead-victims.ts';
import { writeManifest } from '../e2e/harness/manifest.ts';
import { note } from '../e2e/harness/note.ts';
import type { Reached } from '../e2e/harness/start-worker-under-test.ts';
import { useInstallation } from '../e2e/harness/use-installation.ts';
import { until, untilTrue } from '../e2e/harness/until.ts';
import { getCluster, getMachines } from '../e2e/harness/views.ts';
import { walkKills } from '../e2e/harness/walk-kills.ts';
import { writeSequence } from '../e2e/harness/write-sequence.ts';
import { seed } from '../how-many.ts';

const MINUTE = 60_000;
const installed = useInstallation('scale-full');

type Phase = Omit<Interruption, 'place' | 'signal' | 'afterMs'>;

/** Activities of a control plane's join, from the creation of its machine to the labels of its Node. */
const joinPhases: readonly Phase[] = [
  { type: 'provisionMachine' },
  { type: 'runKubeadm', withArguments: '"stage":"prepare"' },
  { type: 'waitForHealthyMembers' },
  { type: 'setBackends', inWorkflow: '/join' },
  { type: 'runKubeadm', withArguments: '"stage":"etcd"' },
  { type: 'runKubeadm', withArguments: '"stage":"serve"' },
  { type: 'waitForNode' },
];

const removalPhases: readonly Phase[] = [
  'cordonNode',
  'drainNode',
  'waitForVolumesDetached',
  'setBackends',
  'moveEtcdLeader',
  'stopApiServer',
  'removeEtcdMember',
  'deleteMachine',
  'deleteNode',
].map((type) => ({ type, inWorkflow: '/remove' }));

/** Plans one kill of the Temporal worker for each activity, alternately before, during and after it. `turn` selects which comes first. */
function killsOf(phases: readonly Phase[], turn: number): readonly Interruption[] {
  return phases.map((phase, index) => {
    const place = places[(index + turn + seed) % places.length] ?? 'during';
    // kubeadm runs for seconds, so the kill comes at a random moment during it.
    const afterMs = phase.type === 'runKubeadm' ? 300 + ((seed >> index) % 1000) : (seed >> index) % 200;
    return { ...phase, signal: 'SIGKILL', place, afterMs };
  });
}

test('scaling the control planes 1 → 3 → 5 → 3 → 1 loses no write, even if Temporal workers are killed, etcd leaders removed and a Machine lost', async () => {
  const installation = installed();
  note(`seed ${seed} (SLIPWAY_TEST_SEED repeats it)`);
  const cluster = installation.clusterName('full');
  const owner = `kubeadmcontrolplane/${cluster}-control-plane`;
  const manifest = await writeManifest(installation, { cluster, controlPlanes: 1, workers: 1 });
  await installation.succeed(['apply', '-f', manifest, '--yes']);
  const { uid } = await expectSound(installation, cluster);
  // Writes and polls slowly, because five control planes leave little of two cores, and etcd would miss its deadlines.
  const writer = writeSequence(join(installation.home.root, `${cluster}.kubeconfig`), { pauseMs: 250 });
  onTestFinished(() => writer.abort());

  // Scales with --detach and polls, because a waiting `slipway scale` would complain while the test keeps killing the Temporal worker.
  const scaleTo = async (replicas: number): Promise<void> => {
    await installation.succeed(['scale', owner, '--replicas', String(replicas), '--yes', '--detach']);
    const isDone = async (): Promise<boolean> =>
      (await getCluster(installation, cluster)).operation?.phase === 'Succeeded' && (await controlPlane()).length === replicas;
    await untilTrue(`${replicas} control planes`, isDone, { timeoutMs: 15 * MINUTE, everyMs: 10_000 });
  };
  const controlPlane = async (): Promise<readonly string[]> =>
    (await getMachines(installation, cluster)).filter(({ role }) => role === 'control-plane').map(({ name }) => name);
  /** Runs one stage of the test, prints the longest gap between acknowledged API writes during it, and then checks the cluster. */
  const stretch = async (what: string, run: () => Promise<unknown>): Promise<void> => {
    const since = performance.now();
    await run();
    note(`${what}: longest gap ${Math.round(writer.longestGapMs(since))} ms, ${writer.acknowledged()} writes so far`);
    expect((await expectSound(installation, cluster)).uid).toBe(uid);
    expect(await listOpenWorkflows(await installation.temporal())).toEqual([`cluster/${cluster}`]);
  };
  const killing = async (phases: readonly Phase[], turn: number, run: () => Promise<unknown>): Promise<readonly Reached[]> => {
    const kills = killsOf(phases, turn);
    const reached = await walkKills(installation, kills, run);
    expect(reached).toHaveLength(kills.length);
    return reached;
  };
  const shrinkTo = async (replicas: number): Promise<void> => {
    // Waits until all control planes are healthy, because a scale-down would prefer a Machine whose static Pods are still starting.
    const plan = await until(
      'all components to be healthy',
      async () => {
        const planned = await installation.succeed(['scale', owner, '--replicas', String(replicas), '--dry-run', '-o', 'wide']);
        return planned.includes('not all its components are healthy') ? undefined : planned;
      },
      { everyMs: 2000 },
    );
    const victims = [...plan.matchAll(/^ +- (\S+) +remove /gm)].map(([, name = '']) => name);
    const before = await controlPlane();
    const [via = ''] = before.filter((name) => !victims.includes(name));
    const reached = await leadVictims(victims, via, () => killing(removalPhases, replicas, () => scaleTo(replicas)));
    expect(await controlPlane()).toEqual(before.filter((name) => !victims.includes(name)));
    // Skips Machines whose Temporal worker was killed while it moved etcd's leadership, because the history may then show no move.
    const silent = reached.filter(({ type, place }) => type === 'moveEtcdLeader' && place !== 'before').map(({ workflowId }) => workflowId);
    const telling = victims.filter((name) => !silent.some((workflowId) => workflowId.endsWith(`/${name}/remove`)));
    expect(await movedFrom(telling)).toEqual(telling);
  };
  const replaceLeader = async (harm?: (leader: string) => Promise<unknown>): Promise<void> => {
    const before = await controlPlane();
    const leader = await findEtcdLeader(before[0] ?? '');
    await harm?.(leader);
    await installation.succeed(['delete', 'machine', leader, '--yes']);
    const after = await controlPlane();
    expect(after).toHaveLength(before.length);
    expect(before.filter((name) => !after.includes(name))).toEqual([leader]);
  };
  /** Returns the Machines whose removal has moved etcd's leadership away from them, according to the workflow histories. */
  const movedFrom = async (machines: readonly string[]): Promise<readonly string[]> => {
    const dumps = decodePayloads(await dumpHistories(await installation.temporal(), `cluster/${cluster}/machine/`));
    const removals = z.array(z.object({ workflowId: z.string(), history: z.unknown() })).parse(dumps);
    return machines.filter((name) =>
      removals.some(({ workflowId, history }) => workflowId.endsWith(`/${name}/remove`) && JSON.stringify(history).includes('movedTo')),
    );
  };

  // Repeats the dry run, because its plan ends early while static Pods are still starting.
  const quorums = '2 voters, quorum 2, tolerates no failure → 3 voters, quorum 2, tolerates 1 failure';
  const isForeseen = async () =>
    (await installation.succeed(['scale', owner, '--replicas', '3', '--dry-run', '-o', 'wide'])).includes(quorums);
  await untilTrue('a plan that shows the quorum', isForeseen, { everyMs: 1000 });
  expect(await controlPlane()).toHaveLength(1);

  await stretch('1 → 3', () => killing(joinPhases, 0, () => scaleTo(3)));
  await stretch('the running leader replaced', () => replaceLeader());
  await stretch('3 → 5', () => killing(joinPhases, 1, () => scaleTo(5)));
  await stretch('the leader’s container removed by force, and replaced', () =>
    replaceLeader((leader) => docker.getContainer(leader).remove({ force: true })),
  );
  await stretch('5 → 3', () => shrinkTo(3));
  await stretch('3 → 5, taken back at once', async () => {
    const before = await controlPlane();
    await installation.succeed(['scale', owner, '--replicas', '5', '--yes', '--detach']);
    await scaleTo(3);
    expect(await controlPlane()).toHaveLength(3);
    note(`of ${before.join(', ')} stayed ${(await controlPlane()).join(', ')}`);
  });
  await stretch('3 → 1', () => shrinkTo(1));

  const longest = writer.longestGapMs();
  const { acknowledged, lost } = await writer.stop();
  note(`${acknowledged} writes acknowledged, ${lost.length} lost, longest gap of all ${Math.round(longest)} ms`);
  expect(lost).toEqual([]);
  const { volumes } = await installationObjects(await installation.storeId());
  expect(volumes).toHaveLength(2);
  await installation.succeed(['delete', 'cluster', cluster, '--yes']);
  await expectGone(installation, cluster);
});
