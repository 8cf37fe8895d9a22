import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { z } from 'zod';
import { askService } from '../e2e/harness/ask-service.ts';
import { expectSound } from '../e2e/harness/expect-sound.ts';
import type { Interruption } from '../e2e/harness/interruptions.ts';
import { kubectlFor, type Kubectl } from '../e2e/harness/kubectl.ts';
import { writeManifest } from '../e2e/harness/manifest.ts';
import { note } from '../e2e/harness/note.ts';
import { removeMachines } from '../e2e/harness/remove-machines.ts';
import { expectSentinels, writeSentinels, writeTooLate } from '../e2e/harness/sentinels.ts';
import { applyServedWorkload } from '../e2e/harness/served-workload.ts';
import { timeRecovery } from '../e2e/harness/time-recovery.ts';
import { untilTrue } from '../e2e/harness/until.ts';
import { useInstallation } from '../e2e/harness/use-installation.ts';
import { getCluster, getMachines } from '../e2e/harness/views.ts';
import { walkKills } from '../e2e/harness/walk-kills.ts';
import { seed } from '../how-many.ts';

const MINUTE = 60_000;
const installed = useInstallation('recover-full');
let cluster = '';
/** kubectl with the kubeconfig from before the recovery, which must keep working afterwards. */
let kubectl: Kubectl;
let port = 0;
let backup = '';
/** The control plane that survives the first loss. */
let first = '';

const controlPlane = async () =>
  (await getMachines(installed(), cluster)).filter(({ role }) => role === 'control-plane').map(({ name }) => name);
const workers = async () => (await getMachines(installed(), cluster)).filter(({ role }) => role === 'worker').map(({ name }) => name);

/** Waits until each worker serves the test's Service to new connections, and Pods reach it by name. */
async function expectServing(): Promise<void> {
  await kubectl('rollout', 'status', 'deployment/web', '--timeout=50s');
  const client = askService({ kubeconfigFile: join(installed().home.root, `${cluster}.kubeconfig`), port, path: '/', timeoutMs: 5000 });
  onTestFinished(() => client.abort());
  await new Promise((resolve) => setTimeout(resolve, 5000));
  const { requests, failed } = await client.stop();
  expect(requests).toBeGreaterThan(10);
  expect(failed).toEqual([]);
}

/** Checks a cluster after its recovery; `lost` are the control planes that were removed. */
async function expectRecovered(lost: readonly string[], stayed: readonly string[]): Promise<void> {
  const { machines } = await expectSound(installed(), cluster);
  expect(machines.filter(({ name }) => lost.includes(name))).toEqual([]);
  expect(machines.filter(({ role }) => role === 'control-plane')).toHaveLength(3);
  expect(await workers()).toEqual(stayed);
  await expectSentinels(kubectl);
  await expectServing();
}

test('after two of three control planes are lost for good, the cluster is recovered from its backup, and its Service stays available', async () => {
  const installation = installed();
  cluster = installation.clusterName('rec');
  const manifest = await writeManifest(installation, { cluster, controlPlanes: 3, workers: 2 });
  await installation.succeed(['apply', '-f', manifest, '--yes']);
  kubectl = await kubectlFor(installation, cluster);
  const kubeconfigFile = join(installation.home.root, `${cluster}.kubeconfig`);
  port = await applyServedWorkload(installation, kubectl);
  await writeSentinels(kubectl);
  backup = (await installation.succeed(['backup', 'create', cluster])).trim();
  const { createdAt } = z
    .object({ createdAt: z.string() })
    .parse(JSON.parse(await installation.succeed(['backup', 'describe', cluster, backup, '-o', 'json'])));
  await writeTooLate(kubectl);
  const seen = (await kubectl('get', 'configmap', 'too-late', '-o', 'jsonpath={.metadata.resourceVersion}')).trim();
  const [[survivor = '', ...lost], stayed] = [await controlPlane(), await workers()];
  first = survivor;
  const client = askService({ kubeconfigFile, port, path: '/', timeoutMs: 5000 });
  onTestFinished(() => client.abort());

  await removeMachines(lost);
  const recovered = await timeRecovery({ what: 'in place, 3 + 2', installation, cluster, kubectl, lost, members: 3 }, () =>
    installation.run(['recover', `cluster/${cluster}`, '--backup', backup, '--yes', '--reason', 'two machines burnt', '-o', 'wide']),
  );
  expect([recovered.code, recovered.stderr]).toEqual([0, expect.stringContaining(`backup ${backup} is intact`)]);
  const takenAt = createdAt.slice(0, 'YYYY-MM-DDTHH:MM:SS'.length).replace('T', ' ');
  expect(recovered.stderr).toContain(`everything written to the API after ${takenAt} UTC is lost (backup ${backup})`);
  for (const name of lost) expect(recovered.stderr).toContain(`${name} is removed`);
  expect(await controlPlane()).toContain(survivor);
  const { requests, failed, longestGapMs } = await client.stop();
  note(`the Service meanwhile: ${failed.length} of ${requests} requests failed, longest gap ${Math.round(longestGapMs)} ms`);
  await expectRecovered(lost, stayed);
  // A watch from a resourceVersion newer than the backup must get "410 Gone", so that the client lists again instead of missing changes.
  await expect(
    kubectl('get', '--raw', `/api/v1/namespaces/default/configmaps?watch=1&timeoutSeconds=5&resourceVersion=${seen}`),
  ).resolves.toMatch(/"code":410|too old resource version/);
  expect(failed).toEqual([]);
});

