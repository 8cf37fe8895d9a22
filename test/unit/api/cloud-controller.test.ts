import { expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { usesCloudProvider } from '../../../api/cloud-controller.ts';
import type { DesiredCluster } from '../../../api/desired-cluster.ts';
import { HELM_ANNOTATIONS } from '../../../api/helm-release.ts';
import { provisionerAnswerSchemas } from '../../../api/provisioner-protocol.ts';
import { orderedPlace } from '../../../domain/hosts/order.ts';
import { nodeRegistration } from '../../../domain/kubeadm/node-registration.ts';
import { controlPlaneTemplate, workerTemplate } from '../../../domain/rollout/machine-template.ts';
import { chartProxy } from '../../chart-repository.ts';
import { machine } from '../domain/support/clusters.ts';
import { changesBetween } from './support/changes.ts';
import { readExample } from './support/edit-manifest.ts';
import { clusterOf, parseGoodFields } from './support/parse-good.ts';
import { bare, makeManifest, set, withSettings, type Fields } from './support/small-manifest.ts';

const kubelet = 'joinConfiguration.nodeRegistration.kubeletExtraArgs';
const withArguments = (values: object) => [
  set('KubeadmControlPlane', `spec.kubeadmConfigSpec.${kubelet}`, values),
  set('KubeadmConfigTemplate', `spec.template.spec.${kubelet}`, values),
];
const external = withArguments({ 'cloud-provider': 'external' });
const chart = chartProxy('cloud', { chartName: 'openstack-cloud-controller-manager' });
const daemonSet = { apiVersion: 'apps/v1', kind: 'DaemonSet', metadata: { name: 'openstack-cloud-controller-manager' } };
const resourceSet = [
  { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'cloud' }, data: { objects: JSON.stringify(daemonSet) } },
  {
    apiVersion: 'addons.cluster.x-k8s.io/v1beta2',
    kind: 'ClusterResourceSet',
    metadata: { name: 'cloud' },
    spec: {
      clusterSelector: { matchLabels: { 'cluster.x-k8s.io/cluster-name': 'openstack' } },
      resources: [{ kind: 'ConfigMap', name: 'cloud' }],
    },
  },
];
const onOpenStack = [...parseAllDocuments(readExample('openstack.yaml'))].map((document): Fields => {
  const fields: Fields = document.toJS();
  const path = `spec.template.spec.${kubelet}`;
  return withSettings(fields, set('KubeadmConfigTemplate', path, [{ name: 'cloud-provider', value: 'external' }]));
});

test.for<readonly [string, readonly Fields[], boolean, string?]>([
  ['with a known chart', [...makeManifest(...external), chart], true],
  ['with a marked chart', [...makeManifest(...external), chartProxy('own', {}, { [HELM_ANNOTATIONS.cloudController]: 'true' })], true],
  ['without a controller', makeManifest(...external), true, 'new Nodes will wait until one runs'],
  ['on OpenStack with a chart', [...onOpenStack, chart], true],
  ['on OpenStack with a ClusterResourceSet', [...onOpenStack, ...resourceSet], true],
  ['on OpenStack without a controller', onOpenStack, false, 'generate addon openstack-cloud-controller --cluster openstack'],
  ['that is built in', makeManifest(...withArguments({ 'cloud-provider': 'aws' })), false, 'use "external"'],
  ['as a provider-id', makeManifest(...withArguments({ 'provider-id': "x://'{{ instance_id }}'" })), false, 'provisioner answers'],
])('a cloud provider %s', ([, documents, isUsed, warning = 'no warning']) => {
  const { cluster, warnings } = parseGoodFields(documents);
  expect(usesCloudProvider(cluster)).toBe(isUsed);
  expect(JSON.stringify(cluster)).not.toContain('instance_id');
  expect(warnings[0] ?? 'no warning').toContain(warning);
});

const hashesOf = ({ controlPlane, machineDeployments }: DesiredCluster) => [
  controlPlaneTemplate(controlPlane, 'v1.37.3'),
  ...machineDeployments.map((deployment) => workerTemplate(deployment, 'v1.37.3')),
];

test('a cluster that gets cloud-provider keeps its Machines', () => {
  const [before, after] = [clusterOf(bare('KubeadmConfigTemplate')), clusterOf(...external)];
  expect(changesBetween(before, after).map(({ effect }) => effect)).toEqual(['record', 'record']);
  expect(hashesOf(after)).toEqual(hashesOf(before));
});

test.for([
  ['cloud', { providerID: 'aws:///a/i-1' }, ['aws:///a/i-1']],
  ['cloud', {}, []],
] as const)('a kubelet on a host of the pool %s with %o gets the provider IDs %o', ([pool, answered, expected]) => {
  const ordered = orderedPlace(pool, { spec: '', cluster: 'demo', machineId: 'i-1', since: 0, nodeLabels: {}, ...answered });
  const { controlPlane } = clusterOf(...external);
  const { kubeletExtraArgs } = nodeRegistration(machine('cp-1', 'Pending', { ordered }), controlPlane, controlPlane.joinNodeRegistration);
  expect(kubeletExtraArgs).toContainEqual({ name: 'cloud-provider', value: 'external' });
  expect(kubeletExtraArgs.filter(({ name }) => name === 'provider-id').map(({ value }) => value)).toEqual(expected);
});

test.for(['', 'i-1', 'x://a --v=9', 'x://"a"', 'x://a\nb', 'x://$a'])('a provisioner may not answer the provider ID %j', (providerID) => {
  const answer = { apiVersion: 'provisioner.slipway.dev/v1alpha1', kind: 'CreateAnswer', id: 'i-1', address: '192.0.2.1', providerID };
  expect(provisionerAnswerSchemas.CreateRequest.safeParse(answer).error?.issues).toMatchObject([{ path: ['providerID'] }]);
});
