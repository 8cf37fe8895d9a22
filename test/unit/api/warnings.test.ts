import { describe, expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { generateManifest } from '../../../api/generate/manifest.ts';
import { FULL, replaceOnce } from './support/edit-manifest.ts';
import { parseGood } from './support/parse-good.ts';

const warningsOf = (find: string, replace: string): readonly string[] => parseGood(replaceOnce(FULL, find, replace)).warnings;

const INFRA = 'name: full-infra\n  namespace: team-a\n';

describe('values that have no effect or are unwise cause a warning', () => {
  test.for([
    [
      'useExperimentalRetryJoin',
      '  kubeadmConfigSpec:\n',
      '  kubeadmConfigSpec:\n    useExperimentalRetryJoin: true\n',
      /useExperimentalRetryJoin: Not used: true: Slipway retries a failed join itself/,
    ],
    [
      "a user's password without lockPassword: false",
      '        lockPassword: false\n',
      '',
      /users\[0\]\.passwd: Not used: \(hidden\): the password is locked by default, as with cloud-init; set lockPassword: false/,
    ],
    [
      'the annotation cluster.x-k8s.io/paused',
      'example.com/note',
      'cluster.x-k8s.io/paused',
      /metadata\.annotations\[cluster\.x-k8s\.io\/paused\]: Not used/,
    ],
    [
      'an annotation that is named like a secret',
      'example.com/machine: cp',
      'example.com/api-token: abc123',
      /annotations\[example\.com\/api-token\]: Insecure: \(hidden\): looks like a secret/,
    ],
    [
      'a label whose value looks like a bootstrap token',
      'node.cluster.x-k8s.io/pool: cp',
      'join: abcdef.0123456789abcdef',
      /labels\.join: Insecure: \(hidden\): looks like a secret/,
    ],
    [
      'an argument that is named like a secret',
      'heartbeat-interval: "200"',
      'discovery-password: abc123',
      /discovery-password: Insecure: \(hidden\): looks like a secret/,
    ],
    [
      'an argument with a password in its URL',
      'audit-log-maxage: "7"',
      'service-account-jwks-uri: https://me:pw@example.com',
      /service-account-jwks-uri: Insecure: \(hidden\): looks like a secret/,
    ],
  ] as const)('a manifest gets a warning for %s', ([, find, replace, expected]) => {
    expect(warningsOf(find, replace)).toEqual([expect.stringMatching(expected)]);
  });

  test('warns of the kubelet argument cgroup-driver and drops it, because the container runtime decides it', () => {
    const text = FULL.replace('          eviction-hard', '          cgroup-driver: cgroupfs\n          eviction-hard');
    const { cluster, warnings } = parseGood(text);
    expect(cluster).toEqual(parseGood(FULL).cluster);
    expect(warnings).toEqual([expect.stringMatching(/cgroup-driver: Not used: "cgroupfs": the machine's container runtime decides it/)]);
  });

  test.for([
    'service-account-max-token-expiration: 24h',
    'token-auth-file: /etc/kubernetes/pki/tokens.csv',
    'enable-bootstrap-token-auth: "true"',
  ])('an argument whose name only sounds like a secret causes no warning: %s', (argument) => {
    expect(warningsOf('audit-log-maxage: "7"', argument)).toEqual([]);
  });

  test('the label cluster.x-k8s.io/cluster-name in a manifest causes no warning', () => {
    expect(warningsOf(INFRA, `${INFRA}  labels: {cluster.x-k8s.io/cluster-name: full}\n`)).toEqual([]);
  });
});

const warningsFor = (key: string): readonly string[] => {
  const documents = parseAllDocuments(
    generateManifest({ name: 'demo', kubernetesVersion: 'v1.34.4', controlPlaneMachineCount: 1, workerMachineCount: 1 }),
  );
  documents.find((each) => each.get('kind') === 'MachineDeployment')?.setIn(['spec', 'template', 'metadata', 'annotations', key], 'true');
  return parseGood(documents.map(String).join('---\n')).warnings;
};

describe('annotations of a template of Machines', () => {
  test.for([
    'pre-drain.delete.hook.machine.cluster.x-k8s.io/db',
    'pre-terminate.delete.hook.machine.cluster.x-k8s.io/db',
    'machine.cluster.x-k8s.io/exclude-node-draining',
    'machine.cluster.x-k8s.io/exclude-wait-for-node-volume-detach',
    'cluster.x-k8s.io/skip-remediation',
    'node.cluster.x-k8s.io/team',
    'slipway.dev/allow-data-loss',
    'example.com/team',
  ])('%s causes no warning', (key) => {
    expect(warningsFor(key)).toEqual([]);
  });

  test.for([
    'cluster.x-k8s.io/paused',
    'cluster.x-k8s.io/remediate-machine',
    'cluster.x-k8s.io/delete-machine',
    'pre-drain.hook.machine.cluster.x-k8s.io/misspelt',
    'slipway.dev/upgrade-in-place',
  ])('%s has no effect, and causes a warning', (key) => {
    expect(warningsFor(key)).toEqual([expect.stringContaining(`spec.template.metadata.annotations[${key}]`)]);
  });
});
