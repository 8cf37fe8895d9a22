import { createPublicKey, hash } from 'node:crypto';
import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { expect, test } from 'vitest';
import { readKubeadmCluster } from '../../../activities/hosts/read-kubeadm-cluster.ts';
import { readKubeadmHost, readUsedFiles } from '../../../activities/hosts/read-kubeadm-host.ts';
import { signClientCertificate } from '../../../activities/pki/client-certificate.ts';
import { createClusterPki } from '../../../activities/pki/cluster-pki.ts';
import { lookForKubeadmScript, readFilesScript } from '../../../domain/hosts/kubeadm-look-scripts.ts';
import { scratchOfTest } from '../../scratch.ts';

const now = Date.UTC(2026, 11, 21);
const day = 24 * 60 * 60 * 1000;
const { ca } = await createClusterPki(now);
const kubelet = await signClientCertificate({
  ca,
  commonName: 'system:node:node-1',
  organizations: ['system:nodes'],
  now,
  notAfter: now + 90 * day,
});
const encode = (text: string): string => Buffer.from(text).toString('base64');

const apiServer = {
  path: '/etc/kubernetes/manifests/kube-apiserver.yaml',
  permissions: '0600',
  content: 'spec: {containers: [{command: [kube-apiserver, --secure-port=6443, "--oidc-issuer-url=https://id.example/?a=b"]}]}',
};

/** Output of the script that reads kubeadm's setup, from a control plane whose login script prints a greeting first. */
const controlPlane = `Welcome to rack-1
certificate=kubelet ${encode(kubelet.certificatePem)}
certificate=authority ${encode(ca.certificatePem)}
kubelet-command=${encode('kubelet\n--container-runtime-endpoint=unix:///run/containerd/containerd.sock\n--max-pods\n250\n--v')}
control-plane=yes
etcd=yes
certificate=ca ${encode(ca.certificatePem)}
certificate=apiserver ${encode(kubelet.certificatePem)}
certificate=scheduler.conf not-a-certificate
manifest=600 0:0 ${encode(apiServer.content)} ${apiServer.path}
missing-key=ca.key
service-accounts=5e88
end=yes
`;

test('inspecting a kubeadm control plane reads its Node name, certificate authority, expiry dates and missing files', () => {
  const read = readKubeadmHost(controlPlane);
  expect(read).toEqual({
    caCertificate: ca.certificatePem,
    seen: {
      node: 'node-1',
      authority: `sha256:${hash('sha256', createPublicKey(ca.privateKeyPem).export({ format: 'der', type: 'spki' }))}`,
      otherTools: [],
      kubeletFlags: { 'container-runtime-endpoint': 'unix:///run/containerd/containerd.sock', 'max-pods': '250', v: 'true' },
      manifests: [apiServer],
      controlPlane: {
        hasEtcd: true,
        certificates: [
          { name: 'ca', expiresAt: now + 3650 * day },
          { name: 'apiserver', expiresAt: now + 90 * day },
        ],
        missingKeys: ['ca.key'],
        flags: {
          'kube-apiserver': { 'secure-port': '6443', 'oidc-issuer-url': 'https://id.example/?a=b' },
          'kube-controller-manager': {},
          'kube-scheduler': {},
          etcd: {},
        },
        serviceAccounts: '5e88',
      },
    },
  });
});

test("inspecting a kubeadm host returns undefined if the script's output was cut off", () => {
  expect(readKubeadmHost(controlPlane.replace('end=yes', ''))).toBeUndefined();
});

test('the script that inspects a kubeadm host reports a machine without a cluster', () => {
  const stdout = execFileSync('sh', { input: lookForKubeadmScript, encoding: 'utf8' });
  const { defaultInterface: _ofThisComputer, ...seen } = readKubeadmHost(stdout)?.seen ?? {};
  expect(seen).toEqual({ otherTools: [], kubeletFlags: {} });
});

function createFiles(files: Readonly<Record<string, string>>): string {
  const root = scratchOfTest();
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(root + path), { recursive: true });
    writeFileSync(root + path, text, { mode: 0o600 });
  }
  return root;
}

