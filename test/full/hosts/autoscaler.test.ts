import { writeFile } from 'node:fs/promises';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { isMap, parseAllDocuments, stringify } from 'yaml';
import { z } from 'zod';
import { docker } from '../../e2e/harness/docker.ts';
import { kubectlFor } from '../../e2e/harness/kubectl.ts';
import { note } from '../../e2e/harness/note.ts';
import { until } from '../../e2e/harness/until.ts';
import { useInstallation } from '../../e2e/harness/use-installation.ts';
import { startTestHosts, type TestHosts } from './test-hosts.ts';

const installed = useInstallation('hosts-autoscaler');
let lent: TestHosts;
beforeAll(async () => void (lent = await startTestHosts({ count: 3, label: 'autoscaler' })));
afterAll(() => lent.remove());

const hostList = z.object({ items: z.array(z.object({ name: z.string(), state: z.string() })) });
/** Number of CPU cores; containers see all those of this machine. */
const cores = availableParallelism();
const seldom = { everyMs: 3_000 };
const group = 'cluster.x-k8s.io/cluster-api-autoscaler-node-group';
const capacity = 'capacity.cluster-autoscaler.kubernetes.io';

const isRunning = async (name: string): Promise<boolean> => (await docker.getContainer(name).inspect()).State.Running;

test('the autoscaler switches on the available hosts for unschedulable Pods, and the hosts are free again afterwards', async () => {
  const installation = installed();
  const cluster = installation.clusterName('lab');
  const [first = '', ...others] = lent.hosts.map(({ name }) => name);
  const pool = {
    apiVersion: 'slipway.dev/v1alpha1',
    kind: 'SSHHostPool',
    metadata: { name: 'lab' },
    spec: {
      user: lent.user,
      power: {
        on: ['docker', 'start', '{name}'],
        off: ['docker', 'stop', '--time', '1', '{name}'],
        status: ['docker', 'inspect', '--format', '{{.State.Running}}', '{name}'],
      },
      hosts: lent.hosts.map(({ name, address }) => ({ name, address })),
    },
  };
  const inHome = (name: string): string => join(installation.home.root, name);
  const [keyFile, poolFile, manifest, podsFile] = [inHome('owner-key'), inHome('pool.yaml'), inHome('lab.yaml'), inHome('pods.yaml')];
  await writeFile(keyFile, lent.key.privateKey, { mode: 0o600 });
  await writeFile(poolFile, stringify(pool));
  await installation.succeed(['host', 'import', '-f', poolFile, '--key-file', keyFile, '--trust-on-first-use']);
  await Promise.all(others.map((name) => docker.getContainer(name).stop({ t: 1 })));
  await installation.succeed(['host', 'check', '--all']);

  const documents = parseAllDocuments(
    await installation.succeed(['generate', 'cluster', '--long', cluster, '--infrastructure', 'ssh', '--worker-machine-count', '1']),
  );
  if (!Array.isArray(documents)) throw new Error('nothing was generated');
  for (const document of documents) {
    if (!isMap(document.contents) || document.get('kind') !== 'MachineDeployment') continue;
    document.setIn(['spec', 'replicas'], 0);
    document.setIn(
      ['metadata', 'annotations'],
      document.createNode({
        [`${group}-min-size`]: '0',
        [`${group}-max-size`]: '5',
        [`${capacity}/cpu`]: String(cores),
        [`${capacity}/memory`]: '8Gi',
      }),
    );
  }
  const autoscaler = {
    apiVersion: 'slipway.dev/v1alpha1',
    kind: 'ClusterAutoscaler',
    metadata: { name: cluster },
    spec: { clusterName: cluster, scanInterval: '5s', scaleDownUnneededTime: '20s', scaleDownDelayAfterAdd: '20s' },
  };
  await writeFile(manifest, [...documents.map(String), stringify(autoscaler)].join('---\n'));
  await installation.succeed(['apply', '-f', manifest, '--yes']);
  expect(await Promise.all([first, ...others].map(isRunning))).toEqual([true, false, false]);

  const kubectl = await kubectlFor(installation, cluster);
  // Each Pod requests more than half of a Node's CPU, so it needs a Node of its own. No host is free for the third Pod.
  const container = {
    name: 'web',
    image: 'slipway.dev/probe:1',
    imagePullPolicy: 'Never',
    resources: { requests: { cpu: `${cores * 600}m` } },
  };
  const template = { metadata: { labels: { app: 'web' } }, spec: { terminationGracePeriodSeconds: 1, containers: [container] } };
  await writeFile(
    podsFile,
    stringify({
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata: { name: 'web' },
      spec: { replicas: 3, selector: { matchLabels: { app: 'web' } }, template },
    }),
  );
  await kubectl('apply', '-f', podsFile);
  const asked = performance.now();
  await until(
    'two Pods to run',
    async () => ((await kubectl('get', 'deployment', 'web', '-o', 'jsonpath={.status.readyReplicas}')) === '2' ? true : undefined),
    seldom,
  );
  note(`two hosts were switched on, and have a Pod each, in ${Math.round((performance.now() - asked) / 1000)} s`);
  expect(await Promise.all(others.map(isRunning))).toEqual([true, true]);
  expect(await installation.succeed(['autoscaler', 'status', `cluster/${cluster}`])).toContain('no host of the inventory is free for it');

  await kubectl('delete', 'deployment', 'web');
  const states = async (): Promise<readonly string[]> =>
    hostList.parse(JSON.parse(await installation.succeed(['host', 'list', '-o', 'json']))).items.map(({ state }) => state);
  await until('both hosts to be free again', async () => ((await states()).join() === 'in use,free,free' ? true : undefined), seldom);
});
