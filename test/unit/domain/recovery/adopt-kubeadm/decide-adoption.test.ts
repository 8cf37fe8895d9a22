import pc from 'picocolors';
import { describe, expect, test } from 'vitest';
import { renderKubeadmReport } from '../../../../../cli/adopt/render-report.ts';
import { decideAdoption, nameOf } from '../../../../../domain/recovery/adopt-kubeadm/decide-adoption.ts';
import type { KubeadmFacts } from '../../../../../domain/recovery/adopt-kubeadm/facts.ts';
import { reportAdoption } from '../../../../../domain/recovery/adopt-kubeadm/report.ts';
import {
  now,
  sampleCluster,
  sampleFacts,
  sampleHost,
  sampleNode,
  withCluster,
  withHosts,
  withNodes,
  withSettings,
} from './sample-cluster.ts';

const golden = (name: string): string => `../../../../golden/cli/${name}`;
const plain = pc.createColors(false);
const installation = { versions: ['v1.33.13', 'v1.34.4'] };
const decide = (facts: KubeadmFacts) => decideAdoption(facts, { name: 'lab', ...installation });
const { configuration } = sampleCluster;

function described(facts: KubeadmFacts) {
  const { described: found, reasons, differences } = decide(facts);
  if (found === undefined) throw new Error(`it cannot be described: ${reasons.map(({ message }) => message).join('; ')}`);
  return { ...found, differences: differences.map(({ message }) => message) };
}

describe('adoption of a cluster made with kubeadm', () => {
  test('an adopted kubeadm cluster gets a manifest that describes it without differences', async () => {
    const { manifest, desired, differences } = described(sampleFacts);
    await expect(manifest).toMatchFileSnapshot(golden('adopted-manifest.yaml'));
    expect(differences).toEqual([]);
    expect(desired).toMatchObject({
      name: 'lab',
      networkAddon: 'provided',
      endpoint: { host: 'api.lab.example', port: 6443 },
      network: { podCIDR: '10.244.0.0/16', serviceCIDR: '10.96.0.0/12' },
      controlPlane: {
        replicas: 3,
        version: 'v1.34.4',
        infrastructure: { ssh: {} },
        clusterConfiguration: {
          apiServer: { certSANs: ['api.example.com'], extraArgs: { 'audit-log-path': '/var/log/kubernetes/audit.log' } },
        },
      },
      machineDeployments: [{ name: 'lab-md-0', replicas: 2, machineMetadata: { labels: { disk: 'ssd' } } }],
    });
  });

  test('an adopted kubeadm cluster keeps its name unless the user gives another', () => {
    expect([nameOf(sampleFacts), nameOf(sampleFacts, 'prod'), nameOf({ hosts: [] })]).toEqual(['kubernetes', 'prod', 'kubernetes']);
  });

  const policy = '/etc/audit/policy.yaml';
  const audited = {
    extraArgs: [{ name: 'anonymous-auth', value: 'false' }],
    extraVolumes: [{ name: 'audit', hostPath: policy, mountPath: policy, readOnly: true, pathType: 'File' }],
  };

  test.each<readonly [string, KubeadmFacts]>([
    ['adopt-kubeadm', sampleFacts],
    ['adopt-kubeadm-refused', { ...withSettings({ apiServer: audited }), hosts: sampleFacts.hosts.slice(0, 4) }],
    ['adopt-kubeadm-silent', { hosts: [sampleHost(4)] }],
  ])('the adoption report %s matches its golden files', async (name, facts) => {
    const report = reportAdoption(facts, { name: 'lab', adoption: decide(facts) });
    await expect(renderKubeadmReport(report, { now, colors: plain })).toMatchFileSnapshot(golden(`${name}.txt`));
    await expect(`${JSON.stringify(report, undefined, 2)}\n`).toMatchFileSnapshot(golden(`${name}.json`));
  });
});

