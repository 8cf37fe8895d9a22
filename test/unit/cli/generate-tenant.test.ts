import { expect, test } from 'vitest';
import { isKept, readObjects } from '../../../api/delivered-objects.ts';
import { generateManifest } from '../../../api/generate/manifest.ts';
import { parseManifest } from '../../../api/read/parse-manifest.ts';
import { generateTenantFrom, warnOfSmallQuotas, type TenantFlags } from '../../../cli/arguments/tenant-flags.ts';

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
  ['a --memory in thousandths of a byte', 'red', { memory: '512m' }, /thousandths of a byte/],
  ['a --storage without a unit', 'red', { storage: '16' }, /only 16 bytes/],
  ['a fractional --pods', 'red', { pods: '1.5' }, /^--pods/],
])('generating a tenant refuses %s', ([, name, change, message]) => {
  expect(() => generateTenantFrom(name, { ...flags, ...change })).toThrow(message);
});

test("a quota below the LimitRange's default is warned of", () => {
  expect(warnOfSmallQuotas({ ...flags, cpu: '0.5', memory: '512Mi', storage: '1Gi' })).toEqual([]);
  expect(warnOfSmallQuotas({ ...flags, cpu: '250m', memory: '256Mi', storage: '0' }).join()).toMatch(/500m.*512Mi.*1Gi/);
});
