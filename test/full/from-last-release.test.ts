import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { z } from 'zod';
import { newestRelease, releaseBefore } from '../../api/kubernetes-releases.mjs';
import { getNodes, isReady, kubectlFor } from '../e2e/harness/kubectl.ts';
import { note } from '../e2e/harness/note.ts';
import { untilTrue } from '../e2e/harness/until.ts';
import { useInstallation } from '../e2e/harness/use-installation.ts';
import { getMachines } from '../e2e/harness/views.ts';
import { startHomeLab } from './hosts/home-lab.ts';
import { startRelease } from './last-release.ts';
import { stealKeys, tryAtApi } from './old-keys.ts';

/** 0.4.0 makes a cluster in Docker and one on hosts, and is stopped in the middle of their upgrades. The tests build on each other. */

const installed = useInstallation('from-last-release', {}, { isUp: false });
const providers = ['docker', 'ssh'] as const;
let lab: Awaited<ReturnType<typeof startHomeLab>>;
/** What the last release has left, by provider. `manifest` is that of the upgrade. */
const made = new Map<string, { readonly cluster: string; readonly manifest: string; readonly backup: string }>();
const machinesAtStop = new Map<string, string>();

const listMachines = (cluster: string) => ['get', 'machines', '--cluster', cluster, '-o', 'name'];
const gated = { 'Cluster metadata.annotations': { 'slipway.dev/approve-before': 'control-plane' } };
const operations = z.object({ items: z.array(z.object({ verb: z.string(), phase: z.string() })) });
const listOperations = async (slipway: (args: readonly string[]) => Promise<string>, cluster: string) =>
  operations.parse(JSON.parse(await slipway(['get', 'operations', '--cluster', cluster, '-o', 'json']))).items;

beforeAll(async () => {
  const installation = installed();
  lab = await startHomeLab(installation.home.root, { count: 2, label: 'last' });
  const versions = [releaseBefore, newestRelease].flatMap((version) => ['--kubernetes-version', version]);
  const { released, upgrade } = await startRelease(installation, 'a930135a', ['--only', 'image', '--only', 'hosts', ...versions]);
  const untilDescribed = (cluster: string, text: RegExp) =>
    untilTrue(String(text), async () => text.test(await released(['describe', 'cluster', cluster])), { everyMs: 2000 });
  await released(lab.importHosts);
  for (const provider of providers) {
    const cluster = installation.clusterName(provider);
    const flags = ['--infrastructure', provider, '--kubernetes-version', releaseBefore, '--worker-machine-count', '1'];
    const generated = await released(['generate', 'cluster', cluster, ...flags]);
    await released(await lab.write(generated));
    const kubectl = await kubectlFor({ ...installation, succeed: released }, cluster);
    await kubectl('create', 'secret', 'generic', 'word', '--from-literal=word=before');
    // A Deployment that is still starting in the backup would be past its progress deadline as soon as it is restored.
    await kubectl('--namespace', 'kube-system', 'rollout', 'status', 'deployment', 'coredns');
    const backup = (await released(['backup', 'create', `cluster/${cluster}`])).trim();
    const manifest = generated.replaceAll(releaseBefore, newestRelease);
    made.set(provider, { cluster, manifest, backup });
    await released([...(await lab.write(manifest, gated)), '--detach']);
    await untilDescribed(cluster, /--gate control-plane/);
    note(`the last release has made ${cluster}`);
  }
  // The upgrade in place goes first, because it stays longest in one step.
  for (const [provider, step] of [
    ['ssh', /● .*kubeadm upgrade/],
    ['docker', /● .*join/],
  ] as const) {
    const cluster = made.get(provider)?.cluster ?? '';
    await released(['approve', 'cluster', cluster, '--gate', 'control-plane', '--reason', 'a test']);
    await untilDescribed(cluster, step);
  }
  for (const { cluster } of made.values()) {
    note(await released(['describe', 'cluster', cluster]));
    const isRunning = (await listOperations(released, cluster)).some(({ phase }) => phase === 'Running');
    if (!isRunning) throw new Error(`the upgrade of ${cluster} has ended before the take-over`);
    machinesAtStop.set(cluster, await released(listMachines(cluster)));
  }
  await upgrade();
});

