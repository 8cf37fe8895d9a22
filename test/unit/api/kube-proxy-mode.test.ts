import { expect, test } from 'vitest';
import { changesBetween } from './support/changes.ts';
import { clusterOf, parseGood } from './support/parse-good.ts';
import { set, writeManifest } from './support/small-manifest.ts';

const mode = (value: string) => set('Cluster', 'metadata.annotations', { 'slipway.dev/kube-proxy-mode': value });
const config = (field: string, value: unknown) => set('KubeadmControlPlane', `spec.kubeadmConfigSpec.${field}`, value);

test("kube-proxy's mode cannot be changed once the cluster exists, but its default may be written out", () => {
  const field = expect.stringContaining('.metadata.annotations[slipway.dev/kube-proxy-mode]');
  expect(changesBetween(clusterOf(), clusterOf(mode('nftables')))).toContainEqual({
    field,
    from: 'iptables',
    to: 'nftables',
    effect: 'immutable',
  });
  expect(changesBetween(clusterOf(mode('nftables')), clusterOf())).toContainEqual({
    field,
    from: 'nftables',
    to: 'iptables',
    effect: 'immutable',
  });
  expect(changesBetween(clusterOf(), clusterOf(mode('iptables'))).map(({ effect }) => effect)).toEqual(['record']);
});

test.for(['addon', 'addon/kube-proxy'])('a mode causes a warning if the phase %s is skipped', (phase) => {
  const { warnings } = parseGood(writeManifest(mode('nftables'), config('initConfiguration.skipPhases', [phase])));
  expect(warnings).toEqual([expect.stringContaining('skipPhases leaves kube-proxy out')]);
});

test.for([
  ['files', { path: '/etc/proxy.yaml', content: 'kind: KubeProxyConfiguration # private' }],
  ['preKubeadmCommands', 'echo "kind: KubeProxyConfiguration" >>/run/kubeadm/kubeadm.yaml # private'],
] as const)('a KubeProxyConfiguration in %s causes a warning that names the annotation and does not quote the text', ([field, item]) => {
  const { warnings } = parseGood(writeManifest(config(field, [item])));
  expect(warnings).toEqual([expect.stringContaining('slipway.dev/kube-proxy-mode')]);
  expect(warnings.join()).not.toContain('private');
});