test("inspecting a kubeadm host reads the kubelet's flags and settings from all files of its service", () => {
  const unit = '/etc/systemd/system/kubelet.service.d/20-own.conf';
  const root = createFiles({
    [unit]: '[Service]\nEnvironment="KUBELET_OWN_ARGS=--v=2 --feature-gates=A=true" HTTP_PROXY=canary\nLimitNOFILE=9\n# Nice=1\n',
    '/etc/sysconfig/kubelet': "KUBELET_EXTRA_ARGS='--max-pods 9 \\\n --feature-gates=B=false'\n",
    '/var/lib/kubelet/config.yaml': 'maxPods: 1\n',
    '/etc/kubernetes/kubelet.conf.d/10-own.conf': 'maxPods: 2\n',
  });
  const input = lookForKubeadmScript.replaceAll(/(?<![\w/])\/(etc|var)\//g, `${root}$&`);
  const stdout = execFileSync('sh', { input, encoding: 'utf8' }).replaceAll(root, '');
  const read = {
    configuration: { maxPods: 1 },
    dropIns: [{ maxPods: 2 }],
    unitSettings: [`HTTP_PROXY in ${unit}`, `LimitNOFILE in ${unit}`],
  };
  expect(readKubeadmHost(stdout)?.seen).toMatchObject({
    kubeletFlags: { v: '2', 'max-pods': '9', 'feature-gates': 'A=true,B=false' },
    kubelet: read,
  });
  const running = readKubeadmHost(stdout.replace('kubelet-command=', `$&${encode('kubelet\n--v=3')}`))?.seen;
  expect([running?.kubeletFlags, running?.kubelet?.idleFlags]).toEqual([{ v: '3' }, ['feature-gates', 'max-pods']]);
});

test('of the files that a host uses, only small texts in small folders have a content', () => {
  const many = Object.fromEntries(Array.from({ length: 51 }, (_, index) => [`/many/${index}`, 'a']));
  const root = createFiles({ ...many, "/it's/a b": 'text', "/it's/empty": '', '/program': '\0', '/large': 'a'.repeat(70_000) });
  const input = readFilesScript(["/it's", '/program', '/large', '/many', '/missing'].map((path) => root + path));
  const files = readUsedFiles(execFileSync('sh', { input, encoding: 'utf8' }).replaceAll(root, ''));
  expect(files?.map(({ path, content }) => [path, content])).toEqual([
    ["/it's/a b", 'text'],
    ["/it's/empty", ''],
    ['/program', undefined],
    ['/large', undefined],
    ['/many', undefined],
  ]);
});

const node = {
  metadata: {
    name: 'node-1',
    uid: 'u1',
    creationTimestamp: '2026-12-21T00:00:00Z',
    labels: { 'node-role.kubernetes.io/control-plane': '' },
    annotations: { 'cluster.x-k8s.io/cluster-name': 'prod' },
  },
  spec: {
    podCIDR: '10.244.0.0/24',
    taints: [
      { key: 'node-role.kubernetes.io/control-plane', effect: 'NoSchedule' },
      { key: 'node.kubernetes.io/unschedulable', effect: 'NoSchedule', timeAdded: '2026-12-21T00:00:00Z' },
    ],
  },
  status: {
    addresses: [
      { type: 'Hostname', address: 'node-1' },
      { type: 'InternalIP', address: 'fd00::1' },
      { type: 'InternalIP', address: '10.0.0.1' },
    ],
    conditions: [
      { type: 'MemoryPressure', status: 'False' },
      { type: 'Ready', status: 'True' },
    ],
    nodeInfo: { kubeletVersion: 'v1.34.4', containerRuntimeVersion: 'containerd://1.7.24' },
  },
};
const parts = {
  nodes: JSON.stringify({ items: [node] }, undefined, 4),
  kubeadm: JSON.stringify({ data: { ClusterConfiguration: 'clusterName: lab\nnetworking:\n  podSubnet: 10.244.0.0/16\n' } }, undefined, 4),
  kubelet: JSON.stringify({ data: { kubelet: 'maxPods: 250\n' } }),
  proxy: JSON.stringify({ data: { 'config.conf': 'mode: ipvs\n' } }),
  'proxy-pod': '{"spec":{}}',
  workloads: 'DaemonSet    kube-system   kube-proxy   registry.k8s.io/kube-proxy:v1.34.4\nDeployment   shop   web   nginx:1.29,envoy:v1\n',
  administrators: 'clusterrolebinding.rbac.authorization.k8s.io/kubeadm:cluster-admins',
  members:
    '{"members":[{"ID":506074471964452443,"name":"node-1","peerURLs":["https://10.0.0.1:2380"],"clientURLs":["https://10.0.0.1:2379"]},{"ID":7,"peerURLs":["https://10.0.0.2:2380"],"isLearner":true}]}',
  health: '[{"endpoint":"https://10.0.0.1:2379","health":true,"took":"22ms"}]',
  status:
    '[{"Endpoint":"https://10.0.0.1:2379","Status":{"header":{"member_id":506074471964452443},"version":"3.6.5","leader":506074471964452443}}]',
  end: '',
};
const print = (all: Partial<typeof parts>): string =>
  Object.entries(all)
    .map(([name, text]) => `\n== ${name}\n${text}\n`)
    .join('');

test('inspecting a kubeadm cluster reads its configuration, Nodes and etcd members', () => {
  expect(readKubeadmCluster(print(parts))).toEqual({
    configuration: { clusterName: 'lab', networking: { podSubnet: '10.244.0.0/16' } },
    kubelet: { maxPods: 250 },
    proxy: { mode: 'ipvs', pod: { spec: {} } },
    nodes: [
      {
        name: 'node-1',
        uid: 'u1',
        address: '10.0.0.1',
        version: 'v1.34.4',
        createdAt: now,
        isControlPlane: true,
        isReady: true,
        runtime: 'containerd://1.7.24',
        labels: node.metadata.labels,
        taints: [
          { key: 'node-role.kubernetes.io/control-plane', effect: 'NoSchedule' },
          { key: 'node.kubernetes.io/unschedulable', effect: 'NoSchedule' },
        ],
        clusterApi: 'prod',
      },
    ],
    members: [
      { id: '705f00d0b55a65b', name: 'node-1', peerUrls: ['https://10.0.0.1:2380'], learner: false, healthy: true, version: '3.6.5' },
      { id: '7', name: '', peerUrls: ['https://10.0.0.2:2380'], learner: true, healthy: false },
    ],
    workloads: [
      { kind: 'DaemonSet', namespace: 'kube-system', name: 'kube-proxy', images: ['registry.k8s.io/kube-proxy:v1.34.4'] },
      { kind: 'Deployment', namespace: 'shop', name: 'web', images: ['nginx:1.29', 'envoy:v1'] },
    ],
    hasAdministrators: true,
  });
});

test('inspecting a kubeadm cluster accepts external etcd or a missing kubeadm ConfigMap, but no output that was cut off', () => {
  const { members: _members, health: _health, status: _status, ...external } = parts;
  expect(readKubeadmCluster(print({ ...external, kubeadm: '' }))).toMatchObject({ members: [], configuration: {} });
  const { end: _end, ...cut } = parts;
  expect(readKubeadmCluster(print(cut))).toBeUndefined();
});
