import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { readInside } from '../../e2e/harness/docker.ts';
import { kubectlFor } from '../../e2e/harness/kubectl.ts';
import { useInstallation } from '../../e2e/harness/use-installation.ts';
import { getMachines } from '../../e2e/harness/views.ts';
import { applyWorkload, untilPodRuns } from '../../e2e/harness/workload.ts';
import { asUpdates, startPackageRepository, useOnly } from './package-repository.ts';
import { startTestHosts } from './test-hosts.ts';

const installed = useInstallation('patch');

test('an OS patch updates and reboots the only control plane, and does not drain a worker that has no updates', async () => {
  const installation = installed();
  const cluster = installation.clusterName('home');
  const lent = await startTestHosts({ count: 2, label: 'patch' });
  onTestFinished(lent.remove);
  const [keyFile, manifest] = [join(installation.home.root, 'owner-key'), join(installation.home.root, 'home.yaml')];
  await writeFile(keyFile, lent.key.privateKey, { mode: 0o600 });
  for (const { name, address } of lent.hosts) {
    await installation.succeed([
      'host',
      'add',
      address,
      '--name',
      name,
      '--user',
      lent.user,
      '--key-file',
      keyFile,
      '--trust-on-first-use',
    ]);
  }
  await writeFile(
    manifest,
    await installation.succeed(['generate', 'cluster', '--long', cluster, '--infrastructure', 'ssh', '--worker-machine-count', '1']),
  );
  const [repository] = await Promise.all([
    startPackageRepository({ network: lent.network, packages: ['containerd', 'runc'], change: asUpdates }),
    installation.succeed(['apply', '-f', manifest, '--yes']),
  ]);
  onTestFinished(repository.remove);
  for (const { name } of lent.hosts) await readInside(name, useOnly(repository));
  const [controlPlane, worker] = await getMachines(installation, cluster);
  const host = lent.hosts.find(({ address }) => address === controlPlane?.address)?.name ?? '';
  const kubectl = await kubectlFor(installation, cluster);
  await installation.succeed(['host', 'patch', cluster, '--machine', worker?.name ?? '', '--yes']);
  await applyWorkload(installation, kubectl);
  const pod = await untilPodRuns(kubectl, 'stateful', worker?.name ?? '');

  await installation.succeed(['host', 'patch', cluster, '--yes']);

  expect(await readInside(host, 'dpkg-query --show containerd')).toContain('lab1');
  expect(await readInside(host, 'ls /var/run/')).not.toContain('reboot-required');
  expect(await installation.succeed(['history', `cluster/${cluster}`, '-o', 'wide'])).toMatch(
    new RegExp(`no package had an update[^]*${controlPlane?.name} .*updated .*containerd.*; rebooted`),
  );
  expect(await untilPodRuns(kubectl, 'stateful', worker?.name ?? '')).toBe(pod);
  expect(await kubectl('get', 'nodes')).not.toMatch(/NotReady|SchedulingDisabled/);
  expect(await installation.succeed(['get', 'operations', '--cluster', cluster])).not.toContain('repair');
});
