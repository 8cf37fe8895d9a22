import { expect, test } from 'vitest';
import { isMap } from '../../../api/read/manifest-document.ts';
import { FULL } from './support/edit-manifest.ts';
import { parseGood, problemsIn } from './support/parse-good.ts';
import { readValues } from './support/to-v1beta2.ts';

const objects = readValues(FULL);

/** Returns a manifest object with the fields that a Kubernetes API server adds when it stores the object. */
const save = (object: unknown): unknown => {
  if (!isMap(object) || !isMap(object['metadata'])) return object;
  const { annotations, ...metadata } = object['metadata'];
  const applied = { 'kubectl.kubernetes.io/last-applied-configuration': JSON.stringify(object) };
  const spec = isMap(object['spec']) ? object['spec'] : {};
  const endpoint = { controlPlaneEndpoint: { host: '192.0.2.7', port: 6443 } };
  return {
    ...object,
    metadata: {
      ...metadata,
      annotations: { ...(isMap(annotations) ? annotations : {}), ...applied },
      uid: '3f0f8a52-0c7e-4b0e-9d0a-7a1f2f3c4d5e',
      resourceVersion: '1741',
      generation: 3,
      creationTimestamp: '2026-03-09T09:00:00Z',
      ownerReferences: [{ apiVersion: 'cluster.x-k8s.io/v1beta1', kind: 'Cluster', name: 'full', uid: '1', controller: true }],
      finalizers: ['cluster.cluster.x-k8s.io'],
      managedFields: [{ manager: 'kubectl', operation: 'Update' }],
    },
    ...(String(object['kind']).endsWith('Cluster') ? { spec: { ...spec, ...endpoint } } : {}),
    status: { observedGeneration: 3, conditions: [{ type: 'Ready', status: 'True' }] },
  };
};
const list = JSON.stringify({ apiVersion: 'v1', kind: 'List', metadata: { resourceVersion: '' }, items: objects.map(save) }, null, 4);

test('the output of "kubectl get -o json" is accepted as a manifest, with one warning for the whole file', () => {
  const { cluster, warnings } = parseGood(list);
  expect(cluster).toEqual(parseGood(FULL).cluster);
  // The warning omits the annotation's value, because the last applied configuration may be that of a Secret.
  const message = 'fields that an API server writes have no effect, here and in the rest of the file; remove them, or ignore this warning';
  expect(warnings).toEqual([expect.stringMatching(`: Cluster/full: metadata.annotations: Not used: ${message}$`)]);
});

const made = (apiVersion: string, kind: string, owner?: string): unknown => ({
  apiVersion,
  kind,
  metadata: {
    name: 'full-x2f9k',
    uid: '1',
    ...(owner === undefined ? {} : { ownerReferences: [{ apiVersion: 'cluster.x-k8s.io/v1beta1', kind: owner, name: 'full', uid: '2' }] }),
  },
  spec: { clusterName: 'full' },
});
const listWith = (object: unknown): string => JSON.stringify({ apiVersion: 'v1', kind: 'List', items: [...objects, object] });

test.each([
  ['cluster.x-k8s.io/v1beta1', 'MachineSet', 'MachineDeployment'],
  ['cluster.x-k8s.io/v1beta2', 'Machine', 'KubeadmControlPlane'],
  ['bootstrap.cluster.x-k8s.io/v1beta1', 'KubeadmConfig', 'Machine'],
  ['infrastructure.cluster.x-k8s.io/v1beta1', 'DockerMachine', 'Machine'],
  ['infrastructure.cluster.x-k8s.io/v1beta2', 'DevMachine', 'Machine'],
  ['addons.cluster.x-k8s.io/v1beta1', 'ClusterResourceSetBinding', 'ClusterResourceSet'],
])('the saved %s %s is ignored with a warning, because a %s has created it', (apiVersion, kind, owner) => {
  const { cluster, warnings } = parseGood(listWith(made(apiVersion, kind, owner)));
  expect(cluster).toEqual(parseGood(FULL).cluster);
  expect(warnings).toEqual([
    expect.stringMatching(new RegExp(`: ${kind}/full-x2f9k: kind: Not used: "${kind}": objects that a controller created`)),
  ]);
});

test.each([
  ['a Machine that a user wrote', 'cluster.x-k8s.io/v1beta1', 'Machine', undefined],
  ['a kind that users write, even if it has an owner', 'cluster.x-k8s.io/v1beta1', 'MachinePool', 'Cluster'],
])('%s is read and checked', (_what, apiVersion, kind, owner) => {
  expect(problemsIn(listWith(made(apiVersion, kind, owner)))).toContainEqual(expect.objectContaining({ kind, reason: 'Required value' }));
});

test('the controlPlaneEndpoint of a Cluster in Docker is refused if the user has written it', () => {
  expect(problemsIn(FULL.replace('spec:\n', 'spec:\n  controlPlaneEndpoint: {host: 192.0.2.7, port: 6443}\n'))).toMatchObject([
    { path: 'spec.controlPlaneEndpoint', reason: 'Forbidden' },
  ]);
});
