import { expect, test } from 'vitest';
import { compareDesired } from '../../../api/compare/compare-desired.ts';
import { rolloutId } from '../../../domain/rollout/wanted-templates.ts';
import { clusterOf, parseFields, parseGoodFields, problemsIn } from './support/parse-good.ts';
import { bare, makeManifest, set } from './support/small-manifest.ts';
import { asV1Beta2 } from './support/to-v1beta2.ts';

const onHosts = (field: string, value: unknown) =>
  makeManifest(
    bare('SSHCluster'),
    set('KubeadmControlPlane', `spec.kubeadmConfigSpec.${field}`, value),
    set('KubeadmConfigTemplate', `spec.template.spec.${field}`, value),
  );
const plain = clusterOf(bare('SSHCluster'));
const device = '/dev/sdb';
const partitions = (fields: object) => ({ partitions: [{ device, ...fields }] });
const filesystems = (fields: object) => ({ filesystems: [{ device, filesystem: 'xfs', ...fields }] });
const shares = (...percentages: readonly number[]) => percentages.map((percentage) => ({ percentage }));

test("diskSetup gets cloud-init's defaults in both versions, and a change of it replaces Machines", () => {
  const documents = onHosts('diskSetup', { ...partitions({ layout: true }), ...filesystems({ label: 'None' }) });
  const { cluster, warnings } = parseGoodFields(documents);
  expect(cluster.machineDeployments[0]?.bootstrap.diskSetup).toEqual({
    partitions: [{ device, tableType: 'mbr', overwrite: false }],
    filesystems: [{ device, filesystem: 'xfs', label: '', partition: 'any', overwrite: false, extraOpts: [] }],
  });
  expect(warnings).toEqual([]);
  expect(parseGoodFields(documents.map(asV1Beta2)).cluster).toEqual(cluster);
  expect(compareDesired(plain, cluster).map(({ effect }) => effect)).toEqual(['rollout', 'rollout']);
  expect(rolloutId(cluster)).not.toBe(rolloutId(plain));
});

test.for([
  ['diskSetup', partitions({ layout: false, overwrite: true })],
  ['diskSetup', { partitions: [], filesystems: [] }],
  ['ntp', { enabled: false, servers: ['ntp.example.com'] }],
  ['ntp', {}],
] as const)('%s %j asks for nothing', ([field, value]) => {
  expect(parseGoodFields(onHosts(field, value))).toEqual({ cluster: plain, warnings: [] });
});

test.for([
  ['partitions[0].device', partitions({ device: 'ephemeral0', layout: true })],
  ['partitions[0].device', partitions({ device: '/dev/../etc/passwd', layout: true })],
  ['partitions[0].layout', partitions({})],
  ['partitions[0].diskLayout', partitions({ layout: true, diskLayout: shares(100) })],
  ['partitions[0].diskLayout', partitions({ diskLayout: shares(60, 41) })],
  ['partitions[0].diskLayout', partitions({ diskLayout: shares(1, 1, 1, 1, 1) })],
  ['partitions[0].diskLayout[0].partitionType', partitions({ diskLayout: [{ percentage: 1, partitionType: '83' }] })],
  [
    'partitions[0].diskLayout[0].partitionType',
    partitions({ tableType: 'gpt', diskLayout: [{ percentage: 1, partitionType: 'LinuxExtended' }] }),
  ],
  ['filesystems[0].filesystem', filesystems({ filesystem: 'swap' })],
  ['filesystems[0].label', filesystems({ label: 'thirteen-long' })],
  ['filesystems[0].partition', filesystems({ partition: '0' })],
  ['filesystems[0].replaceFS', filesystems({ replaceFS: 'ntfs' })],
] as const)('diskSetup.%s is refused in %j', ([path, value]) => {
  expect(problemsIn(parseFields(onHosts('diskSetup', value))).map((problem) => problem.path)).toEqual([
    `spec.kubeadmConfigSpec.diskSetup.${path}`,
    `spec.template.spec.diskSetup.${path}`,
  ]);
});

const warningsOf = (fields: object) => parseGoodFields(onHosts('diskSetup', filesystems({ overwrite: true, ...fields }))).warnings;

test('overwrite without a partition gets a warning, because it erases nothing', () => {
  expect(warningsOf({})).toEqual(Array(2).fill(expect.stringContaining('erase nothing')));
  expect(warningsOf({ partition: 'none' })).toEqual([]);
});

test('ntp replaces no Machine, and a server that is no name or address is left out with a warning', () => {
  const servers = ['NTP.example.com.', '192.0.2.1', '2001:db8::1'];
  const { cluster, warnings } = parseGoodFields(onHosts('ntp', { servers: [...servers, 'a\nallow all'] }));
  expect([cluster.controlPlane.bootstrap.ntp, cluster.machineDeployments[0]?.bootstrap.ntp]).toEqual([{ servers }, { servers }]);
  expect(warnings).toEqual(Array(2).fill(expect.stringContaining('ntp.servers[3]')));
  expect(compareDesired(plain, cluster).map(({ effect }) => effect)).toEqual(['record', 'record']);
  expect(rolloutId(cluster)).toBe(rolloutId(plain));
});

test('ntp changes nothing in Docker', () => {
  expect(clusterOf(set('KubeadmControlPlane', 'spec.kubeadmConfigSpec.ntp', { enabled: true }))).toEqual(clusterOf());
});
