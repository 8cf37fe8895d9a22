import { join } from 'node:path';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { newestRelease, releaseBefore } from '../../api/kubernetes-releases.mjs';
import { flannelImage, versions } from '../../api/versions.mjs';
import { platformOf } from '../../config/tool-paths.mjs';
import { docker } from '../../setup/docker-cli.mjs';
import { provideGo } from '../../setup/go-toolchain.mjs';
import { flannelPart } from '../../setup/part-companions.mjs';
import { isPresent, obtainPart, programPath } from '../../setup/part-sources.mjs';
import { askService } from '../e2e/harness/ask-service.ts';
import { readInside } from '../e2e/harness/docker.ts';
import { expectSound } from '../e2e/harness/expect-sound.ts';
import { kubectlFor } from '../e2e/harness/kubectl.ts';
import { ofVersion, writeManifest } from '../e2e/harness/manifest.ts';
import { note } from '../e2e/harness/note.ts';
import { removeMachines } from '../e2e/harness/remove-machines.ts';
import { applyServedWorkload, serviceUrl } from '../e2e/harness/served-workload.ts';
import { until } from '../e2e/harness/until.ts';
import { useInstallation } from '../e2e/harness/use-installation.ts';
import { getMachines } from '../e2e/harness/views.ts';

/** The flannel of clusters that Slipway's first releases made. */
const oldVersion = 'v0.28.4';
const oldImage = flannelImage.replace(versions.flannel, oldVersion);
/** Shell expression for flanneld's folder in /proc. It picks the oldest process, because a forked child briefly has the same name. */
const flanneld = '/proc/$(pgrep --oldest --exact flanneld)';
const installed = useInstallation('flannel');
let cluster = '';
let backup = '';

afterAll(() => docker(['image', 'rm', '--force', oldImage]));

const namesOf = async (name: string) => (await getMachines(installed(), name)).map((machine) => machine.name);

async function apply(workers: number, controlPlaneVersion: string): Promise<void> {
  const spec = { ...ofVersion(releaseBefore), KubeadmControlPlane: { version: controlPlaneVersion } };
  await installed().succeed(['apply', '-f', await writeManifest(installed(), { cluster, workers, spec }), '--yes']);
}

/** Returns the version of the flannel process on each Machine, once the DaemonSet is rolled out. */
async function runningVersions(name: string): Promise<readonly string[]> {
  const kubectl = await kubectlFor(installed(), name);
  await until('flannel to be rolled out', () => kubectl('-n', 'kube-flannel', 'rollout', 'status', 'daemonset/flannel', '--timeout=10s'));
  return Promise.all((await namesOf(name)).map((machine) => readInside(machine, `${flanneld}/exe --version 2>&1`)));
}

/** Builds the old flannel, and makes its image in the Docker engine from the files of the current image on `machine`. */
async function makeOldImage(machine: string): Promise<void> {
  const part = flannelPart(platformOf('linux'), oldVersion);
  if (!isPresent(part)) {
    const go = await provideGo();
    await obtainPart({
      part,
      source: 'build',
      go: async () => go,
      log: join(installed().home.root, 'go.log'),
      detail: () => {},
      warn: () => {},
    });
  }
  const archive = join(installed().home.root, 'flannel.tar');
  await readInside(machine, `mkdir /var/old && tar -C ${flanneld}/root --one-file-system -c . | tar -C /var/old -x`);
  await docker(['cp', programPath(part, 'flanneld'), `${machine}:/var/old/opt/bin/flanneld`]);
  await readInside(machine, 'tar -C /var/old --exclude=./run/* --exclude=./var/run/* -cf /var/old.tar .');
  await docker(['cp', `${machine}:/var/old.tar`, archive]);
  await docker(['import', '--change', 'ENTRYPOINT ["/opt/bin/flanneld"]', archive, oldImage]);
}

test('a cluster with an old flannel gets a Ready Node from a Machine image that has only the new flannel', async () => {
  const installation = installed();
  cluster = installation.clusterName('fl');
  await apply(1, releaseBefore);
  // Gives the cluster the state in which an older Slipway has left it: it runs the old flannel, and no Machine has the new one.
  const machines = await namesOf(cluster);
  await makeOldImage(machines[0] ?? '');
  await installation.succeed(['image', 'load', oldImage, '--cluster', cluster]);
  const kubectl = await kubectlFor(installation, cluster);
  await kubectl('-n', 'kube-flannel', 'set', 'image', 'daemonset/flannel', `flanneld=${oldImage}`);
  expect(await runningVersions(cluster)).toEqual([oldVersion, oldVersion]);
  for (const machine of machines) await readInside(machine, `ctr -n k8s.io images rm ${flannelImage}`);

  await apply(2, releaseBefore);
  await expectSound(installation, cluster);
  expect(await namesOf(cluster)).toEqual(expect.arrayContaining(machines));
  expect(await runningVersions(cluster)).toEqual(Array(3).fill(oldVersion));
  backup = (await installation.succeed(['backup', 'create', cluster])).trim();
});

test('an upgrade of the control plane gives all Nodes the new flannel, and no request of a Pod to a Service fails', async () => {
  const installation = installed();
  const kubectl = await kubectlFor(installation, cluster);
  const port = await applyServedWorkload(installation, kubectl);
  // The Service has a Pod on each worker, and each of them sends requests to the Service, so half of the requests cross Nodes.
  const client = askService({
    kubeconfigFile: join(installation.home.root, `${cluster}.kubeconfig`),
    port,
    path: `/fetch?url=${encodeURIComponent(serviceUrl)}`,
    timeoutMs: 12_000,
  });
  onTestFinished(() => client.abort());

  await apply(2, newestRelease);
  const after = await runningVersions(cluster);
  const { requests, failed, longestGapMs } = await client.stop();
  note(`${failed.length} of ${requests} requests failed, longest gap ${Math.round(longestGapMs)} ms`);

  expect(await installation.succeed(['history', cluster, '-o', 'json'])).toContain('"flannel version"');
  expect(after).toEqual(Array(3).fill(versions.flannel));
  expect(failed).toEqual([]);
  expect(requests).toBeGreaterThan(100);
  await expectSound(installation, cluster);
});

test('a backup with the old flannel gives Ready Nodes although no Machine has that flannel any more', async () => {
  const installation = installed();
  await removeMachines(await namesOf(cluster));
  const name = installation.clusterName('fl2');
  await installation.succeed(['recover', `cluster/${name}`, '--from', backup, '--yes']);
  await expectSound(installation, name);
  expect(await runningVersions(name)).toEqual(Array(3).fill(versions.flannel));
});
