import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { newestRelease, releaseBefore } from '../../../api/kubernetes-releases.mjs';
import { readInside } from '../../e2e/harness/docker.ts';
import { kubectlFor } from '../../e2e/harness/kubectl.ts';
import { note } from '../../e2e/harness/note.ts';
import { untilTrue } from '../../e2e/harness/until.ts';
import { useInstallation } from '../../e2e/harness/use-installation.ts';
import { getCluster, getMachines, untilWaitsFor } from '../../e2e/harness/views.ts';
import { applyObjects, database, makeLocalVolume, untilPodRuns } from '../../e2e/harness/workload.ts';
import { startTestHosts, type TestHosts } from './test-hosts.ts';

const installed = useInstallation('host-data');
let lent: TestHosts;
beforeAll(async () => void (lent = await startTestHosts({ count: 3, label: 'host-data' })));
afterAll(() => lent.remove());

test('a host with a volume is upgraded in place although a host is free, and host drain waits until its data is given up', async () => {
  const installation = installed();
  const cluster = installation.clusterName('data');
  const inHome = async (name: string, content: string): Promise<string> => {
    await writeFile(join(installation.home.root, name), content, { mode: 0o600 });
    return join(installation.home.root, name);
  };
  const keyFile = await inHome('owner-key', lent.key.privateKey);
  const rows = lent.hosts.map(({ name, address }) => `${address},${lent.user},${name},${keyFile}\n`);
  await installation.succeed([
    'host',
    'import',
    '-f',
    await inHome('hosts.csv', `address,user,name,key file\n${rows.join('')}`),
    '--trust-on-first-use',
  ]);
  const generate = [
    'generate',
    'cluster',
    '--long',
    cluster,
    '--infrastructure',
    'ssh',
    '--worker-machine-count',
    '1',
    '--kubernetes-version',
  ];
  const manifest = async (version: string) => inHome('cluster.yaml', await installation.succeed([...generate, version]));
  await installation.succeed(['apply', '-f', await manifest(releaseBefore), '--yes']);
  const kubectl = await kubectlFor(installation, cluster);
  const workers = async () => (await getMachines(installation, cluster)).filter(({ role }) => role === 'worker');
  const hostAt = (address: string): string => lent.hosts.find((host) => host.address === address)?.name ?? '';
  const [{ name: holder, address } = { name: '', address: '' }] = await workers();
  await applyObjects(installation, kubectl, [await makeLocalVolume(holder, hostAt(address)), ...database]);
  await untilPodRuns(kubectl, 'db', holder);

  const { stdout: plan } = await installation.run(['plan', '-f', await manifest(newestRelease), '-o', 'wide']);
  note(plan);
  expect(plan).toMatch(new RegExp(`${holder} +upgrade in place .*keeps the data of claim default/data-db-0`));
  await installation.succeed(['apply', '-f', await manifest(newestRelease), '--yes']);
  expect(await workers()).toMatchObject([{ name: holder, version: newestRelease }]);
  await untilPodRuns(kubectl, 'db', holder);

  // The free host becomes usable only while the Machine waits.
  const taken = (await getMachines(installation, cluster)).map((machine) => hostAt(machine.address));
  const spare = lent.hosts.find(({ name }) => !taken.includes(name))?.name ?? '';
  await installation.succeed(['host', 'cordon', spare]);
  await installation.succeed(['host', 'drain', hostAt(address), '--yes', '--detach']);
  await untilWaitsFor(installation, cluster, `${holder} holds the data of claim default/data-db-0`);
  await installation.succeed(['host', 'uncordon', spare]);
  await untilTrue('the replacement to run', async () => (await workers()).filter(({ phase }) => phase === 'Running').length === 2, {
    everyMs: 3_000,
  });
  expect(await kubectl('get', 'node', holder)).not.toContain('SchedulingDisabled');
  expect(await readInside(hostAt(address), 'cat /var/db/rows')).toContain(holder);

  const { name: successor = '', address: there = '' } = (await workers()).find(({ name }) => name !== holder) ?? {};
  await applyObjects(installation, kubectl, [await makeLocalVolume(successor, hostAt(there))]);
  await installation.succeed(['host', 'drain', hostAt(address), '--yes', '--allow-data-loss']);
  await untilPodRuns(kubectl, 'db', successor);
  expect(await getCluster(installation, cluster)).toMatchObject({ operation: { phase: 'Succeeded' } });
});
