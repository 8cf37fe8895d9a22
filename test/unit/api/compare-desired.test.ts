import { describe, expect, test } from 'vitest';
import { compareDesired } from '../../../api/compare/compare-desired.ts';
import { defined } from '../../../api/defined.ts';
import type { DesiredCluster } from '../../../api/desired-cluster.ts';
import { mapSecrets } from '../../../api/secrets/map-secrets.ts';
import { changesBetween } from './support/changes.ts';
import { FULL, replaceOnce } from './support/edit-manifest.ts';
import { parseGood } from './support/parse-good.ts';

const { cluster } = parseGood(FULL);

const CONTROL_PLANE = 'KubeadmControlPlane/full-cp.spec';
const CONFIG = `${CONTROL_PLANE}.kubeadmConfigSpec`;
const KUBEADM = `${CONFIG}.clusterConfiguration`;
const NETWORK = 'Cluster/full.spec.clusterNetwork';
const DEPLOYMENT = 'MachineDeployment/full-md';

describe('comparing two specifications of a cluster', () => {
  test('comparing equal cluster specifications finds no change, whatever the order of their keys', () => {
    const { podCIDR, serviceCIDR, serviceDomain, apiServerPort } = cluster.network;
    const { name, namespace, metadata, controlPlane, machineDeployments, remediation } = cluster;
    const network = { apiServerPort, serviceDomain, serviceCIDR, podCIDR };
    const shuffled: DesiredCluster = { ...defined({ remediation }), machineDeployments, controlPlane, network, metadata, namespace, name };
    expect(Object.keys(shuffled)).not.toEqual(Object.keys(cluster));
    expect(compareDesired(cluster, shuffled)).toEqual([]);
    expect(compareDesired(cluster, structuredClone(cluster))).toEqual([]);
  });

  test.for<readonly [what: string, find: string, replace: string, field: string, from: unknown, to: unknown, effect: string]>([
    ["the control plane's replicas", 'replicas: 3', 'replicas: 5', `${CONTROL_PLANE}.replicas`, 3, 5, 'machines'],
    ["the control plane's version", 'version: v1.34.4', 'version: v1.34.5', `${CONTROL_PLANE}.version`, 'v1.34.4', 'v1.34.5', 'rollout'],
    ["the workers' replicas", 'replicas: 4', 'replicas: 0', `${DEPLOYMENT}.spec.replicas`, 4, 0, 'machines'],
    [
      "the workers' version",
      'version: v1.33.13',
      'version: v1.34.4',
      `${DEPLOYMENT}.spec.template.spec.version`,
      'v1.33.13',
      'v1.34.4',
      'rollout',
    ],
    ['the Pod network', '- 10.200.0.0/16', '- 10.202.0.0/16', `${NETWORK}.pods.cidrBlocks`, '10.200.0.0/16', '10.202.0.0/16', 'immutable'],
    [
      'the Service network',
      '- 10.201.0.0/20',
      '- 10.202.0.0/20',
      `${NETWORK}.services.cidrBlocks`,
      '10.201.0.0/20',
      '10.202.0.0/20',
      'immutable',
    ],
    [
      'the service domain',
      'serviceDomain: full.local',
      'serviceDomain: a.local',
      `${NETWORK}.serviceDomain`,
      'full.local',
      'a.local',
      'immutable',
    ],
    ["the API server's port", 'apiServerPort: 7443', 'apiServerPort: 6443', `${NETWORK}.apiServerPort`, 7443, 6443, 'immutable'],
    [
      'a label of the Cluster',
      'example.com/team: a',
      'example.com/team: b',
      'Cluster/full.metadata.labels[example.com/team]',
      'a',
      'b',
      'record',
    ],
    [
      'a label of the control plane',
      'example.com/part: control-plane',
      'example.com/part: cp',
      'KubeadmControlPlane/full-cp.metadata.labels[example.com/part]',
      'control-plane',
      'cp',
      'record',
    ],
    [
      'an argument of the API server',
      'audit-log-maxage: "7"',
      'audit-log-maxage: "8"',
      `${KUBEADM}.apiServer.extraArgs.audit-log-maxage`,
      '7',
      '8',
      'rollout',
    ],
    ["etcd's image tag", 'imageTag: 3.6.6-0', 'imageTag: 3.6.7-0', `${KUBEADM}.etcd.local.imageTag`, '3.6.6-0', '3.6.7-0', 'rollout'],
    [
      'the taints of joining Nodes',
      '        taints: []\n',
      '',
      `${CONFIG}.joinConfiguration.nodeRegistration.taints`,
      [],
      undefined,
      'rollout',
    ],
    [
      'certSANs',
      '          - 192.0.2.10\n',
      '',
      `${KUBEADM}.apiServer.certSANs`,
      ['api.example.com', '192.0.2.10'],
      ['api.example.com'],
      'rollout',
    ],
    ['preKubeadmCommands', '- echo before', '- echo earlier', `${CONFIG}.preKubeadmCommands`, ['(hidden)'], ['(hidden)'], 'rollout'],
    [
      'the machine image',
      'customImage: registry.example.com:5000/slipway/node:v1.34.4',
      'customImage: a/b:c',
      'DevMachineTemplate(KubeadmControlPlane/full-cp).spec.template.spec.backend.docker.customImage',
      'registry.example.com:5000/slipway/node:v1.34.4',
      'a/b:c',
      'rollout',
    ],
  ])('a change of %s is reported with its field, old value, new value and effect', ([, find, replace, field, from, to, effect]) => {
    expect(changesBetween(cluster, parseGood(replaceOnce(FULL, find, replace)).cluster)).toEqual([{ field, from, to, effect }]);
  });

  test('comparing two cluster specifications names a secret that has changed without showing it', () => {
    const changed = mapSecrets(cluster, (_value, path) => ({ plain: `canary ${path}` }));
    const changes = compareDesired(cluster, changed);
    expect(changes.map(({ field }) => field)).toEqual([
      `${CONFIG}.files`,
      `${CONFIG}.postKubeadmCommands`,
      `${CONFIG}.preKubeadmCommands`,
      `${CONFIG}.users`,
      `KubeadmConfigTemplate(${DEPLOYMENT}).spec.template.spec.files`,
    ]);
    expect(JSON.stringify(changes)).not.toMatch(/canary|plain text|salt/);
  });

  test('comparing two cluster specifications matches MachineDeployments by name, not by their order', () => {
    const [first] = cluster.machineDeployments;
    if (first === undefined) throw new Error('The full manifest has a MachineDeployment');
    const two: DesiredCluster = { ...cluster, machineDeployments: [{ ...first, name: 'a' }, first] };
    expect(compareDesired(two, { ...two, machineDeployments: two.machineDeployments.toReversed() })).toEqual([]);
    const size = {
      replicas: 4,
      version: 'v1.33.13',
      labels: first.machineMetadata.labels,
      taints: expect.arrayContaining(['example.com/drop:NoExecute']),
    };
    expect(changesBetween(cluster, two)).toEqual([{ field: 'MachineDeployment/a', from: undefined, to: size, effect: 'machines' }]);
    expect(changesBetween(two, cluster)).toEqual([{ field: 'MachineDeployment/a', from: size, to: undefined, effect: 'machines' }]);
  });

  test("a change of a template names the owner that refers to it as the change's object", () => {
    const controlPlane = { ...cluster.controlPlane, infrastructure: { ...cluster.controlPlane.infrastructure, customImage: 'a/b:c' } };
    expect(compareDesired(cluster, { ...cluster, controlPlane })).toMatchObject([
      { object: { kind: 'KubeadmControlPlane', name: 'full-cp' } },
    ]);
  });

  test('renaming the control plane object is reported as a change of an immutable field', () => {
    const changes = compareDesired(cluster, { ...cluster, controlPlane: { ...cluster.controlPlane, name: 'other' } });
    expect(changes).toEqual([
      {
        object: { kind: 'Cluster', name: 'full' },
        field: 'Cluster/full.spec.controlPlaneRef.name',
        from: 'full-cp',
        to: 'other',
        effect: 'immutable',
      },
    ]);
  });

  test('comparing two cluster specifications treats a label called "constructor" like any other', () => {
    const labels = { ...cluster.metadata.labels, constructor: 'x' };
    const next: DesiredCluster = { ...cluster, metadata: { ...cluster.metadata, labels } };
    const field = 'Cluster/full.metadata.labels.constructor';
    expect(changesBetween(cluster, next)).toEqual([{ field, from: undefined, to: 'x', effect: 'record' }]);
  });

  test('a changed field that has no display name is reported by its internal name', () => {
    const newer = { ...cluster, paused: true };
    expect(changesBetween(cluster, newer)).toEqual([{ field: 'Cluster/full.paused', from: undefined, to: true, effect: 'rollout' }]);
  });

  test('comparing two cluster specifications finds a change of any single field', () => {
    const unseen = listLeaves(cluster).filter((path) => compareDesired(cluster, withLeaf(path)).length === 0);
    expect(unseen).toEqual([]);
  });
});

type Path = readonly (string | number)[];

const listLeaves = (value: unknown, path: Path = []): readonly Path[] => {
  if (typeof value !== 'object' || value === null) return [path];
  const entries: readonly (readonly [string | number, unknown])[] = Array.isArray(value) ? [...value.entries()] : Object.entries(value);
  return entries.flatMap(([key, inner]) => listLeaves(inner, [...path, key]));
};

const withLeaf = (path: Path): DesiredCluster => {
  const copy = structuredClone(cluster);
  const parent = path.slice(0, -1).reduce<unknown>((value, part) => Reflect.get(Object(value), part), copy);
  Reflect.set(Object(parent), path.at(-1) ?? '', 'changed');
  return copy;
};
