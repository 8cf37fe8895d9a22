import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parseAllDocuments, stringify } from 'yaml';
import { z } from 'zod';
import { identifyContainers } from '../../e2e/harness/docker.ts';
import type { Installation } from '../../e2e/harness/installation.ts';
import { getNodes, isReady, kubectlFor } from '../../e2e/harness/kubectl.ts';
import { killProcess, requireProcess } from '../../e2e/harness/local-processes.ts';
import { loseInstallation } from '../../e2e/harness/lose-installation.ts';
import { note } from '../../e2e/harness/note.ts';
import { expectSentinels, writeSentinels, writeTooLate } from '../../e2e/harness/sentinels.ts';
import { untilTrue } from '../../e2e/harness/until.ts';
import { useInstallation } from '../../e2e/harness/use-installation.ts';
import { containers, createProvisioner, useContainerCloud } from './container-cloud.ts';

const installed = useInstallation('recover-pool');
useContainerCloud();

const hostList = z.object({ items: z.array(z.object({ name: z.string(), machine: z.string().nullable() })) });
const listHosts = async ({ succeed }: Installation) => hostList.parse(JSON.parse(await succeed(['host', 'list', '-o', 'json']))).items;

/** Writes the manifest of one control plane and two workers from a provisioner. The control plane's address is the endpoint. */
async function writeManifest({ succeed, home }: Installation, cluster: string): Promise<string> {
  const generated = await succeed(['generate', 'cluster', '--long', cluster, '--infrastructure', 'ssh', '--worker-machine-count', '2']);
  const documents = parseAllDocuments(generated).map((document) => {
    if (document.get('kind') === 'SSHMachineTemplate') document.setIn(['spec', 'template', 'spec'], document.createNode({ pool: 'cloud' }));
    return String(document);
  });
  const provisioner = { ...(await createProvisioner(home.root)), idleTimeout: '1h' };
  const own = [
    { apiVersion: 'slipway.dev/v1alpha1', kind: 'SSHHostPool', metadata: { name: 'cloud' }, spec: { provisioner } },
    { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'cloud' }, stringData: { token: 'canary-of-the-cloud' } },
  ];
  const path = join(home.root, 'cluster.yaml');
  await writeFile(path, [...documents, ...own.map((document) => stringify(document))].join('---\n'));
  return path;
}

test("a new installation recovers a provisioner's cluster on the machines of its backup, and a delete removes them", async () => {
  const lost = installed();
  const cluster = lost.clusterName('own');
  await lost.succeed(['apply', '-f', await writeManifest(lost, cluster), '--yes']);
  const kubectl = await kubectlFor(lost, cluster);
  await writeSentinels(kubectl);
  const backup = (await lost.succeed(['backup', 'create', cluster])).trim();
  await writeTooLate(kubectl);
  const saved = await identifyContainers(await containers());

  // After the backup, one worker's machine goes to another Machine, and a new machine is ordered.
  for (const replicas of ['1', '3']) await lost.succeed(['scale', `md/${cluster}-md-0`, '--replicas', replicas, '--yes']);
  const workers = (await listHosts(lost)).filter(({ machine }) => machine?.includes('-md-0-') === true);
  const all = await identifyContainers(await containers());
  expect([Object.keys(saved).length, Object.keys(all).length]).toEqual([3, 4]);
  const { installation, key } = await loseInstallation(lost);
  const { succeed, home } = installation;
  note('the installation is lost');

  // The cloud refuses the clone by its name, so that only one cluster runs.
  const clone = await installation.run([
    'recover',
    'cluster/scarce',
    '--from',
    `cluster/${cluster}`,
    '--allow-clone',
    '-o',
    'wide',
    '--key',
    key,
    '--yes',
  ]);
  expect(clone.stdout + clone.stderr).toContain('pool cloud: quota exceeded');
  expect(clone.stderr).toContain(`those of cluster ${cluster} stay`);
  expect(await listHosts(installation)).toEqual([]);
  await succeed(['delete', 'cluster', 'scarce', '--yes']);
  await succeed(['host', 'remove', 'pool/cloud']);
  expect(await identifyContainers(await containers())).toEqual(all);
  note('the clone has taken nothing');

  const requests = await readFile(join(lost.home.root, 'requests'), 'utf8');
  const recover = ['recover', `cluster/${cluster}`, '--backup', backup, '--key', key, '--yes', '-o', 'wide'];
  const first = installation.start(recover);
  await untilTrue('the first restored host', async () => (await listHosts(installation)).length > 0, { timeoutMs: 60_000 });
  first.kill('SIGKILL');
  expect((await first.ended).stderr).toContain('made after the backup are deleted with their disks');
  await killProcess(requireProcess(home, 'worker'));
  await installation.up();
  await succeed(recover);
  await expectSentinels(kubectl);
  expect((await getNodes(kubectl)).map(isReady)).toEqual([true, true, true]);
  expect(await identifyContainers(await containers())).toEqual(saved);
  expect(await readFile(join(lost.home.root, 'requests'), 'utf8')).toBe(requests);
  expect((await listHosts(installation)).filter((host) => workers.some(({ machine }) => machine === host.machine))).toHaveLength(1);

  await succeed(['delete', 'cluster', cluster, '--yes']);
  expect(await containers()).toEqual([]);
  expect(JSON.stringify(installation.transcript)).not.toContain('canary');
});
