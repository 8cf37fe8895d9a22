import { expect, test } from 'vitest';
import { isKept, readObjects } from '../../../api/delivered-objects.ts';
import { generateManifest } from '../../../api/generate/manifest.ts';
import { parseManifest } from '../../../api/read/parse-manifest.ts';
import { generateTenantFrom, type TenantFlags } from '../../../cli/arguments/tenant-flags.ts';

const flags: TenantFlags = { cluster: 'demo', cpu: '4', memory: '8Gi', storage: '50Gi', pods: '50' };

test("a generated tenant becomes a ClusterResourceSet whose objects are all reconciled, with its admins' RoleBindings last", () => {
  const cluster = generateManifest({ name: 'demo', kubernetesVersion: 'v1.34.4', controlPlaneMachineCount: 1, workerMachineCount: 1 });
  const parsed = parseManifest(cluster + generateTenantFrom('red', { ...flags, namespace: ['red-dev', 'red-live'], pool: true }));
  const [set] = parsed.ok ? (parsed.cluster.resourceSets ?? []) : [];
  expect(set).toMatchObject({ name: 'tenant-red', strategy: 'Reconcile' });
  const objects = set?.resources.flatMap(({ content }) => ('plain' in content ? (readObjects(content.plain) ?? []) : []));
  expect(objects?.filter((object) => !isKept(object))).toEqual([]);
  expect(objects?.slice(-2)).toMatchObject(['red-dev', 'red-live'].map((namespace) => ({ kind: 'RoleBinding', metadata: { namespace } })));
});

test.for<[string, string, Partial<TenantFlags>, RegExp]>([
  ['a name in upper case', 'Red', {}, /^NAME/],
  ['a namespace that Kubernetes reserves', 'red', { namespace: ['kube-system'] }, /is reserved by Kubernetes/],
  ['a --memory that is not a quantity', 'red', { memory: 'much' }, /^--memory/],
  ['a fractional --pods', 'red', { pods: '1.5' }, /^--pods/],
])('generating a tenant refuses %s', ([, name, change, message]) => {
  expect(() => generateTenantFrom(name, { ...flags, ...change })).toThrow(message);
});
