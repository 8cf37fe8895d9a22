import { afterAll, beforeAll, expect, test } from 'vitest';
import { newestRelease, releaseBefore } from '../../api/kubernetes-releases.mjs';
import { getNodes, isReady, kubectlFor } from '../e2e/harness/kubectl.ts';
import { note } from '../e2e/harness/note.ts';
import { useInstallation } from '../e2e/harness/use-installation.ts';
import { getMachines } from '../e2e/harness/views.ts';
import { startHomeLab } from './hosts/home-lab.ts';
import { startLastRelease } from './last-release.ts';

const installed = useInstallation('from-last-release', {}, { isUp: false });
const providers = ['docker', 'ssh'] as const;
let lab: Awaited<ReturnType<typeof startHomeLab>>;
/** What the last release has left, by provider. */
const made = new Map<string, { readonly cluster: string; readonly manifest: string; readonly backup: string; readonly machines: string }>();

const listMachines = (cluster: string) => ['get', 'machines', '--cluster', cluster, '-o', 'name'];

beforeAll(async () => {
  const installation = installed();
  lab = await startHomeLab(installation.home.root, { count: 2, label: 'last' });
  const { released, upgrade } = await startLastRelease(installation);
  await released(lab.importHosts);
  for (const provider of providers) {
    const cluster = installation.clusterName(provider);
    const flags = ['--infrastructure', provider, '--kubernetes-version', releaseBefore, '--worker-machine-count', '1'];
    const manifest = await released(['generate', 'cluster', cluster, ...flags]);
    await released(await lab.write(manifest));
    const kubectl = await kubectlFor({ ...installation, succeed: released }, cluster);
    await kubectl('create', 'secret', 'generic', 'word', '--from-literal=word=before');
    // A Deployment that is still starting in the backup would be past its progress deadline as soon as it is restored.
    await kubectl('--namespace', 'kube-system', 'rollout', 'status', 'deployment', 'coredns');
    const backup = (await released(['backup', 'create', `cluster/${cluster}`])).trim();
    made.set(provider, { cluster, manifest, backup, machines: await released(listMachines(cluster)) });
    note(`the last release has made ${cluster}`);
  }
  await upgrade();
});

afterAll(() => lab?.[Symbol.asyncDispose]());

test.for(providers)('a cluster that 0.3.0 made (%s) is taken over, upgraded, and recovered from its backup', async (provider) => {
  const installation = installed();
  const { succeed } = installation;
  const { cluster = '', manifest = '', backup = '', machines } = made.get(provider) ?? {};
  const kubectl = await kubectlFor(installation, cluster);
  const expectTwoNodes = async (version: string): Promise<void> => {
    const nodes = (await getNodes(kubectl)).map((node) => [isReady(node), node.status.nodeInfo.kubeletVersion]);
    expect(nodes).toEqual([1, 2].map(() => [true, version]));
    expect(await getMachines(installation, cluster)).toHaveLength(2);
    await kubectl('--namespace', 'kube-system', 'rollout', 'status', 'deployment', 'coredns');
    note(`${cluster} runs ${version}`);
  };

  await succeed(await lab.write(manifest));
  expect(await succeed(listMachines(cluster))).toBe(machines);
  expect(await succeed(['backup', 'export', cluster, backup, '--kind', 'secrets', '--name', 'word'])).toContain(btoa('before'));

  await succeed(await lab.write(manifest.replaceAll(releaseBefore, newestRelease)));
  await expectTwoNodes(newestRelease);

  await kubectl('delete', 'secret', 'word');
  await succeed(['recover', `cluster/${cluster}`, '--backup', backup, '--yes']);
  await expectTwoNodes(releaseBefore);
  expect(await kubectl('get', 'secret', 'word', '--output=jsonpath={.data.word}')).toBe(btoa('before'));
  await succeed(['delete', 'cluster', cluster, '--yes']);
});
