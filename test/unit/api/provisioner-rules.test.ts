import { expect, test } from 'vitest';
import { describeProblem } from '../../../api/read/manifest-problem.ts';
import { addressesTo, type Cloud, ofPool, ofProvisioner, ofTemplates, parseCloud } from './support/cloud-manifest.ts';
import { parseGoodFields, problemsIn } from './support/parse-good.ts';
import { makeManifest, set, type Setting } from './support/small-manifest.ts';

const as = (command: string, parameters: object) => [ofProvisioner('command', command), ofProvisioner('parameters', parameters)];
const nodeNetwork = (value: unknown) => set('SSHHostPool', 'spec.nodeNetwork', value);

test.each<[string, Cloud, readonly Setting[], RegExp]>([
  ["Hetzner's own spelling", 'hetzner', [ofPool('server_type', 'cx33')], /parameters\.server_type.*did you mean serverType\?/],
  ['a slip in a template', 'hetzner', [ofTemplates('servertype', 'cx33')], /SSHMachineTemplate.*did you mean serverType\?/],
  ['no server type', 'hetzner', [ofPool('serverType', undefined)], /serverType.*is missing/],
  ['an address for a network', 'hetzner', [ofPool('sshNetworks', ['192.0.2.7'])], /sshNetworks\[0\].*not valid for slipway-hetzner/],
  ['a misspelt location', 'hetzner', [ofPool('location', 'nbg')], /did you mean nbg1\?/],
  ["a template's location in another zone", 'hetzner', [ofTemplates('location', 'ash')], /another network zone/],
  ["a template's own firewall", 'hetzner', [ofTemplates('sshNetworks', ['192.0.2.0/24'])], /set it only in the pool/],
  ['a network outside nodeNetwork', 'hetzner', [ofPool('network', '10.1.0.0/16')], /nodeNetwork.*write 10\.1\.0\.0\/16/],
  ['no nodeNetwork', 'hetzner', [nodeNetwork(undefined)], /nodeNetwork.*is missing/],
  ['more spares than machines', 'hetzner', [ofProvisioner('minMachines', 101)], /is above maxMachines/],
  ['addresses without a gateway', 'proxmox', addressesTo(110).slice(0, 1), /addresses and gateway need each other/],
  ['a gateway of another network', 'proxmox', [...addressesTo(110), ofPool('gateway', '192.168.2.1')], /gateway.*outside the network/],
  ['a range without a prefix', 'proxmox', [...addressesTo(110), ofPool('addresses', '192.168.1.100-110')], /addresses.*such as 192/],
  [
    'addresses outside nodeNetwork',
    'proxmox',
    [...addressesTo(110), nodeNetwork('10.0.0.0/24')],
    /does not contain the parameter addresses/,
  ],
  [
    'more spares than addresses',
    'proxmox',
    [...addressesTo(105), ofProvisioner('minMachines', 7)],
    /above the 6 of the parameter addresses/,
  ],
  ['a zone that nodes excludes', 'proxmox', [ofPool('nodes', ['pve1']), ofTemplates('zone', 'pve2')], /not among the nodes/],
  ['a slip for libvirt', 'proxmox', as('slipway-libvirt', { image: 'a', storagepool: 'b' }), /did you mean storagePool\?/],
  ['no image for libvirt', 'proxmox', as('slipway-libvirt', {}), /image.*is missing/],
  ['a slip for OpenStack', 'proxmox', as('slipway-openstack', { flavour: 'm1' }), /did you mean flavor\?/],
])('refuses %s', (_what, cloud, settings, problem) => {
  expect(problemsIn(parseCloud(cloud, ...settings)).map(describeProblem)).toContainEqual(expect.stringMatching(problem));
});

test.each<[string, Cloud, readonly Setting[]]>([
  [
    'a list of types, and a location of the same zone',
    'hetzner',
    [ofTemplates('serverType', ['cx33', 'cpx32']), ofTemplates('location', 'hel1')],
  ],
  ['a location that is newer than this release', 'hetzner', [ofPool('location', 'fsn2')]],
  ['an image that only the templates name', 'proxmox', [...as('slipway-libvirt', {}), ofTemplates('image', 'debian')]],
  ["any parameter of a user's own provisioner", 'hetzner', as('my-cloud', { server_type: 1 })],
])('accepts %s', (_what, cloud, settings) => {
  expect(parseCloud(cloud, ...settings)).toMatchObject({ ok: true });
});

const labelled = (labels: object) => set('MachineDeployment', 'spec.template.metadata', { labels });

test.each<[string, readonly Setting[], number]>([
  ['that has no effect', [labelled({ 'kubernetes.io/workload': 'batch' })], 1],
  ['that reaches the Node', [labelled({ workload: 'batch' })], 0],
  [
    'that a selector uses',
    [labelled({ 'k8s.io/workload': 'batch' }), set('MachineDeployment', 'spec.selector', { matchLabels: { 'k8s.io/workload': 'batch' } })],
    0,
  ],
])("warns of a template's label only if it is idle: one %s", (_what, settings, count) => {
  const { warnings } = parseGoodFields(makeManifest(...settings));
  expect(warnings.filter((warning) => warning.includes('the Node does not get this label'))).toHaveLength(count);
});
