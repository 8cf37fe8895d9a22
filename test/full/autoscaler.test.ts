import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { isMap, parseAllDocuments, stringify } from 'yaml';
import { nodeImage } from '../../api/versions.mjs';
import { docker } from '../e2e/harness/docker.ts';
import type { Installation } from '../e2e/harness/installation.ts';
import { kubectlFor } from '../e2e/harness/kubectl.ts';
import { killProcess, requireProcess } from '../e2e/harness/local-processes.ts';
import { writeManifest } from '../e2e/harness/manifest.ts';
import { note } from '../e2e/harness/note.ts';
import { until } from '../e2e/harness/until.ts';
import { useInstallation } from '../e2e/harness/use-installation.ts';
import { getMachines } from '../e2e/harness/views.ts';

const installed = useInstallation('autoscaler');
/** A long polling interval, because each poll runs a command that uses a second of CPU time. */
const seldom = { everyMs: 3_000 };
const pool = 'node.cluster.x-k8s.io/pool';
const sizes = (min: number, max: number) => ({
  'cluster.x-k8s.io/cluster-api-autoscaler-node-group-min-size': String(min),
  'cluster.x-k8s.io/cluster-api-autoscaler-node-group-max-size': String(max),
});
/** Annotations that tell the autoscaler the capacity of a new Node, for node groups that have no Node yet. */
const capacity = { 'capacity.cluster-autoscaler.kubernetes.io/cpu': '2', 'capacity.cluster-autoscaler.kubernetes.io/memory': '8Gi' };

/**
 * Writes a manifest with three node groups: `usual` has one Machine, `rare` has none, and `broken` cannot create Machines because the test
 * deletes its image. The autoscaler prefers `broken`.
 */
async function writeGroups(installation: Installation, cluster: string, brokenImage: string): Promise<string> {
  const file = await writeManifest(installation, {
    cluster,
    controlPlanes: 1,
    workers: 1,
    annotations: { MachineDeployment: sizes(1, 3) },
  });
  const documents = parseAllDocuments(await readFile(file, 'utf8')).filter((document) => isMap(document.contents));
  const copy = (kind: string, name: string, change: Readonly<Record<string, unknown>>): string => {
    const document = documents.findLast((each) => each.get('kind') === kind)?.clone();
    document?.setIn(['metadata', 'name'], name);
    for (const [path, value] of Object.entries(change)) document?.setIn(path.split('.'), document.createNode(value));
    return String(document);
  };
  const group = (name: string, template?: string): string =>
    copy('MachineDeployment', `${cluster}-${name}`, {
      'metadata.annotations': { ...sizes(0, 1), ...capacity },
      'spec.replicas': 0,
      'spec.template.metadata': { labels: { [pool]: name } },
      ...(template === undefined ? {} : { 'spec.template.spec.infrastructureRef.name': template }),
    });
  const autoscaler = {
    apiVersion: 'slipway.dev/v1alpha1',
    kind: 'ClusterAutoscaler',
    metadata: { name: cluster },
    spec: {
      clusterName: cluster,
      scanInterval: '5s',
      expander: ['priority'],
      priorities: { '20': ['-broken$'], '10': ['.*'] },
      scaleDownUnneededTime: '20s',
      scaleDownDelayAfterAdd: '20s',
      maxDrainParallelism: 2,
    },
  };
  const broken = copy('DockerMachineTemplate', `${cluster}-broken`, { 'spec.template.spec.customImage': brokenImage });
  await writeFile(
    file,
    [...documents.map(String), group('rare'), group('broken', `${cluster}-broken`), broken, stringify(autoscaler)].join('---\n'),
  );
  return file;
}

