import { readdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { readInside } from '../../e2e/harness/docker.ts';
import { cordonWorkersAsSlipway, kubectlFor } from '../../e2e/harness/kubectl.ts';
import { killProcess, requireProcess } from '../../e2e/harness/local-processes.ts';
import { loseInstallation } from '../../e2e/harness/lose-installation.ts';
import { note } from '../../e2e/harness/note.ts';
import { untilTrue } from '../../e2e/harness/until.ts';
import { useInstallation } from '../../e2e/harness/use-installation.ts';
import { getMachines } from '../../e2e/harness/views.ts';
import { applyObjects, makeLocalVolume, untilPodRuns, readerOf } from '../../e2e/harness/workload.ts';
import { startTestHosts, type TestHosts } from './test-hosts.ts';

const installed = useInstallation('adopt-backup');
let lent: TestHosts;
beforeAll(async () => void (lent = await startTestHosts({ count: 2, label: 'adopt-backup' })));
afterAll(() => lent.remove());

const listProcesses = () =>
  Promise.all(lent.hosts.map(({ name }) => readInside(name, "pgrep -lx 'containerd|kubelet|etcd|kube-apiserver|probe'")));

test('a new installation adopts a cluster without a free host, nothing restarts, and the old installation changes nothing', async () => {
  const lost = installed();
  const cluster = lost.clusterName('own');
  const [keyFile, manifest] = [join(lost.home.root, 'owner-key'), join(lost.home.root, 'cluster.yaml')];
  await writeFile(keyFile, lent.key.privateKey, { mode: 0o600 });
  const add = (address = '') => ['host', 'add', address, '--user', lent.user, '--key-file', keyFile, '--trust-on-first-use'];
  for (const { address } of lent.hosts) await lost.succeed(add(address));
  const generated = await lost.succeed([
    'generate',
    'cluster',
    '--long',
    cluster,
    '--infrastructure',
    'ssh',
    '--worker-machine-count',
    '0',
  ]);
  for (const workers of ['0', '1']) {
    await writeFile(manifest, generated.replace('replicas: 0', `replicas: ${workers}`));
    await lost.succeed(['apply', '-f', manifest, '--yes']);
    if (workers === '0') await lost.succeed(['backup', 'create', cluster]);
  }
  const [kubectl, machines] = [await kubectlFor(lost, cluster), await getMachines(lost, cluster)];
  const worker = machines.find(({ role }) => role === 'worker');
  const hostAt = (address: string): string => lent.hosts.find((host) => host.address === address)?.name ?? '';
  for (const { name, address } of machines) {
    await applyObjects(lost, kubectl, [await makeLocalVolume(name, hostAt(address)), ...readerOf(name)]);
  }
  for (const { name } of machines) await untilPodRuns(kubectl, name, name);
  await cordonWorkersAsSlipway(kubectl);
  const { installation: next, key } = await loseInstallation(lost);
  // Keeps only the first backup, which lacks the worker. The schedule may have made others.
  const backups = join(next.home.root, 'backups');
  const files = (await readdir(backups, { recursive: true })).filter((path) => path.endsWith('.slipway-backup'));
  for (const path of files.toSorted().slice(1)) await rm(join(backups, path));
  const before = await listProcesses();
  expect(before.join()).toContain('kube-apiserver');

  const advised = await next.run(['recover', `cluster/${cluster}`, '--key', key]);
  expect(advised.stderr).toMatch(/answers\. .*\n +slipway adopt cluster/);
  const adopt = ['adopt', `cluster/${cluster}`, '--key', key];
  const first = next.start(adopt);
  const hasHosts = async () =>
    (await readdir(next.home.root, { recursive: true }).catch(() => [])).some((path) => path.endsWith('/host.json'));
  await untilTrue('the first restored host', hasHosts, { everyMs: 10 });
  await killProcess(requireProcess(next.home, 'worker'));
  await next.up();
  expect((await first.ended).stderr).toContain(`Machine ${worker?.name}, which is not in the backup, cannot be managed`);
  const added = await next.run(add(worker?.address));
  note(added.stdout + added.stderr);
  expect.soft((added.stdout + added.stderr).replaceAll(/\s+/g, ' ')).toContain('slipway adopt cluster/NAME --key FILE');
  const adopted = await next.run(adopt);
  note(adopted.stdout + adopted.stderr);
  expect(adopted.stderr).toContain('replicas 0 → 1');
  await next.succeed(['plan', '-f', manifest]);
  await next.succeed(['resume', 'cluster', cluster]);
  await next.succeed(['backup', 'create', cluster]);

  // The old installation has its own copy of the backups, so it learns of the take-over from the hosts.
  await lost.up();
  for (const command of [
    ['describe', 'cluster', cluster],
    ['scale', `md/${cluster}-md-0`, '--replicas', '0', '--yes', '--allow-data-loss', '--timeout', '20s'],
    ['backup', 'create', cluster],
  ]) {
    const { stdout, stderr } = await lost.run(command);
    note(stdout + stderr);
    expect.soft(stdout + stderr).toContain('another installation');
  }
  await lost.succeed(['delete', 'cluster', cluster, '--yes']);
  expect(JSON.parse(await lost.succeed(['host', 'list', '-o', 'json']))).toMatchObject({ items: [] });

  expect.soft(await listProcesses()).toEqual(before);
  expect(await getMachines(next, cluster)).toMatchObject(machines.map(({ name, address }) => ({ name, address, phase: 'Running' })));
  expect(await kubectl('get', 'nodes')).not.toMatch(/NotReady|SchedulingDisabled/);
  for (const { name, address } of machines) {
    await untilPodRuns(kubectl, name, name);
    // Reads through the Pod's own mounts, because its image has no shell.
    expect(await readInside(hostAt(address), 'cat /proc/[0-9]*/root/data/rows')).toContain(name);
  }

  // The second installation is lost too, and this time etcd's data with it.
  const { installation: third, key: again } = await loseInstallation(next);
  await readInside(
    hostAt(machines.find(({ role }) => role === 'control-plane')?.address ?? ''),
    'rm -r /var/lib/etcd/member; pkill -KILL -x etcd',
  );
  await third.succeed(['recover', `cluster/${cluster}`, '--key', again, '--yes']);
  for (const { name } of machines) await untilPodRuns(kubectl, name, name);
  await third.succeed(['delete', 'cluster', cluster, '--yes']);
  await third.succeed(['host', 'check', '--all']);
});
