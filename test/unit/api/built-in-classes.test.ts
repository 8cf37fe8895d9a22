import { expect, test } from 'vitest';
import { compareDesired } from '../../../api/compare/compare-desired.ts';
import type { DesiredCluster } from '../../../api/desired-cluster.ts';
import { generateManifest, type GenerateOptions } from '../../../api/generate/manifest.ts';
import { generateShortManifest } from '../../../api/generate/short-manifest.ts';
import { describeProblem } from '../../../api/read/manifest-problem.ts';
import { parseFiles } from '../../../api/read/parse-files.ts';
import { BUILT_IN_CLASSES } from '../../../api/topology/built-in-classes.ts';
import { mergeApply } from '../../../domain/commands/merge-apply.ts';
import { withoutMarks } from '../../../domain/state/new-cluster.ts';
import { printClass } from '../../../api/topology/print-class.ts';

async function read(text: string): Promise<DesiredCluster> {
  const result = await parseFiles([{ source: 'lab.yaml', text }], () => Promise.reject(new Error('a built-in class needs no helm')), {
    readReference: () => 'token',
  });
  if (!result.ok) throw new Error(result.problems.map(describeProblem).join('\n'));
  expect(result.warnings.filter(({ reason }) => reason === 'Not used')).toEqual([]);
  const [manifest] = result.manifests;
  if (manifest === undefined) throw new Error('the manifest has no cluster');
  return manifest.cluster;
}

const docker = { name: 'lab', kubernetesVersion: 'v1.37.3', controlPlaneMachineCount: 3, workerMachineCount: 2 };
const ssh = { ...docker, infrastructure: 'ssh' } as const;
const virtualAddress = '192.168.1.200';
const hosts = { ...ssh, virtualAddress };
const generated: Readonly<Record<string, GenerateOptions>> = {
  docker,
  'a thousand Machines in a namespace': { ...docker, workerMachineCount: 997, namespace: 'team' },
  hosts,
  'three hosts that run Pods': { ...hosts, workerMachineCount: 0 },
  'one host': { ...ssh, controlPlaneMachineCount: 1, workerMachineCount: 0 },
  'hosts behind a load balancer': { ...ssh, controlPlaneEndpoint: { host: 'api.example.com', port: 8443 } },
  hetzner: { ...ssh, cloud: { name: 'hetzner', parameters: {} } },
  proxmox: { ...hosts, cloud: { name: 'proxmox', parameters: { url: 'https://pve.example.com:8006' } } },
};

test.for(Object.entries(generated))('the short manifest has at most 40 lines, and says what the long one says: %s', async ([, options]) => {
  const short = generateShortManifest(options);
  expect(short.trimEnd().split('\n').length).toBeLessThanOrEqual(40);
  expect(short.split('v1.37.3')).toHaveLength(2);
  expect(await read(short)).toEqual(await read(generateManifest(options)));
});

test('a second pool is five lines, and a change of its labels and taints replaces no Machine', async () => {
  const short = generateShortManifest(hosts).replaceAll(/^( {8})# /gm, '$1');
  const [before, after] = [
    await read(short),
    await read(short.replace('workload: gpu', 'workload: ai').replace('value: gpu', 'value: ai')),
  ];
  expect(before.machineDeployments[0]).toMatchObject({
    name: 'lab-gpu',
    machineMetadata: { labels: { workload: 'gpu' } },
    taints: [{ value: 'gpu' }],
  });
  expect(compareDesired(before, after).map(({ effect }) => effect)).toEqual(['nodes', 'record', 'nodes']);
});

test('a cluster keeps its Pod network if the manifest names none', async () => {
  const manifest = await read(generateShortManifest(docker));
  const created = withoutMarks(manifest);
  expect(created.network.podCIDR).toBe('10.244.0.0/16');
  const current = { ...created, network: { ...created.network, podCIDR: '192.168.0.0/16' } };
  expect(mergeApply({ current, overrides: [], manifest })).toMatchObject({ changes: [], desired: { network: current.network } });
});

// If this fails, a newer Slipway would replace Machines. Give the class a new version instead.
test.for(BUILT_IN_CLASSES)('the class %s writes what it always has', async (name) => {
  await expect(printClass(name)).toMatchFileSnapshot(`../../golden/api/classes/${name}.yaml`);
});
