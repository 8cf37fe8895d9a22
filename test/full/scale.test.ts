import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { expect, onTestFinished, test } from 'vitest';
import { toolPath } from '../../config/tool-paths.mjs';
import { docker, installationObjects } from '../e2e/harness/docker.ts';
import { expectSound, type SoundCluster } from '../e2e/harness/expect-sound.ts';
import { getNodes } from '../e2e/harness/kubectl.ts';
import { writeManifest } from '../e2e/harness/manifest.ts';
import { note } from '../e2e/harness/note.ts';
import { until, untilTrue } from '../e2e/harness/until.ts';
import { useInstallation } from '../e2e/harness/use-installation.ts';
import { applyWorkload, untilPodRuns } from '../e2e/harness/workload.ts';

const installed = useInstallation('scale');
let cluster = '';
let sound: SoundCluster | undefined;

function running(): SoundCluster {
  if (sound === undefined) throw new Error('there is no cluster, or a test before this one has left it in pieces');
  return sound;
}

function kubeconfig(): string {
  return join(installed().home.root, `${cluster}.kubeconfig`);
}

const named = ({ machines }: SoundCluster, role: 'control-plane' | 'worker') =>
  machines.filter((machine) => machine.role === role).map(({ name }) => name);

/** Runs a command that changes the cluster, and then checks the whole cluster. */
async function change(...args: string[]): Promise<SoundCluster> {
  await installed().succeed([...args, '--yes']);
  sound = await expectSound(installed(), cluster);
  return sound;
}

test('the control planes of a running cluster are scaled neither to 0 nor beyond 7', async () => {
  const installation = installed();
  cluster = installation.clusterName('sc');
  const manifest = await writeManifest(installation, {
    cluster,
    // Shortens node-monitor-grace-period, because the last test waits until Kubernetes considers a Node unreachable.
    spec: {
      KubeadmControlPlane: { 'kubeadmConfigSpec.clusterConfiguration.controllerManager.extraArgs': { 'node-monitor-grace-period': '25s' } },
    },
  });
  await installation.succeed(['apply', '-f', manifest, '--yes']);
  sound = await expectSound(installation, cluster);
  const owner = `kubeadmcontrolplane/${cluster}-control-plane`;
  for (const [replicas, reason] of [
    ['0', 'cannot be less than or equal to 0'],
    ['9', 'must be at most 7'],
  ] as const) {
    const refused = await installation.run(['scale', owner, '--replicas', replicas, '--yes']);
    expect([refused.code, refused.stderr]).toEqual([10, expect.stringContaining(reason)]);
  }
});

test('a PodDisruptionBudget that allows no eviction delays a drain, slipway describe names Pod and budget, and the drain continues once the budget is gone', async () => {
  const installation = installed();
  const { kubectl } = running();
  const [worker = ''] = named(running(), 'worker');
  await applyWorkload(installation, kubectl);
  const pod = await untilPodRuns(kubectl, 'guarded', worker);
  await untilPodRuns(kubectl, 'stateful', worker);

  const removal = installation.start(['delete', 'machine', worker, '--yes']);
  const described = await until('describe to name the Pod', async () => {
    const tree = await installation.succeed(['describe', 'cluster', cluster]);
    return tree.includes(`Pod default/${pod}`) ? tree : undefined;
  });
  expect(described).toMatch(new RegExp(`${worker}.*drain.*Pod default/${pod}: PodDisruptionBudget guarded allows no disruption now`));
  // Pods without a budget were evicted, so the drain waits for only one Pod.
  const [replacement = ''] = await until('the worker that comes in its place', async () => {
    const nodes = (await getNodes(kubectl))
      .map(({ metadata }) => metadata.name)
      .filter((name) => name.startsWith(`${cluster}-md-0-`) && name !== worker);
    return nodes.length > 0 ? nodes : undefined;
  });
  await untilPodRuns(kubectl, 'stateful', replacement);
  expect(await untilPodRuns(kubectl, 'guarded', worker)).toBe(pod);

  await kubectl('delete', 'poddisruptionbudget', 'guarded');
  note('the budget is lifted');
  const { code, stderr } = await removal.ended;
  expect([code, code === 0 ? '' : stderr]).toEqual([0, '']);
  sound = await expectSound(installation, cluster);
  expect(named(sound, 'worker')).toEqual([replacement]);
  await untilPodRuns(kubectl, 'guarded', replacement);
});

test('workers can be scaled to 0 and back', async () => {
  const owner = `machinedeployment/${cluster}-md-0`;
  expect(named(await change('scale', owner, '--replicas', '0'), 'worker')).toEqual([]);
  const back = await change('scale', owner, '--replicas', '1');
  const [worker = ''] = named(back, 'worker');
  await untilPodRuns(back.kubectl, 'guarded', worker);
});

test('a worker that does not answer is removed, and its StatefulSet gets a new Pod', async () => {
  const installation = installed();
  const { kubectl } = running();
  const [worker = ''] = named(running(), 'worker');
  await untilPodRuns(kubectl, 'stateful', worker);
  const taints = watchTaints(worker);
  await docker.getContainer(worker).pause();
  note(`${worker} is paused`);

  const after = await change('delete', 'machine', worker);
  const [replacement = ''] = named(after, 'worker');
  expect(replacement).not.toBe(worker);
  const { stdout } = await installation.run(['history', 'cluster', cluster, '-o', 'json']);
  expect(stdout).toContain('"out of service"');
  await untilTrue('the taint to have been seen', () => taints().includes('node.kubernetes.io/out-of-service'));
  const { containers } = await installationObjects(await installation.storeId());
  expect(containers).not.toContain(worker);
  // Kubernetes released the Pod before its Node was deleted: the old Node has no Pods, and the StatefulSet has one again.
  expect(await kubectl('get', 'pods', '--field-selector', `spec.nodeName=${worker}`, '-l', 'app', '-o', 'name')).toBe('');
  await untilPodRuns(kubectl, 'stateful', replacement);
});

/** Returns all taints that a Node has had since this call, because the out-of-service taint exists only briefly. */
function watchTaints(node: string): () => string {
  const keys = new Set<string>();
  const columns = 'jsonpath={.spec.taints[*].key}{"\\n"}';
  const child = spawn(toolPath('kubectl'), ['get', 'node', node, '--watch', '-o', columns], {
    env: { ...installed().env, KUBECONFIG: kubeconfig() },
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  onTestFinished(() => void child.kill());
  createInterface({ input: child.stdout }).on('line', (line) => line.split(' ').forEach((key) => keys.add(key)));
  return () => [...keys].join(' ');
}