test('another worker can join the recovered cluster, and the old kubeconfig still works', async () => {
  const installation = installed();
  const owner = `machinedeployment/${cluster}-md-0`;
  await installation.succeed(['scale', owner, '--cluster', cluster, '--replicas', '3', '--yes']);
  expect(await workers()).toHaveLength(3);
  await expectSound(installation, cluster);
  const again = join(installation.home.root, 'again.kubeconfig');
  await installation.succeed(['get', 'kubeconfig', cluster, '-f', again]);
  await expectServing();
});

/** Points at which the worker is killed, between and during the steps of a recovery. */
const moments: readonly Omit<Interruption, 'signal' | 'afterMs'>[] = [
  { type: 'stopControlPlane', place: 'after' },
  { type: 'deliverSnapshot', place: 'during' },
  { type: 'runKubeadm', withArguments: '"stage":"restore"', place: 'during' },
  { type: 'deleteLostNodes', place: 'before' },
  { type: 'runKubeadm', withArguments: '"stage":"etcd"', place: 'during' },
];
const kills = moments.map((moment, index): Interruption => ({ ...moment, signal: 'SIGKILL', afterMs: 20 + ((seed >> index) % 1500) }));

test('a recovery completes although the Temporal worker is killed between and during its steps, and removes objects newer than the backup', async () => {
  const installation = installed();
  note(`seed ${seed} (SLIPWAY_TEST_SEED repeats it)`);
  await writeTooLate(kubectl);
  // The survivor is newer than the backup.
  const [lost, before] = [[first, ...(await controlPlane()).filter((name) => name !== first)].slice(0, 2), await workers()];
  const nodes = (await kubectl('get', 'nodes', '-o', 'name')).trim().split('\n');
  await removeMachines(lost);
  const reached = await timeRecovery(
    { what: `with ${kills.length} killed workers`, installation, cluster, kubectl, lost, members: 3 },
    () =>
      walkKills(installation, kills, async () => {
        await installation.succeed(['recover', cluster, '--backup', backup, '--yes', '--detach']);
        const isDone = async (): Promise<boolean> => {
          const { operation } = await getCluster(installation, cluster);
          if (operation?.phase === 'Blocked') throw new Error(`Blocked: ${JSON.stringify(operation.evidence)}`);
          return (
            operation?.verb === 'recover' && operation.phase === 'Succeeded' && (await controlPlane()).every((name) => !lost.includes(name))
          );
        };
        await untilTrue('the recovery to end', isDone, { timeoutMs: 12 * MINUTE, everyMs: 1000 });
      }),
  );
  expect(reached).toHaveLength(kills.length);
  expect(nodes).toHaveLength(6);
  // The recovery keeps the two worker Machines that the backup knows, but not the third one, which was added later.
  const stayed = (await workers()).filter((name) => before.includes(name));
  expect(stayed).toHaveLength(2);
  await expectRecovered(lost, stayed);
  const another = await installation.run(['recover', cluster, '--backup', '20260101-000000-aaaaaa', '--yes']);
  expect(another.code).toBe(11);
});
