import { describe, expect, test } from 'vitest';
import { parseManifest } from '../../../api/read/parse-manifest.ts';
import { FULL, FULL_V1BETA2, readFixture } from './support/edit-manifest.ts';
import { parseGood, problemsIn, problemsOf } from './support/parse-good.ts';
import { makeManifest, set, withSettings, writeDocuments, writeManifest, type Setting } from './support/small-manifest.ts';
import { asDevKind, writeV1Beta2 } from './support/to-v1beta2.ts';
import { isFull } from '../../how-many.ts';

describe('a manifest in v1beta2', () => {
  test('a manifest in v1beta2 gives the same cluster as its counterpart in v1beta1', () => {
    expect(parseGood(FULL_V1BETA2)).toEqual(parseGood(FULL));
    const newer = parseGood(readFixture('shape-e2e-v1beta2.yaml'));
    const older = parseGood(readFixture('shape-e2e.yaml'));
    expect(newer.cluster).toEqual(older.cluster);
    expect(newer.warnings).toHaveLength(older.warnings.length);
  });

  test('a manifest in v1beta2 may contain documents of v1beta1, in any mixture', () => {
    const [older = [], newer = []] = [FULL, FULL_V1BETA2].map((text) => text.split('---\n'));
    const all = Array.from({ length: 2 ** older.length }, (_, mixture) => older.map((_document, index) => (mixture >> index) % 2 === 1));
    expect(all).toHaveLength(256);
    // `npm test` tries only manifests in which at most one document has another API version than the rest.
    const isTried = (isNewer: readonly boolean[]): boolean =>
      isFull || [0, 1, older.length - 1, older.length].includes(isNewer.filter(Boolean).length);
    const mixtures = all.filter(isTried);
    expect(mixtures.length).toBeGreaterThanOrEqual(18);
    const { cluster } = parseGood(FULL);
    for (const isNewer of mixtures) {
      const text = older.map((document, index) => (isNewer[index] === true ? newer[index] : document)).join('---\n');
      expect(parseGood(text).cluster).toEqual(cluster);
    }
  });

  test('a v1beta1 reference may name another API version than its target has', () => {
    const text = FULL.replace(
      'apiVersion: infrastructure.cluster.x-k8s.io/v1beta1\n    kind: DockerCluster',
      'apiVersion: infrastructure.cluster.x-k8s.io/v1beta2\n    kind: DockerCluster',
    );
    expect(text).not.toBe(FULL);
    expect(parseGood(text)).toEqual(parseGood(FULL));
  });

  test('a flag that a v1beta2 extraArgs list repeats is passed several times, in the order of the list', () => {
    const issuers = ['https://new.example', 'https://old.example'].map((value) => ({ name: 'service-account-issuer', value }));
    const value = [issuers[0], { name: 'v', value: '2' }, issuers[1]];
    const text = writeV1Beta2(set('KubeadmControlPlane', 'spec.kubeadmConfigSpec.clusterConfiguration.apiServer.extraArgs', value));
    expect(parseGood(text).cluster.controlPlane.clusterConfiguration.apiServer.extraArgs).toEqual({
      'service-account-issuer': ['https://new.example', 'https://old.example'],
      v: '2',
    });
  });

  test('a warning about an argument names its entry in the v1beta2 extraArgs list', () => {
    const field = 'spec.template.spec.joinConfiguration.nodeRegistration.kubeletExtraArgs';
    const value = [
      { name: 'cgroup-driver', value: 'systemd' },
      { name: 'storage-driver-password', value: 's3cr3t' },
    ];
    const { warnings } = parseGood(writeV1Beta2(set('KubeadmConfigTemplate', field, value)));
    expect(warnings).toEqual([
      expect.stringContaining('kubeletExtraArgs[0]: Not used'),
      expect.stringContaining('kubeletExtraArgs[1]: Insecure: looks like a secret'),
    ]);
  });

  test("errors in a v1beta2 manifest have that manifest's field names and line numbers", async () => {
    const spoilt = FULL_V1BETA2.replace('apiGroup: controlplane.cluster.x-k8s.io', 'apiVersion: controlplane.cluster.x-k8s.io/v1beta2')
      .replace('name: full-cp-machine\n', 'name: full-cp-machin\n')
      .replace('replicas: 3\n', 'replicas: 2\n  rolloutStrategy:\n    type: RollingUpdate\n')
      .replace('          - name: audit-log-maxage\n            value: "7"', '          audit-log-maxage: "7"')
      .replace('node-cidr-mask-size\n            value: "25"', 'node-cidr-mask-size\n            value: "8"')
      .replace('- name: max-pods', '- nmae: max-pods')
      .replace('  replicas: 4\n', '  replicas: 4\n  minReadySeconds: 0\n');
    const text = problemsOf(parseManifest(spoilt, { source: 'cluster.yaml' })).join('\n');
    await expect(`${text}\n`).toMatchFileSnapshot('../../golden/api/problems-v1beta2.txt');
  });
});

