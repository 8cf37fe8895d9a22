import { expect, test } from 'vitest';
import { findAnnounced, withEndpoint } from '../../../../activities/recovery/new-endpoint.ts';
import { defined } from '../../../../api/defined.ts';
import type { DesiredEndpoint } from '../../../../api/desired-cluster.ts';
import type { CheckedSource } from '../../../../domain/recovery/checked-backup.ts';
import { decideEndpoint, type EndpointChoice } from '../../../../domain/recovery/decide-endpoint.ts';
import { findLackingHosts } from '../../../../domain/recovery/lacking-hosts.ts';
import { backup } from './recoveries.ts';

const [old, host] = ['192.0.2.1', '198.51.100.1'];
const owners = { host: old, port: 6443 };
const named = { host: 'api.example.com', port: 6443 };

function from(endpoint?: DesiredEndpoint, source: Partial<CheckedSource['source']> = {}): CheckedSource {
  return {
    backup: {
      ...backup(),
      desired: { ...backup().desired, ...defined({ endpoint }) },
      cluster: { name: 'prod', uid: 'u' },
      etcdRevision: 1,
      bytes: 1,
    },
    source: { endpoint: `https://${old}:6443`, hostAddress: '', caCertificate: '', standing: 'unknown', ...source },
    host: 'local',
  };
}
const balanced = from({ ...owners, loadBalancer: { hosts: ['a'], virtualRouterID: 1 } });
const kubeVip = from(named, { announced: { address: old } });
const ordered = { port: 6443, ordered: { pool: 'cloud', replicas: 2 } };
const clone = (checked: CheckedSource, endpoint?: EndpointChoice) =>
  decideEndpoint({ checked, allowClone: true, ...defined({ endpoint }) });

test.each<[string, CheckedSource, EndpointChoice | undefined]>([
  ['needs an endpoint of its own', from(owners), undefined],
  ['with another DNS name', from({ ...ordered, ...named }), undefined],
  ['gives every cluster the address', from(ordered, { poolWithEndpoint: 'cloud' }), undefined],
  ['is the endpoint of cluster prod', from(owners), { host: old }],
  ['is the endpoint of cluster prod', balanced, { host: old, port: 7443, loadBalancerHosts: ['b'] }],
  ['is the endpoint of cluster prod', kubeVip, { host: old }],
  ['load balancer needs hosts', balanced, { host }],
  ['cannot hold a DNS name', balanced, { ...named, loadBalancerHosts: ['b'] }],
  ['does not apply', kubeVip, { host, loadBalancerHosts: ['b'] }],
  ['not a DNS name', kubeVip, { host: 'copy.example.com' }],
  ['on port 6443', kubeVip, { host, port: 7443 }],
  ["cannot find kube-vip's address", from(owners, { announced: {} }), { host }],
  ['leave out', from(), { host }],
])('a clone is refused with "%s"', (reason, checked, choice) => {
  expect(clone(checked, choice)).toEqual({ action: 'refuse', reasons: [expect.stringContaining(reason)] });
});

test('a clone gets the chosen endpoint, and a router ID of its own', () => {
  expect(clone(from(owners), { host: old, port: 7443 }).endpoint).toEqual({ host: old, port: 7443 });
  expect(clone(kubeVip, { host }).endpoint).toEqual({ host, port: 6443 });
  expect(clone(balanced, { host, loadBalancerHosts: ['b'] }).endpoint?.loadBalancer).toEqual({ hosts: ['b'], virtualRouterID: 2 });
  expect(clone(from(ordered)).action).toBe('allocate');
});

test('a replacement keeps the endpoint only if the other cluster is not managed here', () => {
  expect(decideEndpoint({ checked: from(owners), allowClone: false }).action).toBe('keep');
  expect(decideEndpoint({ checked: from(owners, { standing: 'managed' }), allowClone: false })).toEqual({
    action: 'refuse',
    reasons: [expect.stringContaining('slipway delete cluster prod')],
  });
});

const pod = (address: string) => `spec: {containers: [{image: kube-vip, args: [--controlplane, --address=${address}]}]}`;

function specification(endpoint: DesiredEndpoint, file: string, command: string) {
  const { desired } = from(endpoint).backup;
  const { controlPlane } = desired;
  const files = [{ path: '/etc/kubernetes/manifests/a.yaml', owner: '', permissions: '', append: false, content: { ref: 'file' } }];
  const bootstrap = { ...controlPlane.bootstrap, files, preKubeadmCommands: [{ ref: 'command' }] };
  const apiServer = { extraArgs: {}, extraVolumes: [], certSANs: [old, 'other.example.com'] };
  const clusterConfiguration = { ...controlPlane.clusterConfiguration, apiServer };
  return { desired: { ...desired, controlPlane: { ...controlPlane, bootstrap, clusterConfiguration } }, interned: { file, command } };
}

test.each([
  ["replaces kube-vip's address, but no longer one", specification(named, pod(old), `ping ${old}0`), pod(host), `ping ${old}0`],
  [
    'replaces the address that a command fills in',
    specification(owners, pod('VIP'), `sed s/VIP/${old}/`),
    pod('VIP'),
    `sed s/VIP/${host}/`,
  ],
  ["changes no file behind the owner's load balancer", specification(owners, old, old), old, old],
])('a new endpoint %s', (_rule, before, file, command) => {
  const { desired, interned } = withEndpoint(before, { host, port: 6443 });
  expect(interned).toEqual({ file, command });
  expect([desired.endpoint?.host, ...desired.controlPlane.clusterConfiguration.apiServer.certSANs]).toEqual([
    host,
    host,
    'other.example.com',
  ]);
});

test("kube-vip's address is unknown if no file or command has it", () => {
  expect(findAnnounced(specification(owners, pod('VIP'), 'fill-in'))).toEqual({});
});

test('a new cluster needs hosts for its load balancer, and for the Machines that no provisioner makes', () => {
  const machines = ['cloud', 'rack'].map((pool) => ({
    name: pool,
    role: 'worker' as const,
    infrastructure: { extraMounts: [], ssh: { pool } },
  }));
  expect(findLackingHosts({ machines, loadBalancerHosts: ['b'], pools: ['cloud'], entries: [] })).toEqual([
    'host b of the load balancer is not in the inventory',
    '1 Machine has no host: the inventory has no host',
  ]);
});