describe("the adoption of a kubeadm cluster's settings", () => {
  test("an adoption takes over the settings that a manifest can express, from any version of kubeadm's configuration", () => {
    const { desired, differences } = described({
      ...withCluster({
        configuration: {
          ...configuration,
          apiVersion: 'kubeadm.k8s.io/v1beta3',
          apiServer: { extraArgs: { 'event-ttl': '2h' }, timeoutForControlPlane: '4m0s', certSANs: ['127.0.0.1', 'api.lab.example'] },
          proxy: { disabled: true },
          imageRepository: 'registry.example/k8s',
          certificateValidityPeriod: '2160h0m0s',
          featureGates: { ControlPlaneKubeletLocalMode: true },
        },
        kubelet: {
          ...sampleCluster.kubelet,
          clusterDNS: ['169.254.25.10'],
          maxPods: 250,
          evictionHard: { 'memory.available': '200Mi', 'nodefs.available': '5%' },
        },
      }),
      hosts: sampleFacts.hosts.map((host) => ({ ...host, seen: { ...host.seen, kubeletFlags: { v: '4', 'node-ip': '10.0.0.1' } } })),
    });
    expect(desired.controlPlane).toMatchObject({
      clusterConfiguration: {
        apiServer: { extraArgs: { 'event-ttl': '2h' }, certSANs: [] },
        imageRepository: 'registry.example/k8s',
        certificateValidityPeriodDays: 90,
        featureGates: { ControlPlaneKubeletLocalMode: true },
      },
      init: { skipPhases: ['addon/kube-proxy'] },
      joinNodeRegistration: {
        kubeletExtraArgs: {
          'cluster-dns': '169.254.25.10',
          'max-pods': '250',
          'eviction-hard': 'memory.available<200Mi,nodefs.available<5%',
          v: '4',
        },
      },
    });
    expect(differences).toEqual([]);
  });

  test('an adoption leaves out only those kubeadm settings that a manifest refuses, and names them', () => {
    const extraArgs = [
      { name: 'anonymous-auth', value: 'false' },
      { name: 'audit-log-path', value: '/var/log/a' },
      { name: 'etcd-servers', value: 'https://10.0.0.9:2379' },
    ];
    const { desired, differences } = described(withSettings({ apiServer: { extraArgs } }));
    expect(desired.controlPlane.clusterConfiguration.apiServer.extraArgs).toEqual({ 'audit-log-path': '/var/log/a' });
    expect(differences).toEqual([
      expect.stringMatching(/anonymous-auth.*cannot be expressed in a manifest/),
      expect.stringMatching(/etcd-servers.*cannot be expressed in a manifest/),
    ]);
  });

  test('an adoption names labels and container runtimes that only some Nodes have', () => {
    const { differences } = described(
      withNodes(sampleNode(4, { labels: { disk: 'ssd', rack: 'a' } }), sampleNode(1, { runtime: 'cri-o://1.34.0' })),
    );
    expect(differences).toEqual([expect.stringContaining('node-1 runs cri-o://1.34.0'), 'label rack=a on node-4 is missing on node-5']);
  });
});

test('on adoption, workers with another version or with taints become MachineDeployments of their own', () => {
  const taints = [
    { key: 'gpu', effect: 'NoSchedule' },
    { key: 'node.kubernetes.io/unschedulable', effect: 'NoSchedule' },
  ] as const;
  const facts = withNodes(sampleNode(5, { version: 'v1.33.13', taints }));
  const { desired, owners } = described(facts);
  expect(desired.machineDeployments.map(({ name, version, nodeRegistration }) => [name, version, nodeRegistration.taints])).toEqual([
    ['lab-md-0', 'v1.34.4', undefined],
    ['lab-md-1', 'v1.33.13', [{ key: 'gpu', effect: 'NoSchedule' }]],
  ]);
  expect([...owners].map(([name, { nodes }]) => [name, nodes.map((node) => node.name)])).toEqual([
    ['lab-control-plane', ['node-1', 'node-2', 'node-3']],
    ['lab-md-0', ['node-4']],
    ['lab-md-1', ['node-5']],
  ]);
});

test('adopted control planes without taints keep accepting Pods', () => {
  const untainted = withNodes(...[1, 2, 3].map((number) => sampleNode(number, { taints: [] })));
  expect(described(untainted).desired.controlPlane.joinNodeRegistration.taints).toEqual([]);
});

test('on adoption, a single control plane whose own address is the endpoint is recorded as having no separate endpoint', () => {
  const { controlPlaneEndpoint: _endpoint, ...silent } = configuration;
  const facts = {
    ...withCluster({ configuration: silent, nodes: [sampleNode(1), sampleNode(4)], members: sampleCluster.members.slice(0, 1) }),
    hosts: [sampleHost(1), sampleHost(4)],
  };
  const { desired, differences } = described(facts);
  expect(desired.endpoint).toBeUndefined();
  expect(differences[0]).toContain("the cluster's endpoint is the address of its only control plane");
  expect(reportAdoption(facts, { name: 'lab', adoption: decide(facts) }).endpoint).toBe('10.0.0.1:6443');
});

test('refuses to adopt a cluster whose Pod network no manifest can describe', () => {
  const dual = withSettings({ networking: { podSubnet: '10.244.0.0/16,fd00::/56', serviceSubnet: '10.96.0.0/12' } });
  expect(decide(dual).reasons[0]?.message).toBe(
    'no manifest can describe the cluster: spec.clusterNetwork.pods.cidrBlocks: has 2 networks; dual-stack clusters are not supported',
  );
  expect(decide(withHosts(sampleHost(1, { otherTools: ['k3s'] })))).toMatchObject({
    action: 'refuse',
    reasons: [{ message: expect.stringContaining('k3s') }],
  });
});