const withTimeLimit = (configuration: string, field: string, value: unknown): string =>
  writeV1Beta2(set('KubeadmControlPlane', `spec.kubeadmConfigSpec.${configuration}.timeouts.${field}Seconds`, value));

describe('kubeadm timeouts in v1beta2', () => {
  const FIELDS = [
    'controlPlaneComponentHealthCheck',
    'kubeletHealthCheck',
    'kubernetesAPICall',
    'etcdAPICall',
    'tlsBootstrap',
    'discovery',
  ];

  test.for(FIELDS)('reads the kubeadm timeout %s in v1beta2', (field) => {
    expect(parseGood(withTimeLimit('initConfiguration', field, 77)).cluster.controlPlane.init?.timeouts).toEqual({ [field]: 77 });
    expect(parseGood(withTimeLimit('joinConfiguration', field, 77)).cluster.controlPlane.join?.timeouts).toEqual({ [field]: 77 });
  });

  test.for(FIELDS)('refuses the kubeadm timeout %s unless it is a whole number of seconds', (field) => {
    for (const value of ['4m', -1, 0.5]) {
      const path = `spec.kubeadmConfigSpec.joinConfiguration.timeouts.${field}Seconds`;
      expect(problemsIn(withTimeLimit('joinConfiguration', field, value))).toMatchObject([{ path, reason: 'Invalid value' }]);
    }
  });
});

const writeDev = (...settings: readonly Setting[]): string =>
  writeDocuments(makeManifest().map((document) => withSettings(asDevKind(document), ...settings)));

describe('DevCluster and DevMachineTemplate', () => {
  const DEV = writeDev();

  test('DevCluster and DevMachineTemplate give the same cluster as DockerCluster and DockerMachineTemplate', () => {
    expect(parseGood(DEV)).toEqual(parseGood(writeManifest()));
  });

  test.for([
    ['DevCluster', 'spec', null],
    ['DevCluster', 'spec.backend', {}],
    ['DevMachineTemplate', 'spec.template.spec.backend', null],
    ['DevMachineTemplate', 'spec.template.spec.backend', { docker: null }],
  ] as const)('Dev kinds default to Docker containers if a %s has %s set to %j', ([kind, field, value]) => {
    expect(parseGood(writeDev(set(kind, field, value)))).toEqual(parseGood(DEV));
  });

  test.for([
    ['DevCluster', 'spec.failureDomains', 'write it as spec.backend.docker.failureDomains'],
    ['DevMachineTemplate', 'spec.template.spec.customImage', 'write it as spec.template.spec.backend.docker.customImage'],
    ['DockerCluster', 'spec.backend', 'use a DevCluster, or write the fields of backend.docker here'],
    ['DockerMachineTemplate', 'spec.template.spec.backend', 'use a DevMachineTemplate, or write the fields of backend.docker here'],
  ] as const)(
    'the error for a field of a Docker kind in a Dev kind, or the reverse, says where it belongs: %s %s',
    ([kind, field, expected]) => {
      const write = kind.startsWith('Dev') ? writeDev : writeManifest;
      expect(problemsIn(write(set(kind, field, 'any')))).toMatchObject([{ path: field, reason: 'Unknown field', expected }]);
    },
  );

  test('a manifest may have a DevMachineTemplate and a DockerMachineTemplate with the same name', () => {
    const machine = set('DockerMachineTemplate', 'spec.template.spec.customImage', 'example.com/node:1');
    const dev = DEV.split('---\n').find((document) => document.includes('\nkind: DevMachineTemplate\n')) ?? '';
    const text = `${writeManifest(machine).replace('kind: DockerMachineTemplate\n      name', 'kind: DevMachineTemplate\n      name')}---\n${dev}`;
    const { cluster } = parseGood(text);
    expect(cluster.controlPlane.infrastructure.customImage).toBeUndefined();
    expect(cluster.machineDeployments[0]?.infrastructure.customImage).toBe('example.com/node:1');
  });

  test.for([
    ['DevCluster', 'spec.backend', { docker: {}, inMemory: {} }, 'inMemory', 'leave out docker or inMemory'],
    ['DevMachineTemplate', 'spec.template.spec.backend', { dokcer: {} }, 'dokcer', 'did you mean docker?'],
  ] as const)('a %s with %s set to %j is refused', ([kind, backend, value, field, expected]) => {
    expect(problemsIn(writeDev(set(kind, backend, value)))).toContainEqual(
      expect.objectContaining({ path: `${backend}.${field}`, expected }),
    );
  });
});