/** Each Pod requests more than half of a Node, so that there is one Pod on each. */
const deployment = (name: string, replicas: number, cpu: string, operator: 'In' | 'NotIn') => ({
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name },
  spec: {
    replicas,
    selector: { matchLabels: { app: name } },
    template: {
      metadata: { labels: { app: name } },
      spec: {
        terminationGracePeriodSeconds: 1,
        affinity: {
          nodeAffinity: {
            requiredDuringSchedulingIgnoredDuringExecution: {
              nodeSelectorTerms: [{ matchExpressions: [{ key: pool, operator, values: ['rare'] }] }],
            },
          },
        },
        containers: [{ name, image: 'slipway.dev/probe:1', imagePullPolicy: 'Never', resources: { requests: { cpu } } }],
      },
    },
  },
});

test('MachineDeployments grow for Pods without a Node, and shrink when their Nodes are no longer needed', async () => {
  const installation = installed();
  const cluster = installation.clusterName('scaled');
  const image = `${cluster}/node`;
  const manifest = await writeGroups(installation, cluster, `${image}:1`);
  /** Applies the manifest. Its custom image exists only during the apply, so that later Machines with it fail. */
  const apply = async (): Promise<void> => {
    await docker.getImage(nodeImage()).tag({ repo: image, tag: '1' });
    await installation.succeed(['apply', '-f', manifest, '--yes']);
    await docker.getImage(`${image}:1`).remove();
  };
  await apply();
  const kubectl = await kubectlFor(installation, cluster);
  const file = join(installation.home.root, 'pods.yaml');
  const ready = async (name: string) => kubectl('get', 'deployment', name, '-o', 'jsonpath={.status.readyReplicas}');
  const ask = (verb: string, ...more: readonly string[]) => installation.succeed(['autoscaler', verb, `cluster/${cluster}`, ...more]);

  const cores = Number(await kubectl('get', 'nodes', '-o', 'jsonpath={.items[0].status.capacity.cpu}'));
  const cpu = `${cores * 600}m`;
  await writeFile(
    file,
    [deployment('web', 3, cpu, 'NotIn'), deployment('rare', 1, cpu, 'In'), deployment('huge', 1, String(cores + 1), 'NotIn')]
      .map((object) => stringify(object))
      .join('---\n'),
  );
  expect(await ask('simulate', '-f', file)).toMatch(/-broken: 0 → 1/);

  await kubectl('apply', '-f', file);
  const asked = Date.now();
  const made = await until(
    'a Machine that the autoscaler asked for',
    async () => (await getMachines(installation, cluster)).find(({ role, phase }) => role === 'worker' && phase !== 'Running'),
    seldom,
  );
  await killProcess(requireProcess(installation.home, 'worker'));
  note(`the worker was killed while ${made.name} was ${made.phase}`);
  await installation.up();
  await until('three Pods to run, and one in the group that had no Machine', async () =>
    (await ready('web')) === '3' && (await ready('rare')) === '1' ? true : undefined,
  );
  note(`a group that fails was passed over, two others have grown, and all Pods run, in ${((Date.now() - asked) / 1000).toFixed(0)} s`);
  const status = await ask('status');
  expect(status).toMatch(/-broken +0 +1 +0 +0 +failed \d+\w+ ago, next attempt/);
  expect(status).toMatch(/huge-\S+: no group can take it\n(.*\n)*.*too little cpu/);
  const [decision] = JSON.parse(await ask('history', '-o', 'json')).items;
  expect(await ask('simulate', '--replay', decision.id, '--set', 'expander=least-nodes')).toMatch(/-broken +1 +1 +least-nodes 1/);
  // Applying the manifest again does not conflict with the replicas that the autoscaler has set, and keeps them.
  await apply();
  expect(await ready('web')).toBe('3');

  await kubectl('scale', 'deployment', 'web', '--replicas=1');
  await kubectl('delete', 'deployment', 'huge', 'rare');
  const workers = await until(
    'one worker',
    async () => {
      const left = (await getMachines(installation, cluster)).filter(({ role }) => role === 'worker');
      return left.length === 1 ? left : undefined;
    },
    seldom,
  );
  expect(workers).toMatchObject([{ phase: 'Running' }]);
  await until('its Pod', async () => ((await ready('web')) === '1' ? true : undefined));
  note(`back to one in ${((Date.now() - asked) / 1000).toFixed(0)} s`);
});
