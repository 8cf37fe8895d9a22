import { expect, test } from 'vitest';
import { stringify } from 'yaml';
import { generateManifest } from '../../../api/generate/manifest.ts';
import { generateTenant } from '../../../api/generate/tenant.ts';
import { parseManifest } from '../../../api/read/parse-manifest.ts';
import { settleSafeguards } from '../../../domain/commands/settle-safeguards.ts';

const cluster = generateManifest({ name: 'demo', kubernetesVersion: 'v1.34.4', controlPlaneMachineCount: 1, workerMachineCount: 1 });
const quota = { cpu: '4', memory: '8Gi', storage: '50Gi', pods: '50' };
const tenant = generateTenant({ name: 'red', cluster: 'demo', namespaces: ['red'], quota, hasPool: false });
const safeguards = (spec: object) =>
  `---\n${stringify({ apiVersion: 'slipway.dev/v1alpha1', kind: 'ClusterSafeguards', metadata: { name: 'demo' }, spec: { clusterName: 'demo', ...spec } })}`;
const annotated = (annotations: object) =>
  cluster.replace(/^kind: Cluster\nmetadata:\n/m, `$&  annotations: ${JSON.stringify(annotations)}\n`);
const provided = { 'slipway.dev/network-addon': 'provided' };
const withAddon = (name: string) =>
  tenant.replace('tenant.yaml: |\n', `$&    {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: ${name}}}\n    ---\n`);
const unlabelled = tenant.replace(/.*pod-security.kubernetes.io\/enforce.*\n/, '');

/** Returns the safeguards that a cluster without any has after the manifest, or the manifest's problems. */
function applyToBare(manifest: string): string {
  const [bare, parsed] = [parseManifest(cluster), parseManifest(manifest)];
  if (!parsed.ok) return parsed.problems.map(({ message }) => message).join('\n');
  return Object.keys(settleSafeguards(parsed.cluster, bare.ok ? bare.cluster : undefined).controlPlane.safeguards ?? {}).join(' ');
}

test.for<[string, string, RegExp]>([
  ['no tenant switches nothing on', cluster, /^$/],
  ['a tenant switches on what it needs', cluster + tenant, /^tenantPools networkPolicies$/],
  ['a Namespace without a level needs the default one', cluster + unlabelled, /^podSecurity tenantPools networkPolicies$/],
  ["a Namespace's own level needs no podSecurity", cluster + tenant + safeguards({ podSecurity: false }), /^tenantPools networkPolicies$/],
  ['networkPolicies: false is refused', cluster + tenant + safeguards({ networkPolicies: false }), /^without networkPolicies/],
  ['tenantPools: false is refused', cluster + tenant + safeguards({ tenantPools: false }), /^without tenantPools/],
  ['an unknown network add-on is refused', annotated(provided) + withAddon('kube-flannel-ds'), /own network add-on enforces/],
  ['an add-on that enforces NetworkPolicies is enough', annotated(provided) + withAddon('calico-node'), /^tenantPools$/],
  ['the owner can vouch for an add-on', annotated({ ...provided, 'slipway.dev/network-policies': 'enforced' }) + tenant, /^tenantPools$/],
  [
    'a disabled admission plugin is refused',
    cluster.replace(/^( +)apiServer:\n/m, '$&$1  extraArgs: [{name: disable-admission-plugins, value: PodSecurity}]\n') + tenant,
    /not isolated without PodSecurity/,
  ],
])('%s', ([, manifest, expected]) => {
  expect(applyToBare(manifest)).toMatch(expected);
});
