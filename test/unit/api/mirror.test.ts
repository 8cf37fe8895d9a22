import { expect, test } from 'vitest';
import { parseGoodFields } from './support/parse-good.ts';
import { makeManifest } from './support/small-manifest.ts';

const bounds = { name: 'demo-md-0', minReplicas: 1, maxReplicas: 3 };
const parse = (...changes: readonly object[]) =>
  parseGoodFields([
    ...makeManifest(),
    { apiVersion: 'slipway.dev/v1alpha1', kind: 'ClusterMirror', metadata: { name: 'demo' }, spec: { clusterName: 'demo', changes } },
  ]);

test.for([
  ['is no KubeadmControlPlane or MachineDeployment', [{ ...bounds, name: 'other' }]],
  ['is listed twice', [bounds, bounds]],
  ['is less than minReplicas', [{ ...bounds, minReplicas: 4 }]],
] as const)('a ClusterMirror is refused if an entry %s', ([words, changes]) => {
  expect(() => parse(...changes)).toThrow(words);
});
