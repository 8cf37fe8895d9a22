import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'vitest';
import { newestRelease, releaseBefore } from '../../../api/kubernetes-releases.mjs';
import type { Installation } from '../../e2e/harness/installation.ts';
import { getNodes, isReady, kubectlFor } from '../../e2e/harness/kubectl.ts';
import { loseInstallation } from '../../e2e/harness/lose-installation.ts';
import { note } from '../../e2e/harness/note.ts';
import { expectSentinels, writeSentinels } from '../../e2e/harness/sentinels.ts';
import { containers } from '../hosts/container-cloud.ts';
import { findCutOffPods } from '../hosts/pod-traffic.ts';

type Cloud = {
  readonly env: Readonly<Record<string, string>>;
  readonly listEverything: () => readonly string[];
  readonly deleteServer: (name: string) => Promise<void>;
  /** Flags of `generate cluster`. */
  readonly flags: readonly string[];
  readonly paidFor?: string;
  /** Runs once the control planes are ready. */
  readonly whileRunning?: (kubectl: Awaited<ReturnType<typeof kubectlFor>>) => Promise<void>;
};

/** Takes a generated cluster through its life in a cloud. */
export async function liveInCloud(first: Installation, cloud: Cloud): Promise<void> {
  const { env, listEverything, deleteServer, flags, paidFor = '' } = cloud;
  const [cluster, file] = [first.clusterName('cloud'), join(first.home.root, 'cluster.yaml')];
  async function generate(version: string, workers: number): Promise<void> {
    const manifest = await first.succeed(['generate', 'cluster', '--long', cluster, ...flags, '--kubernetes-version', version]);
    const endpoint = env['HCLOUD_ENDPOINT'] === undefined ? '' : `    - {name: HCLOUD_ENDPOINT, value: "${env['HCLOUD_ENDPOINT']}"}\n`;
    await writeFile(
      file,
      manifest
        .replace('replicas: 0', `replicas: ${workers}`)
        .replace('    env:\n', `$&${endpoint}`)
        .replace('    maxMachines', '    idleTimeout: 5s\n$&'),
    );
  }
  async function apply(version: string, workers: number): Promise<void> {
    await generate(version, workers);
    await first.succeed(['apply', '-f', file, '--yes'], { env });
    note(`${version} with ${workers} workers`);
  }

  await generate(releaseBefore, 0);
  await first.succeed(['host', 'import', '-f', file], { env });
  const tried = await first.succeed(['host', 'try', `pool/${cluster}`, '--endpoint', '--yes']);
  note(tried);
  expect(tried).toContain('it switches the machine off and on');
  expect(listEverything()).toEqual([]);
  expect(await first.run(['plan', '-f', file], { env })).toMatchObject({ code: 1, stdout: expect.stringContaining(paidFor) });

  await apply(releaseBefore, 0);
  const kubectl = await kubectlFor(first, cluster);
  await cloud.whileRunning?.(kubectl);
  await apply(releaseBefore, 1);
  expect(await findCutOffPods(kubectl)).toEqual([]);

  const listWorkers = async () => (await getNodes(kubectl)).filter((node) => node.metadata.name.includes('-md-0-') && isReady(node));
  const [broken] = await listWorkers();
  const server = (await first.succeed(['ssh', broken?.metadata.name ?? '', '--', 'cat', '/etc/hostname'])).trim();
  await deleteServer(server);
  await expect.poll(() => first.succeed(['host', 'list']), { timeout: 4 * 60_000, interval: 3000 }).not.toContain(server);
  expect(listEverything()).not.toContainEqual(expect.stringContaining(server));
  await expect.poll(listWorkers, { timeout: 5 * 60_000, interval: 3000 }).toHaveLength(1);
  note('the worker is remediated');

  await apply(newestRelease, 1);
  const nodes = await getNodes(kubectl);
  expect(nodes.map((node) => [isReady(node), node.status.nodeInfo.kubeletVersion])).toEqual(nodes.map(() => [true, newestRelease]));
  await expect.poll(containers, { timeout: 60_000 }).toHaveLength(4);

  await writeSentinels(kubectl);
  await first.succeed(['backup', 'create', cluster]);
  const [before, servers] = [listEverything(), await containers()];
  const { installation, key } = await loseInstallation(first);
  await installation.succeed(['recover', `cluster/${cluster}`, '--key', key, '--yes']);
  await expectSentinels(kubectl);
  expect([await containers(), await findCutOffPods(kubectl)]).toEqual([servers, []]);
  // The cloud may still have listed a server that the upgrade had left over, and whose deletion had begun.
  expect(before).toEqual(expect.arrayContaining([...listEverything()]));
  note('a new installation has recovered the cluster');

  await installation.succeed(['delete', 'cluster', cluster, '--yes']);
  expect(await containers()).toEqual([]);
  expect(JSON.stringify(installation.transcript)).not.toContain('canary');
}
