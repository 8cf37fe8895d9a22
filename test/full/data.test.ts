import { appendFile } from 'node:fs/promises';
import { beforeAll, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { HOOK_PREFIXES } from '../../api/annotations.ts';
import { newestRelease, releaseBefore } from '../../api/kubernetes-releases.mjs';
import { docker, readInside } from '../e2e/harness/docker.ts';
import { kubectlFor, type Kubectl } from '../e2e/harness/kubectl.ts';
import { killProcess, requireProcess } from '../e2e/harness/local-processes.ts';
import { ofVersion, writeManifest, type ManifestRequest } from '../e2e/harness/manifest.ts';
import { note } from '../e2e/harness/note.ts';
import { untilTrue } from '../e2e/harness/until.ts';
import { useInstallation } from '../e2e/harness/use-installation.ts';
import { getCluster, getMachines, untilWaitsFor } from '../e2e/harness/views.ts';
import { applyObjects, applyWorkload, database, makeLocalVolume, untilPodRuns } from '../e2e/harness/workload.ts';

/** The tests of this file use one cluster, each as the one before has left it. */
const installed = useInstallation('data');
const seldom = { everyMs: 3_000 };
const claim = 'default/data-db-0';
let cluster: string;
let kubectl: Kubectl;
/** The Machine with the database's volume. */
let holder: string;

/** Runs a command that must succeed, and returns all its output. */
async function slipway(...args: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await installed().run(args);
  expect({ args, code, stderr }).toMatchObject({ code: 0 });
  return `${stdout}${stderr}`;
}

async function apply(version: string, request: Omit<ManifestRequest, 'cluster'>, ...documents: readonly object[]): Promise<string> {
  const { MachineDeployment, KubeadmControlPlane } = ofVersion(version);
  const spec = { KubeadmControlPlane, MachineDeployment: { ...MachineDeployment, ...request.spec?.['MachineDeployment'] } };
  const file = await writeManifest(installed(), { ...request, cluster, spec });
  await appendFile(file, documents.map((document) => `---\n${stringify(document)}`).join(''));
  return slipway('apply', '-f', file, '--yes', '--force', '--detach');
}

const own = (kind: string, spec: object) => ({
  apiVersion: 'slipway.dev/v1alpha1',
  kind,
  metadata: { name: 'own' },
  spec: { clusterName: cluster, ...spec },
});
const pool = () => `md/${cluster}-md-0`;
const workers = async () => (await getMachines(installed(), cluster)).filter(({ role }) => role === 'worker').map(({ name }) => name);
const cordoned = () => kubectl('get', 'nodes', '-o', 'jsonpath={.items[?(@.spec.unschedulable)].metadata.name}');
const waitsFor = (reason: string) => untilWaitsFor(installed(), cluster, reason);
const waitsForData = () => waitsFor(`${holder} holds the data of claim ${claim}`);
const untilPhase = (phase: string) =>
  untilTrue(`the operation to be ${phase}`, async () => (await getCluster(installed(), cluster)).operation?.phase === phase, seldom);

async function expectUntouched(): Promise<void> {
  expect(await readInside(holder, 'cat /var/db/rows')).toContain(holder);
  expect(await cordoned()).toBe('');
  await untilPodRuns(kubectl, 'db', holder);
}

async function takeBack(): Promise<void> {
  await slipway('cancel', (await getCluster(installed(), cluster)).operation?.id ?? '');
  await untilPhase('Cancelled');
  await slipway('resume', 'cluster', cluster, '--abort', '--yes');
}

/** Gives the database's claim a volume on this Machine. */
async function placeDatabase(machine: string): Promise<void> {
  holder = machine;
  await applyObjects(installed(), kubectl, [await makeLocalVolume(machine), ...database]);
  await untilPodRuns(kubectl, 'db', machine);
}

beforeAll(async () => {
  cluster = installed().clusterName('data');
  await apply(releaseBefore, { workers: 2 });
  await untilPhase('Succeeded');
  kubectl = await kubectlFor(installed(), cluster);
  await placeDatabase((await workers())[0] ?? '');
});

test('the autoscaler removes the empty worker and keeps the one with a volume, and a scale to zero waits before it cordons', async () => {
  expect(await slipway('describe', 'machine', holder)).toMatch(new RegExp(`Holds data: +${claim}`));
  const sizes = {
    'cluster.x-k8s.io/cluster-api-autoscaler-node-group-min-size': '0',
    'cluster.x-k8s.io/cluster-api-autoscaler-node-group-max-size': '2',
  };
  // Without a Pod, nothing but its volume keeps the autoscaler from removing the Machine.
  await kubectl('scale', 'statefulset', 'db', '--replicas', '0');
  const eager = { scanInterval: '5s', scaleDownUnneededTime: '10s', scaleDownDelayAfterAdd: '10s', skipNodesWithSystemPods: false };
  await apply(releaseBefore, { workers: 2, annotations: { MachineDeployment: sizes } }, own('ClusterAutoscaler', eager));
  await untilTrue('the autoscaler to remove a worker', async () => (await workers()).length === 1, seldom);
  expect(await workers()).toEqual([holder]);
  expect(await slipway('autoscaler', 'explain', `cluster/${cluster}`, `node/${holder}`)).toContain(`it holds the data of claim ${claim}`);
  await kubectl('scale', 'statefulset', 'db', '--replicas', '1');
  await apply(releaseBefore, { workers: 1 });
  await untilPhase('Succeeded');

  const plan = await slipway('scale', pool(), '--replicas', '0', '--yes', '--detach');
  note(plan);
  expect(plan.replaceAll(/\s+/g, ' ')).toContain(`${holder} holds the data of claim ${claim} A Machine's removal waits`);
  await waitsForData();
  note(await slipway('describe', 'cluster', cluster));
  await expectUntouched();
  await takeBack();
});

test('delete machine waits for the volume, also across a killed worker, and an abort keeps the Machine', async () => {
  await slipway('delete', 'machine', holder, '--yes', '--detach');
  await waitsForData();
  await killProcess(requireProcess(installed().home, 'worker'));
  await installed().up();
  await untilTrue(
    'the replacement to run',
    async () => (await getMachines(installed(), cluster)).filter(({ phase }) => phase === 'Running').length === 3,
    seldom,
  );
  await expectUntouched();
  await takeBack();
  expect(await workers()).toEqual([holder]);
});

test('a remediation keeps the machine in breakfix, also across a recovery and a reboot, and it returns with its volume', async () => {
  await slipway('backup', 'create', cluster);
  await slipway('remediate', holder, '--action', 'reprovision');
  await slipway('recover', cluster, '--yes');
  await docker.getContainer(holder).restart();
  const restartedAt = Date.now();
  const renewedAt = () => kubectl('get', 'lease', holder, '-n', 'kube-node-lease', '-o', 'jsonpath={.spec.renewTime}');
  await untilTrue('the kubelet to report', async () => Date.parse(await renewedAt()) > restartedAt, seldom);
  expect(await kubectl('get', 'node', holder, '-o', 'jsonpath={.spec.taints[*].key}')).toContain('slipway.dev/breakfix');
  expect(await kubectl('get', 'pods', '--field-selector', `spec.nodeName=${holder}`, '-o', 'name')).toBe('');
  expect(await slipway('get', 'breakfix')).toContain(claim);
  const refused = await installed().run(['breakfix', 'retire', holder, '--reason', 'old']);
  expect(refused.stderr).toContain(`holds the data of claim ${claim}`);
  await slipway('breakfix', 'return', holder, '--reason', 'it is well');
  expect(await workers()).toEqual([holder]);
  await expectUntouched();
});

test('rollout restart replaces the other worker, and goes on by itself once the claim and its retained volume are deleted', async () => {
  await slipway('scale', pool(), '--replicas', '2');
  const before = await workers();
  expect(await slipway('rollout', 'restart', pool(), '--yes', '--detach')).toContain(claim);
  await waitsForData();
  expect((await workers()).filter((name) => before.includes(name))).toEqual([holder]);
  await expectUntouched();
  await kubectl('delete', 'statefulset', 'db');
  await kubectl('delete', 'pvc', 'data-db-0');
  await waitsFor(`retained volume ${holder}`);
  await kubectl('delete', 'pv', holder);
  await untilPhase('Succeeded');
  expect(await workers()).not.toContain(holder);
});

test('an upgrade waits for the volume until --allow-data-loss gives it up, and the Pod then starts with another volume', async () => {
  await slipway('scale', pool(), '--replicas', '1', '--yes');
  await placeDatabase((await workers())[0] ?? '');
  expect(await apply(newestRelease, { workers: 1 })).toContain(claim);
  await waitsForData();
  await expectUntouched();
  const [old, successor = ''] = [holder, (await workers()).find((name) => name !== holder)];
  await applyObjects(installed(), kubectl, [await makeLocalVolume(successor)]);
  note(await slipway('delete', 'machine', old, '--yes', '--allow-data-loss'));
  holder = successor;
  await expectUntouched();
  await untilPhase('Succeeded');
  expect(await workers()).toEqual([successor]);
  expect(await slipway('history', 'cluster', cluster)).toContain(`allow the loss of claim ${claim}`);
});

test('a machine that is gone for good is replaced, and a notice names the lost claim', async () => {
  await docker.getContainer(holder).remove({ force: true, v: true });
  await untilTrue('the lost Machine to be removed', async () => !(await workers()).includes(holder), seldom);
  await untilPhase('Succeeded');
  expect(await slipway('describe', 'cluster', cluster, '-o', 'yaml')).toMatch(new RegExp(`kind: DataLost[^]*${claim}`));
  await kubectl('delete', 'statefulset', 'db');
});

test('a rollout waits for a pre-drain hook, a check of a custom resource and a pre-terminate hook, and plan names a blocking budget', async () => {
  const [preDrain, preTerminate] = [`${HOOK_PREFIXES['pre-drain']}/db`, `${HOOK_PREFIXES['pre-terminate']}/disks`];
  const definition = {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: 'disks.example.com' },
    spec: {
      group: 'example.com',
      scope: 'Cluster',
      names: { kind: 'Disk', plural: 'disks' },
      versions: [
        {
          name: 'v1',
          served: true,
          storage: true,
          schema: { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } },
        },
      ],
    },
  };
  const disk = (health: string) =>
    applyObjects(installed(), kubectl, [{ apiVersion: 'example.com/v1', kind: 'Disk', metadata: { name: 'a' }, status: { health } }]);
  await applyObjects(installed(), kubectl, [definition]);
  await kubectl('wait', '--for=condition=Established', 'crd/disks.example.com');
  await disk('degraded');
  const check = own('ClusterCheck', {
    objects: { apiVersion: 'example.com/v1', kind: 'Disk' },
    expression: 'object.status.health == "healthy"',
  });
  await apply(newestRelease, { spec: { MachineDeployment: { 'template.metadata.annotations': { [preDrain]: '' } } } }, check);
  await untilPhase('Succeeded');
  const [old = ''] = await workers();
  await slipway('annotate', `machine/${old}`, `${preTerminate}=me`);
  await applyWorkload(installed(), kubectl);
  await untilPodRuns(kubectl, 'guarded', old);

  const plan = await slipway('rollout', 'restart', pool(), '--yes', '--detach');
  note(plan);
  expect(plan).toMatch(/Warning: .*PodDisruptionBudget default\/guarded/);
  await kubectl('delete', 'poddisruptionbudget', 'guarded');
  await waitsFor(preDrain);
  await slipway('annotate', `machine/${old}`, `${preDrain}-`);
  await waitsFor('ClusterCheck own: Disk a');
  expect(await cordoned()).toBe('');
  await disk('healthy');
  await waitsFor(preTerminate);
  expect(await cordoned()).toBe(old);
  await slipway('annotate', `machine/${old}`, `${preTerminate}-`);
  await untilPhase('Succeeded');
  expect(await workers()).not.toContain(old);
});

test('a protected cluster is not deleted, also with --yes', async () => {
  await slipway('annotate', `cluster/${cluster}`, 'slipway.dev/deletion-protection=true');
  expect((await installed().run(['delete', 'cluster', cluster, '--yes'])).stderr).toContain('is protected from deletion');
  await slipway('annotate', `cluster/${cluster}`, 'slipway.dev/deletion-protection-');
  await slipway('delete', 'cluster', cluster, '--yes', '--allow-data-loss');
});
