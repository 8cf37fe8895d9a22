import { expect, test } from 'vitest';
import type { DesiredCluster } from '../../../../api/desired-cluster.ts';
import type { HelmRelease } from '../../../../api/helm-release.ts';
import { checkNetworkCharts } from '../../../../domain/helm/keep-network.ts';
import { desired as smallCluster } from '../support/clusters.ts';

const withFlannel = smallCluster();
const cilium: HelmRelease = {
  name: 'cni',
  releaseName: 'cni',
  namespace: 'net',
  repoURL: '',
  chartName: 'cilium',
  options: {},
  network: true,
};
const providing = (...changes: readonly Partial<HelmRelease>[]): DesiredCluster => ({
  ...withFlannel,
  networkAddon: 'provided',
  helmReleases: changes.map((change) => ({ ...cilium, ...change })),
});
const check = (desired: DesiredCluster, installed: object = { workloads: [] }) =>
  checkNetworkCharts({ desired: providing({}), helmReleases: [{ ...cilium, ...installed }] }, desired);

test.for([
  ['another releaseName', providing({ releaseName: 'other' }), '"releaseName: cni"'],
  ['another namespace', providing({ namespace: 'other' }), '"namespace: net"'],
  ['another chart', providing({ chartName: 'calico' }), '"chartName: cilium"'],
  ['a move to a ClusterResourceSet', providing(), 'InstallOnce'],
  ['a selector that no longer matches', withFlannel, 'HelmChartProxy cni'],
] as const)('the Pod network is not uninstalled by %s', ([, desired, advice]) => {
  expect(check(desired)).toEqual([expect.stringContaining(advice)]);
});

test.for([
  ['get another HelmChartProxy and a mirror', providing({ name: 'other', chartName: 'mirror/cilium' }), { workloads: [] }],
  ['be replaced if it has never worked', providing({ namespace: 'other' }), {}],
  ['leave the manifest after InstallOnce', providing(), { workloads: [], reconcileStrategy: 'InstallOnce' }],
] as const)("the Pod network's release may %s", ([, desired, installed]) => {
  expect(check(desired, installed)).toEqual([]);
});

test('a network chart for a cluster with flannel is refused by its name', () => {
  expect(checkNetworkCharts({ desired: withFlannel }, providing({}))).toEqual([expect.stringContaining('HelmChartProxy cni')]);
});
