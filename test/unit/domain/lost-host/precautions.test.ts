import { expect, test } from 'vitest';
import type { DesiredCluster, ExtraArgs } from '../../../../api/desired-cluster.ts';
import { clusterConfiguration } from '../../../../domain/kubeadm/cluster-configuration.ts';
import { excludeControlPlanes, shortenToleration } from '../../../../domain/lost-host/evictions.ts';
import { choosePrecautions } from '../../../../domain/lost-host/precautions.ts';
import { allocation, desired, machine } from '../support/clusters.ts';
import { controlPlaneNode, onHosts, workerNode } from './samples.ts';

const flag = 'default-unreachable-toleration-seconds';
const choose = (cluster: DesiredCluster, ...versions: readonly string[]) =>
  choosePrecautions({ desired: cluster, machines: versions.map((version, index) => machine(`cp-${index}`, 'Running', { version })) });

function withArguments(cluster: DesiredCluster, extraArgs: ExtraArgs): DesiredCluster {
  const { clusterConfiguration: before } = cluster.controlPlane;
  const after = { ...before, apiServer: { ...before.apiServer, extraArgs } };
  return { ...cluster, controlPlane: { ...cluster.controlPlane, clusterConfiguration: after } };
}

test('a cluster in Docker gets no precautions', () => {
  expect(choose(desired(3, 2))).toBeUndefined();
});

test("Pods leave sooner where control planes run them, and the manifest's argument wins", () => {
  const clusters = [onHosts(3, 2), onHosts(3, 0), withArguments(onHosts(3, 0), { [flag]: '300' })];
  expect(clusters.map((cluster) => choose(cluster)?.tolerationSeconds)).toEqual([25, 10, undefined]);
});

test('CoreDNS runs on each Node from 2 to 16 Machines', () => {
  expect([0, 1, 15, 16].map((workers) => choose(onHosts(1, workers))?.dnsOnEachNode)).toEqual([false, true, true, false]);
});

test.for([
  ['v1.33.13', { hasPolicies: false, dnsOnEachNode: false }],
  ['v1.34.4', { hasPolicies: false, dnsOnEachNode: true }],
  ['v1.35.12', { hasPolicies: false, dnsOnEachNode: true }],
  ['v1.36.8', { hasPolicies: true, dnsOnEachNode: true }],
] as const)('the oldest control plane, of %s, decides which features count', ([version, expected]) => {
  expect(choose(onHosts(3, 0), 'v1.37.3', version)).toMatchObject(expected);
});

test.for([
  ['on hosts without admission policies', onHosts(3, 2), 'v1.35.12', ['25']],
  ['on hosts with them', onHosts(3, 2), 'v1.36.8', []],
  ['with an argument of the manifest', withArguments(onHosts(3, 2), { [flag]: '77' }), 'v1.35.12', ['77']],
  ['in Docker', desired(3, 2), 'v1.35.12', []],
] as const)("the API server's default toleration %s", ([, cluster, version, expected]) => {
  const { extraArgs = [] } = clusterConfiguration({ desired: cluster, allocation, version }).apiServer;
  expect(extraArgs.filter(({ name }) => name === flag).map(({ value }) => value)).toEqual(expected);
});

const tolerations = (seconds: number) => [
  { key: 'node.kubernetes.io/not-ready', effect: 'NoExecute', tolerationSeconds: 300 },
  { key: 'node.kubernetes.io/unreachable', effect: 'NoExecute', tolerationSeconds: seconds },
];
const identity = { name: 'web', namespace: 'shop', resourceVersion: '7' };
const shorten = (seconds: number, ...kinds: readonly string[]) =>
  shortenToleration(
    { metadata: { ...identity, ownerReferences: kinds.map((kind) => ({ kind })) }, spec: { tolerations: tolerations(seconds) } },
    10,
  );

test("only the default toleration of an unreachable Node is shortened, and only for a ReplicaSet's Pod", () => {
  expect(shorten(300, 'ReplicaSet')).toEqual({ apiVersion: 'v1', kind: 'Pod', metadata: identity, spec: { tolerations: tolerations(10) } });
  expect([shorten(600, 'ReplicaSet'), shorten(10, 'ReplicaSet'), shorten(300, 'StatefulSet'), shorten(300)].filter(Boolean)).toEqual([]);
});

test("a control plane counts for Kubernetes' evictions only while it runs Pods, unless the user has labelled it", () => {
  const label = 'node.kubernetes.io/exclude-disruption';
  const nodes = [
    controlPlaneNode('new'),
    { ...controlPlaneNode('labelled'), labels: { [label]: 'slipway' } },
    { ...controlPlaneNode('untainted'), labels: { [label]: 'slipway' }, taints: [] },
    { ...workerNode('by-user'), labels: { [label]: '' } },
    workerNode('worker'),
  ];
  expect(excludeControlPlanes(nodes).map(({ metadata }) => metadata)).toEqual([
    { name: 'new', labels: { [label]: 'slipway' } },
    { name: 'untainted', labels: { [label]: null } },
  ]);
});
