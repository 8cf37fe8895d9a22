import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { createKubectl } from '../../cli/demo/kubectl.ts';
import { proveNetwork } from '../../cli/demo/prove-network.ts';
import { describeForeignObjects, makeForeignObjects } from '../e2e/harness/foreign-objects.ts';
import { listIds, installationObjects, listEngine, noObjects, readInside } from '../e2e/harness/docker.ts';
import { expectGone, expectSound, type SoundCluster } from '../e2e/harness/expect-sound.ts';
import { gateCommands, gateField, openGate } from '../e2e/harness/gate.ts';
import { listOpenWorkflows } from '../e2e/harness/histories.ts';
import { countUnitStarts, listSshSessions, readFencingToken, signalInside } from '../e2e/harness/inside-machine.ts';
import { killProcess, requireProcess } from '../e2e/harness/local-processes.ts';
import { writeManifest } from '../e2e/harness/manifest.ts';
import { note } from '../e2e/harness/note.ts';
import { listLeftovers } from '../e2e/harness/store.ts';
import { until, untilTrue } from '../e2e/harness/until.ts';
import { useInstallation } from '../e2e/harness/use-installation.ts';
import { getMachines, withoutBackups } from '../e2e/harness/views.ts';
import { getNodes, kubectlFor } from '../e2e/harness/kubectl.ts';

const installed = useInstallation('create-1-1');
const spec = { KubeadmControlPlane: { [gateField]: gateCommands.waits } };
let cluster = '';
let manifest = '';
let sound: SoundCluster | undefined;

function created(): SoundCluster {
  if (sound === undefined) throw new Error('there is no cluster: its create has failed');
  return sound;
}

test('a cluster is created even if the Temporal server and worker are killed and SSH connections drop or hang', async () => {
  const installation = installed();
  cluster = installation.clusterName('c11');
  await makeForeignObjects(await installation.storeId(), cluster);
  manifest = await writeManifest(installation, { cluster, spec });

  const applies = [1, 2, 3].map(() => installation.start(['apply', '--yes', '-f', manifest, '--on-failure', 'block']));
  const controlPlane = await until('a Machine of the control plane', async () => {
    const { containers } = await installationObjects(await installation.storeId());
    return containers.find((name) => name.startsWith(`${cluster}-control-plane-`));
  });
  note(`${controlPlane} exists: kill -9 of Temporal's server`);
  await killProcess(requireProcess(installation.home, 'temporal'));
  await installation.up();
  // Starts `slipway watch` early, because the CLI is slow to start and must print its first line while the create is still running.
  const watching = installation.start(['watch', 'cluster', cluster]);

  const untilAttached = (token: number) =>
    untilTrue(`attempt ${token} of kubeadm init`, async () => (await readFencingToken(controlPlane, 'kubeadm-init')) >= token);
  const signalSessions = async (signal: 'KILL' | 'STOP') => {
    const sessions = await until('an SSH session', async () => nonEmpty(await listSshSessions(controlPlane)));
    note(`kubeadm init runs: kill -${signal} of its SSH session (${sessions.join(', ')})`);
    await signalInside(controlPlane, signal, sessions);
    return sessions;
  };
  const writtenAt = () => readInside(controlPlane, 'stat -c %y /var/lib/slipway/bootstrap/kubeadm.yaml');
  await untilAttached(11_001);
  const written = await writtenAt();
  await killProcess(requireProcess(installation.home, 'worker'));
  await installation.up();
  await untilAttached(11_011);
  await signalSessions('KILL');
  await untilAttached(11_021);
  const hung = await signalSessions('STOP');
  await untilTrue('watch to show something', () => watching.story().includes('kubeadm init'));
  watching.kill('SIGINT');
  const detached = await watching.ended;
  expect([detached.code, detached.stderr]).toEqual([130, expect.stringContaining(`slipway watch cluster ${cluster}`)]);

  await untilAttached(11_031);
  await signalInside(controlPlane, 'CONT', hung);
  note('the hung connection was given up');
  expect(await writtenAt()).toBe(written);
  await openGate(controlPlane);

  const ends = await Promise.all(applies.map(({ ended }) => ended));
  expect(ends.map(({ code, stderr }) => (code === 0 ? 0 : stderr))).toEqual([0, 0, 0]);
  expect(ends.filter(({ stderr }) => /operation \S+-create-1 started/.test(stderr))).toHaveLength(1);
  expect(ends.filter(({ stderr }) => stderr.includes(`${cluster}-create-1 is under way already`))).toHaveLength(2);
  sound = await expectSound(installation, cluster);
  expect(await countUnitStarts(controlPlane, 'slipway-kubeadm-init')).toBe(1);
  expect(await listOpenWorkflows(await installation.temporal())).toEqual([`cluster/${cluster}`]);
});

function nonEmpty<T>(list: readonly T[]): readonly T[] | undefined {
  return list.length > 0 ? list : undefined;
}

