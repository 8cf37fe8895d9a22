import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { chartProxy, startChartRepository } from '../../chart-repository.ts';
import { readInside } from '../../e2e/harness/docker.ts';
import { getNodes, isReady, kubectlFor } from '../../e2e/harness/kubectl.ts';
import { note } from '../../e2e/harness/note.ts';
import { untilTrue } from '../../e2e/harness/until.ts';
import { useInstallation } from '../../e2e/harness/use-installation.ts';
import { walkKills } from '../../e2e/harness/walk-kills.ts';
import { heldByControlPlanes, startHomeLab, type Edits } from './home-lab.ts';
import { findCutOffPods } from './pod-traffic.ts';

const installed = useInstallation('endpoint');
const cluster = 'e2e-moving';
let lab: Awaited<ReturnType<typeof startHomeLab>>;
let repository: Awaited<ReturnType<typeof startChartRepository>>;
let [generated, backup] = ['', ''];

beforeAll(async () => {
  lab = await startHomeLab(installed().home.root, { count: 3, label: 'endpoint' });
  repository = await startChartRepository([{ version: '1.0.0' }]);
  await installed().succeed(lab.importHosts);
  const flags = ['--infrastructure', 'ssh', '--worker-machine-count', '1', '--virtual-address', lab.freeAddress(200)];
  generated = await installed().succeed(['generate', 'cluster', '--long', cluster, ...flags]);
});
afterAll(async () => {
  repository.stop();
  await lab[Symbol.asyncDispose]();
});

function write(edits: Edits): Promise<readonly string[]> {
  const valuesTemplate = 'password: "{{ .Cluster.spec.controlPlaneEndpoint.host }}"';
  const mirror = { apiVersion: 'slipway.dev/v1alpha1', kind: 'ClusterMirror', metadata: { name: cluster }, spec: { clusterName: cluster } };
  return lab.write(generated, edits, mirror, chartProxy('web', { repoURL: repository.url, version: '1.0.0', valuesTemplate }));
}

async function blockAndAbort(edits: Edits): Promise<string> {
  const { code, stderr } = await installed().run(await write(edits));
  note(stderr.replace(/^[^]*\nSTEP/, 'STEP'));
  expect(code).toBe(30);
  await installed().succeed(['resume', 'cluster', cluster, '--abort', '--yes']);
  return stderr;
}

async function expectClientsAt(host: string, port = 6443): Promise<void> {
  const kubectl = await kubectlFor(installed(), cluster);
  const read = (namespace: string, object: string) => kubectl('--namespace', namespace, 'get', object, '--output', 'yaml');
  const server = `server: https://${host}:${port}`;
  expect(await kubectl('config', 'view')).toContain(server);
  expect(await read('kube-system', 'configmap/kubeadm-config')).toContain(`controlPlaneEndpoint: ${host}:${port}`);
  expect(await read('kube-system', 'configmap/kube-proxy')).toContain(server);
  expect(await read('kube-public', 'configmap/cluster-info')).toContain(server);
  expect(await read('kube-flannel', 'daemonsets')).toContain(`value: ${host}\n`);
  expect(await read('default', 'secret/web')).toContain(`password: ${btoa(host)}\n`);
  expect(await readInside(lab.hosts[1]?.name ?? '', 'grep server: /etc/kubernetes/kubelet.conf')).toContain(server);
  expect((await getNodes(kubectl)).map(isReady)).toEqual([true, true]);
  expect(await findCutOffPods(kubectl)).toEqual([]);
  await kubectl('wait', '--for=condition=Available', `cluster/${cluster}`);
}

test('a new cluster holds its own endpoint, and gets it back after keepalived was stopped', async () => {
  await installed().succeed(await write({}));
  await expectClientsAt(lab.freeAddress(200));
  backup = (await installed().succeed(['backup', 'create', `cluster/${cluster}`])).trim();
  await readInside(lab.hosts[0]?.name ?? '', "systemctl stop 'slipway-endpoint@*'");
  await untilTrue('the repair', async () => (await lab.findHolders(lab.freeAddress(200))).length === 1, { everyMs: 2000 });
  expect(await lab.findHolders(lab.freeAddress(200))).toHaveLength(1);
});

test('an address that is in use or does not answer moves no client', async () => {
  expect(await blockAndAbort(heldByControlPlanes(lab.hosts[2]?.address ?? ''))).toContain('is already in use');
  expect(await blockAndAbort({ 'SSHCluster spec': { controlPlaneEndpoint: { host: lab.freeAddress(210) } } })).toContain(
    'reaches no API server',
  );
  await expectClientsAt(lab.freeAddress(200));
});

test('all clients move to another address, although the worker is killed after each activity', async () => {
  const types = [
    'certifyEndpoint',
    'ensureInfrastructure',
    'tryEndpoint',
    'reachEndpoint',
    'moveKubeconfigs',
    'moveWorkloads',
    'removeEndpoint',
  ];
  const kills = types.map((type) => ({ type, place: 'after', signal: 'SIGKILL', afterMs: 0 }) as const);
  const apply = await write(heldByControlPlanes(lab.freeAddress(201)));
  expect(await walkKills(installed(), kills, () => installed().succeed(apply))).toHaveLength(kills.length);
  await expectClientsAt(lab.freeAddress(201));
  expect(await lab.findHolders(lab.freeAddress(200))).toEqual([]);
});

test('a recovery from an older backup keeps the new endpoint', async () => {
  await installed().succeed(['recover', `cluster/${cluster}`, '--backup', backup, '--yes']);
  await expectClientsAt(lab.freeAddress(201));
  expect(await lab.findHolders(lab.freeAddress(200))).toEqual([]);
});

test('the cluster moves to a load balancer on another port, and then does without an endpoint', async () => {
  const [controlPlane, , spare] = lab.hosts;
  const spec = { controlPlaneEndpoint: { host: lab.freeAddress(202), port: 8443 }, loadBalancer: { hosts: [spare?.name] } };
  await installed().succeed(await write({ 'SSHCluster spec': spec }));
  await expectClientsAt(lab.freeAddress(202), 8443);
  await installed().succeed(await write({ 'SSHCluster spec': null }));
  await expectClientsAt(controlPlane?.address ?? '');
  expect(await Promise.all([201, 202].map((last) => lab.findHolders(lab.freeAddress(last))))).toEqual([[], []]);
  expect(await installed().succeed(['host', 'list'])).not.toContain('(endpoint');
});

test('a released cluster keeps its virtual address, and Slipway takes it back with the adoption', async () => {
  const { succeed, home } = installed();
  await succeed(await write({}));
  expect(await succeed(['release', 'cluster', cluster, '--yes', '-f', join(home.root, 'released'), '-o', 'json'])).toContain(
    'unicast_peer',
  );
  expect(
    await readInside(lab.hosts[0]?.name ?? '', 'kubectl --kubeconfig /etc/kubernetes/admin.conf get validatingadmissionpolicies'),
  ).not.toContain('mirror');
  expect((await installed().run(lab.importHosts)).stderr).toContain('slipway adopt kubeadm');
  const adopt = ['adopt', 'kubeadm', '--host', lab.hosts[0]?.address ?? ''];
  await succeed([...adopt, '--manifest', join(home.root, 'found.yaml')]);
  await succeed([...adopt, '--take-over']);
  expect(await readFile(join(home.root, 'found.yaml'), 'utf8')).toContain('onControlPlanes: true');
  expect(await lab.findHolders(lab.freeAddress(200))).toHaveLength(1);
});
