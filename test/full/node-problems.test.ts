import { appendFile } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { stringify } from 'yaml';
import { kubectlFor } from '../e2e/harness/kubectl.ts';
import { writeManifest } from '../e2e/harness/manifest.ts';
import { until } from '../e2e/harness/until.ts';
import { useInstallation } from '../e2e/harness/use-installation.ts';
import { getMachines } from '../e2e/harness/views.ts';

const installed = useInstallation('node-problems');

const gpuMonitor = {
  plugin: 'custom',
  source: 'gpu-monitor',
  pluginConfig: { invoke_interval: '2s' },
  conditions: [{ type: 'GpuLost', reason: 'GpuIsThere', message: 'the GPU is there' }],
  rules: [{ type: 'permanent', condition: 'GpuLost', reason: 'GpuIsGone', path: '/bin/sh', args: ['-c', '[ ! -e /run/gpu-is-gone ]'] }],
};
/** A long polling interval, because each poll runs a command that uses a second of CPU time. */
const seldom = { everyMs: 3_000 };
const taint = { key: 'example.com/gpu-lost', effect: 'NoSchedule' };

test('a condition from node-problem-detector taints a Node, and a Machine with a read-only file system is set aside by a breakfix remediation', async () => {
  const installation = installed();
  const cluster = installation.clusterName('problems');
  const manifest = await writeManifest(installation, { cluster, controlPlanes: 1, workers: 2 });
  await installation.succeed(['apply', '-f', manifest, '--yes']);
  const kubectl = await kubectlFor(installation, cluster);
  const workersOf = async (): Promise<readonly string[]> =>
    (await getMachines(installation, cluster)).filter(({ role }) => role === 'worker').map(({ name }) => name);
  const [one = '', other = ''] = await workersOf();
  const exec = async (machine: string, script: string) => installation.succeed(['ssh', machine, '--', 'sh', '-c', script]);
  const conditionOf = (node: string, type: string) =>
    kubectl('get', 'node', node, '-o', `jsonpath={.status.conditions[?(@.type=="${type}")].status}`);
  const taintsOf = (node: string) => kubectl('get', 'node', node, '-o', 'jsonpath={.spec.taints[*].key}');

  const spec = {
    clusterName: cluster,
    rules: [{ signal: 'GpuLost', action: 'ignore', taint }],
    nodeProblemDetector: { monitors: [gpuMonitor] },
  };
  await appendFile(
    manifest,
    `---\n${stringify({ apiVersion: 'slipway.dev/v1alpha1', kind: 'RemediationPolicy', metadata: { name: cluster }, spec })}`,
  );
  await installation.succeed(['apply', '-f', manifest, '--yes']);
  for (const node of [one, other]) {
    for (const type of ['GpuLost', 'KernelDeadlock', 'KubeletUnhealthy']) {
      await until(`${type} of ${node}`, async () => ((await conditionOf(node, type)) === 'False' ? true : undefined));
    }
  }

  await exec(other, 'touch /run/gpu-is-gone');
  await until('the taint', async () => ((await taintsOf(other)).includes(taint.key) ? true : undefined));
  await exec(other, 'rm /run/gpu-is-gone');
  await until('the taint to go', async () => ((await taintsOf(other)).includes(taint.key) ? undefined : true));

  await exec(one, 'echo "$(date +%Y-%m-%dT%H:%M:%S%:z) host kernel: EXT4-fs (vda1): Remounting filesystem read-only" >>/var/log/kern.log');
  await until('a ticket', async () => ((await installation.succeed(['get', 'breakfix'])).includes(one) ? true : undefined), seldom);
  const workers = await until(
    'another worker',
    async () => {
      const now = await workersOf();
      return now.length === 2 && !now.includes(one) ? now : undefined;
    },
    seldom,
  );
  expect(workers).toContain(other);
  const made = workers.find((name) => name !== other) ?? '';
  await until(`GpuLost of ${made}`, async () => ((await conditionOf(made, 'GpuLost')) === 'False' ? true : undefined));

  await installation.succeed(['apply', '-f', await writeManifest(installation, { cluster, controlPlanes: 1, workers: 2 }), '--yes']);
  expect(await conditionOf(other, 'GpuLost')).toBe('');
  expect(await conditionOf(other, 'Ready')).toBe('True');
});
