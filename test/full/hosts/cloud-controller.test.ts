import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { parseAllDocuments, stringify } from 'yaml';
import { z } from 'zod';
import { chartProxy, startChartRepository } from '../../chart-repository.ts';
import { docker } from '../../e2e/harness/docker.ts';
import { getNodes, kubectlFor } from '../../e2e/harness/kubectl.ts';
import { note } from '../../e2e/harness/note.ts';
import { untilTrue } from '../../e2e/harness/until.ts';
import { useInstallation } from '../../e2e/harness/use-installation.ts';
import { buildControllerImage, controllerChart, controllerImage } from './cloud-controller.ts';
import { containers, createProvisioner, gateway, useContainerCloud } from './container-cloud.ts';

const installed = useInstallation('cloud');
useContainerCloud();
const seldom = { everyMs: 2_000, timeoutMs: 400_000 };

/** Serves the API of a cloud whose machines are the provisioner's containers. It knows no machine until `isOpen` is set. */
async function startCloud() {
  const cloud = { url: '', isOpen: false, balancers: new Set<string>() };
  const answer = async (method: string, [, kind, name = '']: readonly string[]): Promise<string> => {
    if (kind === 'balancers') {
      cloud.balancers[method === 'PUT' ? 'add' : 'delete'](name);
      return '192.0.2.7';
    }
    if (!cloud.isOpen) throw new Error('closed');
    const { Name, NetworkSettings } = await docker.getContainer(/^container:\/\/(\w{64})$/.exec(name)?.[1] ?? 'unknown').inspect();
    if (kind === 'names') return Name.slice(1);
    return Object.values(NetworkSettings.Networks)[0]?.IPAddress ?? '';
  };
  const server = createServer(({ method = '', url = '' }, response) => {
    answer(method, url.split('/').map(decodeURIComponent)).then(
      (address) => response.end(address),
      () => response.writeHead(404).end(),
    );
  });
  await once(server.listen(0, await gateway()), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const { address, port } = z.object({ address: z.string(), port: z.number() }).parse(server.address());
  return Object.assign(cloud, { url: `http://${address}:${port}` });
}

/** Gives a generated manifest machines from the pool "cloud", and the kubelet arguments of Cluster API's templates for clouds. */
function inCloud(generated: string): readonly string[] {
  const kubeletExtraArgs = [
    { name: 'cloud-provider', value: 'external' },
    { name: 'provider-id', value: "container://'{{ instance_id }}'" },
  ];
  const registration = { nodeRegistration: { kubeletExtraArgs } };
  return parseAllDocuments(generated).map((document) => {
    const set = (path: string, value: object) =>
      document.setIn(path.split('.'), document.createNode(value, { aliasDuplicateObjects: false }));
    const kind = document.get('kind');
    if (kind === 'SSHMachineTemplate') set('spec.template.spec', { pool: 'cloud', preLoadImages: [controllerImage] });
    if (kind === 'KubeadmControlPlane') set('spec.kubeadmConfigSpec', { initConfiguration: registration, joinConfiguration: registration });
    if (kind === 'KubeadmConfigTemplate') set('spec.template', { spec: { joinConfiguration: registration } });
    return String(document);
  });
}

test('a cloud controller initializes the Nodes by their provider IDs, and removes its balancers before the cluster is deleted', async () => {
  const installation = installed();
  const { succeed, home } = installation;
  const cluster = installation.clusterName('cloud');
  await buildControllerImage(home.root);
  onTestFinished(async () => void (await docker.getImage(controllerImage).remove()));
  const [cloud, repository] = await Promise.all([startCloud(), startChartRepository([controllerChart])]);
  onTestFinished(repository.stop);
  const provisioner = await createProvisioner(home.root);
  const chart = { repoURL: repository.url, chartName: controllerChart.name, version: '1.0.0', namespace: 'kube-system' };
  const own = [
    { apiVersion: 'slipway.dev/v1alpha1', kind: 'SSHHostPool', metadata: { name: 'cloud' }, spec: { provisioner } },
    { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'cloud' }, stringData: { token: 'canary-of-the-cloud' } },
    chartProxy('controller', { ...chart, valuesTemplate: `cloud: ${cloud.url}` }),
  ];
  const generated = await succeed(['generate', 'cluster', '--long', cluster, '--infrastructure', 'ssh', '--worker-machine-count', '1']);
  const manifest = join(home.root, 'cloud.yaml');
  await writeFile(manifest, [...inCloud(generated), ...own.map((document) => stringify(document))].join('---\n'));

  const applying = installation.start(['apply', '-f', manifest, '--yes', '--on-failure', 'block']);
  const waiting = async () => (await installation.run(['describe', 'cluster', cluster])).stdout.includes('Uninitialized');
  await untilTrue('a Node to wait for its controller', waiting, seldom);
  note(await succeed(['describe', 'cluster', cluster]));
  cloud.isOpen = true;
  const { code, stderr } = await applying.ended;
  note(stderr);
  expect(code).toBe(0);
  expect(stderr).toContain('waits for a cloud controller manager');

  const kubectl = await kubectlFor(installation, cluster);
  const nodes = await getNodes(kubectl);
  expect(nodes.map(({ metadata }) => metadata.labels['node.kubernetes.io/instance-type'])).toEqual(['small', 'small']);
  expect(await kubectl('logs', '-n', 'kube-system', 'daemonset/cloud-controller')).toContain('Successfully initialized node');
  const hostNames = await kubectl('get', 'nodes', '-o', 'jsonpath={.items[*].status.addresses[?(@.type=="Hostname")].address}');
  expect(hostNames.trim().split(' ').toSorted()).toEqual((await succeed(['host', 'list', '-o', 'name'])).match(/[\w-]+$/gm)?.toSorted());
  await expect.poll(() => kubectl('get', 'csr'), { timeout: 120_000, interval: 3000 }).not.toContain('Pending');

  await kubectl('create', 'service', 'loadbalancer', 'shop', '--tcp=80');
  await kubectl('wait', 'service/shop', '--for=jsonpath={.status.loadBalancer.ingress[0].ip}=192.0.2.7');
  expect([...cloud.balancers]).toEqual(['shop']);
  await succeed(['delete', 'cluster', cluster, '--yes']);
  expect([[...cloud.balancers], await containers()]).toEqual([[], []]);
}, 1_800_000);
