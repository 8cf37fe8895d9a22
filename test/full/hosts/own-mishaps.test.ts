import { cp, readFile, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { newestRelease, releaseBefore } from '../../../api/kubernetes-releases.mjs';
import { hasApiServerOf } from '../../e2e/harness/inside-machine.ts';
import { getNodes, isReady, kubectlFor } from '../../e2e/harness/kubectl.ts';
import { loseDatabase } from '../../e2e/harness/lose-database.ts';
import { note } from '../../e2e/harness/note.ts';
import { killProcess, reachTemporal, requireProcess } from '../../e2e/harness/local-processes.ts';
import { untilTrue } from '../../e2e/harness/until.ts';
import { useInstallation } from '../../e2e/harness/use-installation.ts';
import { getMachines } from '../../e2e/harness/views.ts';
import { writeSequence } from '../../e2e/harness/write-sequence.ts';
import { heldByControlPlanes, startHomeLab } from './home-lab.ts';

const installed = useInstallation('own-mishaps');
const checkout = join(import.meta.dirname, '../../..');
const sources = 'activities api cli client config domain node-image packaging setup simulator stored workers workflows package.json'.split(
  ' ',
);

/** Copies this checkout with the next workflow generation, and returns the path of its command. */
async function makeNewerVersion(root: string): Promise<string> {
  for (const path of sources) await cp(join(checkout, path), join(root, path), { recursive: true });
  await symlink(join(checkout, 'node_modules'), join(root, 'node_modules'));
  const path = join(root, 'workflows/contracts/contracts.ts');
  await writeFile(
    path,
    (await readFile(path, 'utf8')).replace(/(?<=const workflowGeneration = )\d+/, (older) => String(Number(older) + 1)),
  );
  return join(root, 'cli/bin.mjs');
}

test(
  "an upgrade in place of three hosts outlasts the loss of Temporal's database and a newer worker",
  { timeout: 40 * 60_000 },
  async () => {
    const installation = installed();
    const { root, store } = installation.home;
    const cluster = installation.clusterName('lab');
    await using lab = await startHomeLab(root, { count: 3, label: 'own-mishaps' });
    const command = await makeNewerVersion(join(root, 'newer'));
    await installation.succeed(lab.importHosts);
    const generated = await installation.succeed([
      'generate',
      'cluster',
      '--long',
      cluster,
      '--infrastructure',
      'ssh',
      '--kubernetes-version',
      releaseBefore,
    ]);
    const three = { ...heldByControlPlanes(lab.freeAddress(200)), 'KubeadmControlPlane spec.replicas': 3 };
    await installation.succeed(await lab.write(generated, three));
    const [kubectl, machines] = [await kubectlFor(installation, cluster), await getMachines(installation, cluster)];
    const writer = writeSequence(join(root, `${cluster}.kubeconfig`), { pauseMs: 200 });
    onTestFinished(writer.abort);

    const upgraded = new Set<string>();
    const untilNextHostRestarts = () =>
      untilTrue(
        'the restart of the static Pods on another host',
        async () => {
          const runs = await Promise.all(lab.hosts.map(({ name }) => hasApiServerOf(name, newestRelease)));
          const next = lab.hosts.find(({ name }, index) => runs[index] === true && !upgraded.has(name));
          return next !== undefined && upgraded.add(next.name).size > 0;
        },
        { everyMs: 1000 },
      );
    await installation.succeed([
      ...(await lab.write(generated, { ...three, 'KubeadmControlPlane spec.version': newestRelease })),
      '--detach',
    ]);

    await untilNextHostRestarts();
    await killProcess(requireProcess(installation.home, 'worker'));
    note(`lost ${(await loseDatabase(installation)).join(', ')}`);
    await installation.up();
    expect(installation.transcript.at(-1)?.stderr).toContain(`because it had no workflow: cluster ${cluster}`);

    await untilNextHostRestarts();
    const env = {
      SLIPWAY_HOME: join(root, 'second'),
      SLIPWAY_STORE: store,
      SLIPWAY_STORE_KEY_FILE: join(root, 'keys/store.json'),
      SLIPWAY_BACKUPS: join(root, 'backups'),
      ...reachTemporal(installation.home),
    };
    const newer = (...args: readonly string[]) => installation.succeed(args, { command, env });
    try {
      await newer('up');
      expect(installation.transcript.at(-1)?.stderr).toContain(`taken over from an older version: cluster ${cluster}`);
      await newer('watch', 'cluster', cluster);
      note(await newer('history', 'cluster', cluster));
      const operations: unknown = JSON.parse(await newer('get', 'operations', '--cluster', cluster, '-o', 'json'));
      expect(operations).toMatchObject({ items: ['create', 'apply'].map((verb) => ({ verb, phase: 'Succeeded' })) });
    } finally {
      await newer('down');
    }

    const nodes = (await getNodes(kubectl)).map((node) => [node.metadata.name, node.status.nodeInfo.kubeletVersion, isReady(node)]);
    expect(nodes).toEqual(
      machines
        .map(({ name }) => name)
        .toSorted()
        .map((name) => [name, newestRelease, true]),
    );
    expect(await kubectl('get', 'nodes', '-o', 'jsonpath={.items[?(@.spec.unschedulable)].metadata.name}')).toBe('');
    expect(await kubectl('--namespace', 'kube-system', 'get', 'lease', 'slipway-state', '-o', 'yaml')).toContain('"operationCount":2');
    note(`longest gap between writes: ${Math.round(writer.longestGapMs())} ms`);
    const { acknowledged, lost } = await writer.stop();
    note(`${acknowledged} writes`);
    expect([acknowledged > 0, lost]).toEqual([true, []]);
  },
);