test('the CLI describes a cluster that was created under faults, and reaches its machines', async () => {
  const installation = installed();
  const { machines } = created();
  const [controlPlane, worker] = machines.map(({ name }) => name);
  expect(controlPlane).toMatch(new RegExp(`^${cluster}-control-plane-[a-z0-9]{5}$`));
  expect(worker).toMatch(new RegExp(`^${cluster}-md-0-[a-z0-9]{5}$`));

  const tree = await installation.succeed(['describe', 'cluster', cluster]);
  for (const part of [`Cluster/${cluster}`, `Machine/${controlPlane}`, `Machine/${worker}`]) expect(tree).toContain(part);
  expect(withoutBackups(tree)).not.toMatch(/\bFalse\b|\bUnknown\b/);
  expect(JSON.parse(await installation.succeed(['status', '-o', 'json']))).toMatchObject({ healthy: true });
  expect(await installation.succeed(['version'])).toContain(process.version);

  expect(await installation.succeed(['logs', controlPlane ?? '', '--lines', '20'])).toContain('kubelet');
  expect(await installation.succeed(['ssh', worker ?? '', '--', 'hostname'])).toBe(`${worker}\n`);
  expect((await installation.run(['ssh', worker ?? '', '--', 'sh', '-c', 'exit 7'])).code).toBe(7);
});

test('in a cluster that was created under faults, Pods on its two machines reach each other by name', async () => {
  const kubectl = createKubectl(join(installed().home.root, `${cluster}.kubeconfig`));
  const [controlPlane = '', worker = ''] = created().machines.map(({ name }) => name);
  await kubectl(['taint', 'node', controlPlane, 'node-role.kubernetes.io/control-plane-']);
  const proof = await proveNetwork(kubectl, fileURLToPath(new URL('../../examples/demo-workload.yaml', import.meta.url)));
  expect(proof.answeredBy).toEqual([controlPlane, worker].toSorted());
});

test('planning an unchanged cluster finds no drift, and a Kubernetes version without a machine image is refused', async () => {
  const installation = installed();
  expect((await installation.run(['plan', '-f', manifest])).code).toBe(0);

  const other = installation.clusterName('none');
  const versions = { KubeadmControlPlane: { version: 'v1.34.99' }, MachineDeployment: { 'template.spec.version': 'v1.34.99' } };
  const missing = await writeManifest(installation, { cluster: other, spec: versions });
  const unavailable = await installation.run(['apply', '--yes', '-f', missing]);
  expect([unavailable.code, unavailable.stderr]).toEqual([14, expect.stringContaining('v1.34.99')]);
  expect(await listOpenWorkflows(await installation.temporal())).toEqual([`cluster/${cluster}`]);
  expect(await getMachines(installation, cluster)).toEqual(created().machines);
});

test('apply and scale add and remove workers with their Nodes', async () => {
  const installation = installed();
  const more = await writeManifest(installation, { cluster, spec, workers: 2 });
  await installation.succeed(['apply', '-f', more, '--yes']);
  const grown = await getMachines(installation, cluster);
  expect(grown.filter(({ role }) => role === 'worker')).toHaveLength(2);

  await installation.succeed(['scale', `machinedeployment/${cluster}-md-0`, '--replicas', '1', '--yes', '--reason', 'one is enough']);
  const shrunk = await getMachines(installation, cluster);
  expect(shrunk).toHaveLength(2);
  const kubectl = createKubectl(join(installation.home.root, `${cluster}.kubeconfig`));
  const nodes = (await kubectl(['get', 'nodes', '-o', 'name'])).trim().split('\n');
  expect(nodes.toSorted()).toEqual(shrunk.map(({ name }) => `node/${name}`).toSorted());
});

test('delete removes all resources of the cluster, and none of other clusters', async () => {
  const installation = installed();
  const storeId = await installation.storeId();
  const foreign = await describeForeignObjects(storeId);
  expect(foreign).toHaveLength(4);
  const made = await listIds(`dev.slipway.installation=${storeId}`);
  // The cluster has six Docker objects: two Machines with a volume each, the load balancer and the network.
  expect(made).toHaveLength(2 + 2 + 1 + 1);

  await installation.succeed(['delete', 'cluster', cluster, '--yes']);

  await expectGone(installation, cluster);
  expect(await installationObjects(storeId)).toEqual(noObjects);
  expect(await listLeftovers(installation, created().uid)).toEqual([]);
  await untilTrue('all workflows to be closed', async () => (await listOpenWorkflows(await installation.temporal())).length === 0);
  expect(await describeForeignObjects(storeId)).toEqual(foreign);
  const engine = await listEngine();
  expect(made.filter((id) => engine.has(id))).toEqual([]);
});

test("a control plane's Node that is deleted before it is Ready comes back with its role and taint", async () => {
  const installation = installed();
  const name = installation.clusterName('gone');
  const commands = { 'kubeadmConfigSpec.postKubeadmCommands': ['kubectl --kubeconfig /etc/kubernetes/admin.conf delete nodes --all'] };
  const file = await writeManifest(installation, { cluster: name, workers: 0, spec: { KubeadmControlPlane: commands } });
  await installation.succeed(['apply', '--yes', '-f', file]);
  const role = 'node-role.kubernetes.io/control-plane';
  expect(await getNodes(await kubectlFor(installation, name))).toMatchObject([
    { metadata: { labels: { [role]: '' } }, spec: { taints: expect.arrayContaining([expect.objectContaining({ key: role })]) } },
  ]);
});
