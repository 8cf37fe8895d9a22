import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { newestRelease, releaseBefore } from '../../../api/kubernetes-releases.mjs';
import { docker, readInside } from '../../e2e/harness/docker.ts';
import { getNodes, kubectlFor } from '../../e2e/harness/kubectl.ts';
import { note } from '../../e2e/harness/note.ts';
import { untilTrue } from '../../e2e/harness/until.ts';
import { useInstallation } from '../../e2e/harness/use-installation.ts';
import { getMachines } from '../../e2e/harness/views.ts';
import { applyObjects, makeLocalVolume, readerOf, untilPodRuns } from '../../e2e/harness/workload.ts';
import { writeSequence } from '../../e2e/harness/write-sequence.ts';
import { apiServerArgument, heldByControlPlanes, kubeadmSpec, startHomeLab, type Edits } from './home-lab.ts';
import { startRelease } from '../last-release.ts';
import { findCutOffPods } from './pod-traffic.ts';

const installed = useInstallation('grow', {}, { isUp: false });

test(
  'a cluster that 0.2.0 made on one host grows to three, changes, survives the loss of each, and goes back',
  { timeout: 40 * 60_000 },
  async () => {
    const installation = installed();
    const { root } = installation.home;
    const cluster = installation.clusterName('lab');
    const lab = await startHomeLab(root, { count: 3, label: 'grow' });
    onTestFinished(lab[Symbol.asyncDispose]);
    const address = lab.freeAddress(200);

    const { released, upgrade } = await startRelease(installation, 'd916cd7a', ['--only', 'hosts', '--kubernetes-version', releaseBefore]);
    await released(lab.importHosts);
    const generated = await released(['generate', 'cluster', cluster, '--infrastructure', 'ssh', '--kubernetes-version', releaseBefore]);
    await released(await lab.write(generated));
    await upgrade();

    let edits: Edits = {};
    const change = async (more: Edits): Promise<void> => {
      edits = { ...edits, ...more };
      await installation.succeed(await lab.write(generated, edits));
      note(installation.transcript.at(-1)?.stderr.replace(/^[^]*\nSTEP/, 'STEP') ?? '');
    };
    const startWriter = (label: string) => {
      const writer = writeSequence(join(root, `${cluster}.kubeconfig`), { label, pauseMs: 200 });
      onTestFinished(writer.abort);
      return writer;
    };
    const kubectl = await kubectlFor(installation, cluster);
    const { name: first, address: firstAddress } = (await getMachines(installation, cluster))[0] ?? { name: '', address: '' };
    const firstHost = lab.hosts.find((host) => host.address === firstAddress)?.name ?? '';
    await applyObjects(installation, kubectl, [await makeLocalVolume(first, firstHost), ...readerOf(first)]);
    await untilPodRuns(kubectl, first, first);
    const oldClient = startWriter('old-kubeconfig');

    await change({ ...heldByControlPlanes(address), 'KubeadmControlPlane spec.replicas': 3 });
    await kubectlFor(installation, cluster);
    const client = startWriter('new-kubeconfig');
    const names = async () => (await getMachines(installation, cluster)).map(({ name }) => name);
    const three = await names();

    await change({
      ...apiServerArgument('event-ttl', '2h'),
      [`${kubeadmSpec}.joinConfiguration.nodeRegistration`]: { kubeletExtraArgs: [{ name: 'max-pods', value: '77' }], taints: [] },
    });
    note(`longest gap while settings change: ${Math.round(client.longestGapMs())} ms`);
    await change({ 'KubeadmControlPlane spec.version': newestRelease });
    note(`longest gap up to the end of the upgrade: ${Math.round(client.longestGapMs())} ms`);
    expect(
      (await getNodes(kubectl)).map(({ spec, status }) => [status.nodeInfo.kubeletVersion, status.capacity['pods'], spec.taints]),
    ).toEqual(three.map(() => [newestRelease, '77', []]));
    for (const { name } of lab.hosts) expect(await readInside(name, 'pgrep -ax kube-apiserver')).toContain('--event-ttl=2h');

    // The holder of the address goes first, if it has not had its turn.
    for (const left = new Set(lab.hosts); left.size > 0;) {
      const holders = await lab.findHolders(address);
      expect(holders).toHaveLength(1);
      const [lost] = [...left].toSorted((a, b) => Number(holders.includes(b.name)) - Number(holders.includes(a.name)));
      if (lost === undefined || !left.delete(lost)) break;
      const since = performance.now();
      await docker.getContainer(lost.name).kill();
      const before = client.acknowledged();
      await untilTrue(`writes without ${lost.name}`, async () => client.acknowledged() > before + 20);
      note(`gap without ${lost.name}, when ${holders.join()} held the address: ${Math.round(client.longestGapMs(since))} ms`);
      await docker.getContainer(lost.name).start();
      const ask = () => kubectl('get', '--raw', '/readyz', '--server', `https://${lost.address}:6443`).catch(() => '');
      await untilTrue(`the API server on ${lost.name}`, async () => (await ask()) === 'ok', { everyMs: 2000 });
    }
    expect(await names()).toEqual(three);
    await expect.poll(() => findCutOffPods(kubectl), { timeout: 180_000 }).toEqual([]);

    await change({ 'KubeadmControlPlane spec.replicas': 1 });
    expect([await names(), await lab.findHolders(address)]).toEqual([[first], [firstHost]]);
    for (const { acknowledged, lost } of await Promise.all([oldClient.stop(), client.stop()])) {
      note(`${acknowledged} writes`);
      expect([acknowledged > 100, lost]).toEqual([true, []]);
    }
    await untilPodRuns(kubectl, first, first);
    expect(await readInside(firstHost, 'cat /proc/$(pgrep -nx probe)/root/data/rows')).toContain(first);
    expect(await installation.succeed(['host', 'list'])).not.toContain('quarantined');
  },
);
