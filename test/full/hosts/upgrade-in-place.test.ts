import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { newestRelease, releaseBefore } from '../../../api/kubernetes-releases.mjs';
import { readInside } from '../../e2e/harness/docker.ts';
import { hasApiServerOf } from '../../e2e/harness/inside-machine.ts';
import { getNodes, isReady, kubectlFor } from '../../e2e/harness/kubectl.ts';
import { killProcess, requireProcess } from '../../e2e/harness/local-processes.ts';
import { note } from '../../e2e/harness/note.ts';
import { untilTrue } from '../../e2e/harness/until.ts';
import { useInstallation } from '../../e2e/harness/use-installation.ts';
import { getCluster, getMachines } from '../../e2e/harness/views.ts';
import { applyWorkload, untilPodRuns } from '../../e2e/harness/workload.ts';
import { startTestHosts, type TestHosts } from './test-hosts.ts';

const [from, to] = [releaseBefore, newestRelease];
const installed = useInstallation('in-place');
let lent: TestHosts;
beforeAll(async () => void (lent = await startTestHosts({ count: 2, label: 'in-place' })));
afterAll(() => lent.remove());

test('an in-place upgrade of one control plane and one worker Node can be aborted before kubeadm runs, and survives a killed Temporal worker', async () => {
  const installation = installed();
  const cluster = installation.clusterName('home');
  const inHome = async (name: string, content: string): Promise<string> => {
    await writeFile(join(installation.home.root, name), content, { mode: 0o600 });
    return join(installation.home.root, name);
  };
  const keyFile = await inHome('owner-key', lent.key.privateKey);
  const rows = lent.hosts.map(({ name, address }) => `${address},${lent.user},${name},${keyFile}\n`);
  const list = await inHome('hosts.csv', `address,user,name,key file\n${rows.join('')}`);
  await installation.succeed(['host', 'import', '-f', list, '--trust-on-first-use']);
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
  // A scheduled backup could be newer than the upgrade's, from which this test recovers.
  const unscheduled = async (version: string) =>
    (await installation.succeed([...generate, version])).replace(/^ +(?=schedule:)/m, '$&paused: true\n$&');
  const before = await inHome('before.yaml', await unscheduled(from));
  const after = await inHome('after.yaml', await unscheduled(to));
  await installation.succeed(['apply', '-f', before, '--yes']);

  const kubectl = await kubectlFor(installation, cluster);
  const machines = await getMachines(installation, cluster);
  const [controlPlane = '', worker = ''] = machines.map(({ name }) => name);
  const host = lent.hosts.find(({ address }) => address === machines[0]?.address)?.name ?? '';
  const cordoned = () => kubectl('get', 'nodes', '-o', 'jsonpath={.items[?(@.spec.unschedulable)].metadata.name}');
  const certificateEnd = async () =>
    Date.parse((await readInside(host, 'openssl x509 -enddate -noout -in /etc/kubernetes/pki/apiserver.crt')).replace('notAfter=', ''));
  const expectVersion = async (version: string): Promise<void> => {
    const nodes = await getNodes(kubectl);
    expect(nodes.map((node) => [node.metadata.name, node.status.nodeInfo.kubeletVersion, isReady(node)])).toEqual([
      [controlPlane, version, true],
      [worker, version, true],
    ]);
    expect(await getMachines(installation, cluster)).toEqual(machines.map((machine) => ({ ...machine, version })));
    expect(JSON.parse(await kubectl('get', '--raw', '/version'))).toMatchObject({ gitVersion: version });
    expect(await kubectl('-n', 'kube-system', 'get', 'configmap', 'kubeadm-config', '-o', 'yaml')).toContain(
      `kubernetesVersion: ${version}`,
    );
    expect(await kubectl('-n', 'kube-system', 'get', 'daemonset', 'kube-proxy', '-o', 'yaml')).toContain(`kube-proxy:${version}`);
    expect(await cordoned()).toBe('');
  };
  const endBefore = await certificateEnd();

  // A PodDisruptionBudget keeps a Pod on the control plane, which blocks the drain and so the upgrade.
  await applyWorkload(installation, kubectl);
  const pinned = {
    nodeSelector: { 'kubernetes.io/hostname': controlPlane },
    tolerations: [{ key: 'node-role.kubernetes.io/control-plane' }],
  };
  await kubectl('patch', 'deployment', 'guarded', '-p', JSON.stringify({ spec: { template: { spec: pinned } } }));
  await untilPodRuns(kubectl, 'guarded', controlPlane);
  await untilPodRuns(kubectl, 'stateful', worker);

  const { stdout: plan } = await installation.run(['plan', '-f', after, '-o', 'wide']);
  note(plan);
  expect(plan).toMatch(new RegExp(`${controlPlane} +upgrade in place .*its address is the cluster's endpoint; point of no return`));
  expect(plan).toMatch(new RegExp(`${worker} +upgrade in place .*no host is free`));

  const held = installation.start(['apply', '-f', after, '--yes']);
  await untilTrue('the drain of the control plane', async () => (await cordoned()) === controlPlane, { everyMs: 1000 });
  await installation.succeed(['cancel', (await getCluster(installation, cluster)).operation?.id ?? '']);
  await held.ended;
  await installation.succeed(['resume', 'cluster', cluster, '--abort']);
  await expectVersion(from);
  expect(await readInside(host, 'kubeadm version -o short')).toContain(from);

  await kubectl('delete', 'poddisruptionbudget', 'guarded');
  const startedAt = performance.now();
  const upgrade = installation.start(['apply', '-f', after, '--yes']);
  await untilTrue('the restart of the static Pods', () => hasApiServerOf(host, to), { everyMs: 1000 });
  await killProcess(requireProcess(installation.home, 'worker'));
  await installation.up();
  const { code, stdout, stderr } = await upgrade.ended;
  note(`${stdout}${stderr}${from} → ${to} in place: ${Math.round((performance.now() - startedAt) / 1000)} s`);
  expect(code).toBe(0);

  await expectVersion(to);
  expect(await certificateEnd()).toBeGreaterThan(endBefore);
  expect(await readInside(host, 'cat /etc/kubernetes/manifests/kube-apiserver.yaml')).toContain('periodSeconds: 1\n');
  for (const [app, machine] of [
    ['guarded', controlPlane],
    ['stateful', worker],
  ] as const) {
    const pod = await untilPodRuns(kubectl, app, machine);
    await kubectl('logs', pod);
    expect(await kubectl('exec', pod, '--', '/probe', 'resolve', 'kubernetes.default.svc.cluster.local')).toMatch(/^\d+\./);
  }
  expect(await installation.succeed(['get', 'operations', '--cluster', cluster])).not.toContain('repair');
  expect(await installation.succeed(['plan', '-f', after])).toContain('nothing to do');
  const undone = await installation.run(['rollout', 'undo', `cluster/${cluster}`, '--yes']);
  expect(undone.stderr).toContain('the point of no return was the start of kubeadm upgrade');

  // The backup from before the upgrade also makes a new cluster on the same hosts. Without --yes, `recover` only names it.
  const { stderr: asked } = await installation.run(['recover', `cluster/${cluster}`]);
  const [, backup = ''] = /backup (\S+) is intact/.exec(asked) ?? [];
  await installation.succeed(['delete', 'cluster', cluster, '--yes']);
  expect(await installation.succeed(['host', 'list'])).not.toMatch(/in use|quarantined/);
  const restored = installation.clusterName('back');
  await installation.succeed(['recover', `cluster/${restored}`, '--from', backup, '--yes']);
  const kubectlThere = await kubectlFor(installation, restored);
  expect((await getNodes(kubectlThere)).map((node) => [node.status.nodeInfo.kubeletVersion, isReady(node)])).toEqual([
    [from, true],
    [from, true],
  ]);
  expect(await kubectlThere('get', 'deployment', 'guarded', '-o', 'name')).toContain('guarded');
});