afterAll(() => lab?.[Symbol.asyncDispose]());

async function open(provider: string) {
  const installation = installed();
  const { cluster = '', manifest = '', backup = '' } = made.get(provider) ?? {};
  const kubectl = await kubectlFor(installation, cluster);
  return {
    succeed: installation.succeed,
    cluster,
    manifest,
    backup,
    kubectl,
    /** Returns those keys of 0.4.0's backup that the API accepts. */
    findOpen: async (): Promise<readonly string[]> => {
      const server = /server: (\S+)/.exec(await readFile(join(installation.home.root, `${cluster}.kubeconfig`), 'utf8'))?.[1] ?? '';
      return tryAtApi(await stealKeys(installation, cluster, backup), server, await kubectlFor(installation, cluster));
    },
    expectTwoNodes: async (version: string): Promise<void> => {
      const fresh = await kubectlFor(installation, cluster);
      const nodes = (await getNodes(fresh)).map((node) => [isReady(node), node.status.nodeInfo.kubeletVersion]);
      expect(nodes).toEqual([1, 2].map(() => [true, version]));
      expect(await getMachines(installation, cluster)).toHaveLength(2);
      await fresh('--namespace', 'kube-system', 'rollout', 'status', 'deployment', 'coredns');
      expect(await fresh('get', 'secret', 'word', '--output=jsonpath={.data.word}')).toBe(btoa('before'));
      note(`${cluster} runs ${version}`);
    },
  };
}

describe.for(providers)('a cluster that 0.4.0 made (%s)', (provider) => {
  test('ends its upgrade by itself, with the Machines that 0.4.0 has begun', async () => {
    await installed().succeed(['watch', 'cluster', made.get(provider)?.cluster ?? '']);
    const { succeed, cluster, manifest, backup, expectTwoNodes } = await open(provider);
    expect(await listOperations(succeed, cluster)).toContainEqual({ verb: 'apply', phase: 'Succeeded' });
    await expectTwoNodes(newestRelease);
    const machines = await succeed(listMachines(cluster));
    const kept = machines.split('\n').filter((name) => name !== '' && machinesAtStop.get(cluster)?.includes(name));
    // In Docker, the new control plane was joining, and the worker was still to be replaced.
    expect(kept.length).toBeGreaterThanOrEqual(provider === 'ssh' ? 2 : 1);
    await succeed(await lab.write(manifest, gated));
    expect(await succeed(listMachines(cluster))).toBe(machines);
    expect(await succeed(['backup', 'export', cluster, backup, '--kind', 'secrets', '--name', 'word'])).toContain(btoa('before'));
  });

  test('gets new keys, after which those in the backup of 0.4.0 open nothing', async () => {
    const { succeed, cluster, manifest, findOpen, expectTwoNodes } = await open(provider);
    expect(await findOpen()).toEqual(['ca', 'frontProxyCa', 'serviceAccount']);
    const spec = { clusterName: cluster, rotateKeys: { all: 1 } };
    const safeguards = { apiVersion: 'slipway.dev/v1alpha1', kind: 'ClusterSafeguards', metadata: { name: cluster }, spec };
    await succeed([...(await lab.write(manifest, {}, safeguards)), '--detach']);
    const isAtGate = async () => (await succeed(['describe', 'cluster', cluster])).includes('--gate old-keys');
    await untilTrue('the gate', isAtGate, { everyMs: 3000, timeoutMs: 15 * 60_000 });
    await succeed(['approve', 'cluster', cluster, '--gate', 'old-keys', '--reason', 'a test']);
    await succeed(['watch', 'cluster', cluster]);
    expect(await findOpen()).toEqual([]);
    await expectTwoNodes(newestRelease);
  });

  test('is recovered from the backup of 0.4.0, and keeps its new keys', async () => {
    const { succeed, cluster, backup, kubectl, findOpen, expectTwoNodes } = await open(provider);
    await kubectl('delete', 'secret', 'word');
    await succeed(['recover', `cluster/${cluster}`, '--backup', backup, '--yes']);
    await expectTwoNodes(releaseBefore);
    expect(await findOpen()).toEqual([]);
    await succeed(['delete', 'cluster', cluster, '--yes']);
  });
});
