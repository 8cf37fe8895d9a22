import { isOfTenant, readObjects, type DeliveredObject } from '../delivered-objects.ts';
import type { DesiredCluster } from '../desired-cluster.ts';
import { NETWORK_POLICIES_ANNOTATION } from '../network-addon.ts';
import { problemAt, valueIn } from '../read/manifest-document.ts';
import type { ManifestProblem } from '../read/manifest-problem.ts';
import { judgeArguments, splitItems } from '../read/program-arguments.ts';
import { findResource, type Resource } from '../read/read-resources.ts';
import type { SafeguardName } from '../safeguards.ts';

/** Names of the network add-ons that enforce NetworkPolicies, as their charts and DaemonSets have them. */
const ENFORCING = /antrea|calico|canal|cilium|kube-network-policies|kube-ovn|kube-router|ovnkube|tigera/;

const WITHOUT: Partial<Readonly<Record<SafeguardName, string>>> = {
  networkPolicies: "a tenant's Pods would reach other tenants, the API server and the internet",
  tenantPools: "a tenant's Pods could run on control planes and on the Nodes of other tenants",
  podSecurity: "a tenant's Namespace has no Pod Security level, so its Pods could be privileged",
};

/** Admission plugins that enforce the objects of every tenant. */
const PLUGINS = ['PodSecurity', 'ValidatingAdmissionPolicy', 'ResourceQuota', 'LimitRanger'];

/**
 * Switches on the safeguards that a manifest's tenants need. Returns problems if the manifest switches one off or undoes it, or if its
 * own network add-on may not enforce NetworkPolicies.
 */
export const isolateTenants = (
  resources: readonly Resource[],
  cluster: DesiredCluster,
): { readonly cluster: DesiredCluster; readonly problems: readonly ManifestProblem[] } => {
  const texts = (cluster.resourceSets ?? []).flatMap((set) =>
    set.resources.flatMap(({ content }) => ('plain' in content ? content.plain : [])),
  );
  const objectsWith = (word: RegExp) => texts.filter((text) => word.test(text)).flatMap((text) => readObjects(text) ?? []);
  const namespaces = objectsWith(/slipway\.dev\/tenant/).filter(isOfTenant);
  if (namespaces.length === 0) return { cluster, problems: [] };

  const isOwnNetwork = cluster.networkAddon === 'provided';
  const needed = (['networkPolicies', 'tenantPools', 'podSecurity'] as const).filter(
    (name) =>
      ({ networkPolicies: !isOwnNetwork, tenantPools: namespaces.some(limitsNodes), podSecurity: !namespaces.every(hasLevel) })[name],
  );
  const { controlPlane, helmReleases = [], metadata } = cluster;
  const isEnforced = () =>
    metadata.annotations[NETWORK_POLICIES_ANNOTATION] === 'enforced' ||
    helmReleases.some(({ chartName }) => ENFORCING.test(chartName)) ||
    objectsWith(ENFORCING).some(({ kind, metadata: { name } }) => /^(DaemonSet|Deployment)$/.test(kind) && ENFORCING.test(name));
  const refuse = (kind: Resource['kind'], path: readonly string[], message: string, expected: string): readonly ManifestProblem[] => {
    const document = findResource(resources, kind)?.document;
    return document === undefined ? [] : [problemAt(document, path, { reason: 'Forbidden', message, expected })];
  };
  const plugins = [...PLUGINS, ...(needed.includes('tenantPools') ? ['PodNodeSelector', 'PodTolerationRestriction'] : [])];
  const problems = [
    ...needed
      .filter((name) => controlPlane.safeguards?.[name] === false)
      .flatMap((name) =>
        refuse('ClusterSafeguards', ['spec', name], `without ${name}, ${WITHOUT[name]}`, 'leave it out, or remove the tenants'),
      ),
    ...(isOwnNetwork && !isEnforced()
      ? refuse(
          'Cluster',
          ['metadata'],
          "tenants need NetworkPolicies, and Slipway cannot tell that the cluster's own network add-on enforces them",
          `if it does, annotate the Cluster with ${NETWORK_POLICIES_ANNOTATION}: enforced. Beside flannel, add kube-network-policies`,
        )
      : []),
    ...judgeArguments(resources, ({ name, value }, { program }) =>
      (program === 'kube-apiserver' && name === 'disable-admission-plugins' ? splitItems(value) : [])
        .filter((plugin) => plugins.includes(plugin))
        .map((plugin) => ({
          reason: 'Forbidden',
          message: `tenants are not isolated without ${plugin}`,
          expected: 'leave it enabled, or remove the tenants',
        })),
    ),
  ];
  const safeguards = { ...controlPlane.safeguards, ...Object.fromEntries(needed.map((name) => [name, true])) };
  return { cluster: needed.length === 0 ? cluster : { ...cluster, controlPlane: { ...controlPlane, safeguards } }, problems };
};

const limitsNodes = (namespace: DeliveredObject): boolean =>
  Object.keys(valueIn(namespace, ['metadata', 'annotations']) ?? {}).some((key) => key.startsWith('scheduler.alpha.kubernetes.io/'));

/** The API server enforces a Namespace's own level without the safeguard. */
const hasLevel = (namespace: DeliveredObject): boolean =>
  valueIn(namespace, ['metadata', 'labels', 'pod-security.kubernetes.io/enforce']) !== undefined;
