import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parseAllDocuments, stringify } from 'yaml';
import { z } from 'zod';
import { kubectlFor } from '../../e2e/harness/kubectl.ts';
import { killProcess, requireProcess } from '../../e2e/harness/local-processes.ts';
import { note } from '../../e2e/harness/note.ts';
import { untilTrue } from '../../e2e/harness/until.ts';
import { useInstallation } from '../../e2e/harness/use-installation.ts';
import { containers, createProvisioner, useContainerCloud } from './container-cloud.ts';

const installed = useInstallation('provisioner');
useContainerCloud();
const seldom = { everyMs: 2_000, timeoutMs: 300_000 };
const group = 'cluster.x-k8s.io/cluster-api-autoscaler-node-group';

/** Adds a provisioner and two empty node groups to a generated manifest. The autoscaler prefers the group with the flavor "scarce". */
function withProvisioner(generated: string, cluster: string, provisioner: object): string {
  const documents = parseAllDocuments(generated).flatMap((document) => {
    const kind = document.get('kind');
    if (kind === 'SSHMachineTemplate') document.setIn(['spec', 'template', 'spec'], document.createNode({ pool: 'cloud' }));
    if (kind === 'MachineDeployment') {
      document.setIn(['spec', 'replicas'], 0);
      document.setIn(['metadata', 'annotations'], document.createNode({ [`${group}-min-size`]: '0', [`${group}-max-size`]: '3' }));
    }
    if (document.getIn(['metadata', 'name']) !== `${cluster}-md-0`) return [String(document)];
    const scarce = document.clone();
    if (kind === 'SSHMachineTemplate') scarce.setIn(['spec', 'template', 'spec', 'parameters'], { flavor: 'scarce' });
    return [String(document), String(scarce).replaceAll('-md-0', '-gpu')];
  });
  const timers = { scanInterval: '3s', scaleDownUnneededTime: '10s', scaleDownDelayAfterAdd: '10s' };
  const autoscaler = { clusterName: cluster, expander: ['priority'], priorities: { 10: ['gpu'], 1: ['.*'] }, ...timers };
  const own = [
    { apiVersion: 'slipway.dev/v1alpha1', kind: 'ClusterAutoscaler', metadata: { name: cluster }, spec: autoscaler },
    { apiVersion: 'slipway.dev/v1alpha1', kind: 'SSHHostPool', metadata: { name: 'cloud' }, spec: { provisioner } },
    { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'cloud' }, stringData: { token: 'canary-of-the-cloud' } },
  ];
  return [...documents, ...own.map((document) => stringify(document))].join('---\n');
}

const hostList = z.object({ items: z.array(z.object({ name: z.string(), hostKey: z.string(), machine: z.string().nullable() })) });
const untilGone = (machine: string) => untilTrue(`${machine} to go`, async () => !(await containers()).includes(machine), seldom);

test('all machines of a cluster are created on demand by a provisioner, and none is left after the cluster is deleted', async () => {
  const installation = installed();
  const { succeed, home } = installation;
  const cluster = installation.clusterName('own');
  const [manifest, podsFile] = [join(home.root, 'own.yaml'), join(home.root, 'pods.yaml')];
  const hosts = async () => hostList.parse(JSON.parse(await succeed(['host', 'list', '-o', 'json']))).items;
  const generated = await succeed(['generate', 'cluster', '--long', cluster, '--infrastructure', 'ssh', '--worker-machine-count', '1']);
  await writeFile(manifest, withProvisioner(generated, cluster, await createProvisioner(home.root)));

  await succeed(['apply', '-f', manifest, '--yes', '--detach']);
  await untilTrue('the first machine', async () => (await containers()).length > 0, { timeoutMs: 60_000 });
  await killProcess(requireProcess(home, 'worker'));
  await installation.up();
  await succeed(['apply', '-f', manifest, '--yes']);
  const [first, ...more] = await hosts();
  expect([await containers(), more]).toEqual([[first?.name], []]);
  expect(await readFile(join(home.root, 'requests'), 'utf8')).not.toContain(first?.hostKey.split(' ')[1]);
  note('the control plane runs');

  const kubectl = await kubectlFor(installation, cluster);
  const spec = {
    terminationGracePeriodSeconds: 1,
    nodeSelector: { disk: 'ssd', 'topology.kubernetes.io/zone': 'north' },
    containers: [{ name: 'web', image: 'slipway.dev/probe:1', imagePullPolicy: 'Never', resources: { requests: { cpu: '1' } } }],
  };
  const template = { metadata: { labels: { app: 'web' } }, spec };
  const deployment = { replicas: 1, selector: { matchLabels: { app: 'web' } }, template };
  await writeFile(podsFile, stringify({ apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'web' }, spec: deployment }));
  await kubectl('apply', '-f', podsFile);
  /** Names of the Nodes on which the test's Pod has already run, to detect when it moves to a new Node. */
  const seen = new Set(['']);
  const untilMoved = async () => {
    const running = ['get', 'pods', '--field-selector=status.phase=Running', '-o', 'jsonpath={.items[*].spec.nodeName}'];
    const find = async () => (await kubectl(...running)).split(' ').find((name) => !seen.has(name));
    await untilTrue('the Pod to run on a new Node', async () => (await find()) !== undefined, seldom);
    const node = (await find()) ?? '';
    seen.add(node);
    note(`the Pod runs on ${node}`);
    return { node, machine: (await hosts()).find(({ machine }) => machine === node)?.name ?? '' };
  };
  const grown = await untilMoved();
  expect(grown.node).toContain('-md-0-');
  expect(await succeed(['autoscaler', 'status', `cluster/${cluster}`])).toContain('quota exceeded: 8 of 8 GPUs');

  await succeed(['remediate', 'machine', grown.node, '--action', 'reprovision', '--reason', 'a test']);
  const repaired = await untilMoved();
  await untilGone(grown.machine);

  await succeed(['remediate', 'machine', repaired.node, '--action', 'breakfix', '--reason', 'a test']);
  const last = await untilMoved();
  expect(await succeed(['get', 'breakfix'])).toContain('still charges for it');
  expect(await containers()).toContain(repaired.machine);

  await kubectl('delete', 'deployment', 'web');
  await untilGone(last.machine);
  note('the idle machine is gone');

  await succeed(['delete', 'cluster', cluster, '--yes']);
  expect(await containers()).toEqual([]);
  expect(JSON.parse(await succeed(['host', 'list', '-o', 'json']))).toMatchObject({ items: [], pools: [{ machines: [], problems: [] }] });
  expect(JSON.stringify(installation.transcript)).not.toContain('canary');
  await succeed(['host', 'remove', 'pool/cloud']);
});
