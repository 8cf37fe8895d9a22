import { releaseKey, type HelmRelease } from '../helm-release.ts';
import type { Kind } from '../kinds.ts';
import {
  CLUSTER_FIELDS,
  CONTROL_PLANE_FIELDS,
  DEPLOYMENT_FIELDS,
  HEALTH_CHECK_FIELDS,
  OPENSTACK_FIELDS,
  RECORDED_FIELDS,
  RESOURCE_SET_FIELDS,
  type ChangeEffect,
  type Field,
  HELM_RELEASE_FIELDS,
} from './change-effects.ts';
import type { ClusterCheck } from '../cluster-check.ts';
import type { DesiredCluster, DesiredMachineDeployment, ProvidedPki } from '../desired-cluster.ts';
import type { DrainRule } from '../drain-rule.ts';
import { findDifferences, hideSecrets } from './find-differences.ts';
import { defined } from '../defined.ts';
import { nameOpenStackPool } from '../provider-name.ts';
import { BUILT_IN_RULES, type DesiredRemediation, type MachineHealthCheck, type RemediationRule } from '../remediation.ts';
import { writeSeconds } from '../validation/durations.ts';
import { withoutEmpty } from '../generate/without-empty.ts';
import type { Taint } from '../taint.ts';

export type NamedObject = { readonly kind: Kind; readonly name: string };

/** A field that differs between two versions of a cluster, with its name in the manifest. */
export type DesiredChange = {
  /**
   * For example "Cluster/demo.spec.clusterNetwork.serviceDomain". A template's field also names the object that refers
   * to the template: "DevMachineTemplate(MachineDeployment/demo-md-0).spec.template.spec.backend.docker.customImage"
   */
  readonly field: string;
  /** The object that has the field, or that refers to the template which has it. */
  readonly object: NamedObject;
  /** Previous value; undefined if the field was not set. Secrets are shown as "(hidden)". */
  readonly from: unknown;
  /** New value; undefined if the field is no longer set. */
  readonly to: unknown;
  readonly effect: ChangeEffect;
  /** The way to a change that is refused, or why a running cluster ignores the change. */
  readonly note?: string;
};

/**
 * Returns the fields that differ between a cluster's old and new specification, ignoring the order of keys and objects. Secrets must have
 * the same form in both (plain text, encrypted or a reference), because they are compared as they are.
 */
export const compareDesired = (previous: DesiredCluster, next: DesiredCluster): readonly DesiredChange[] => [
  ...compareFields(
    { kind: 'Cluster', name: next.name },
    clusterFields(previous, next),
    viewCluster(previous, next),
    viewCluster(next, previous),
  ),
  ...compareFields(
    { kind: 'KubeadmControlPlane', name: next.controlPlane.name },
    CONTROL_PLANE_FIELDS,
    viewControlPlane(previous),
    viewControlPlane(next),
  ),
  ...compareNamed({
    previous: previous.machineDeployments,
    next: next.machineDeployments,
    kind: 'MachineDeployment',
    fields: DEPLOYMENT_FIELDS,
    view: fillIn,
    summarise: ({ replicas, version, machineMetadata: { labels }, taints, nodeRegistration }) => ({
      replicas,
      version,
      ...withoutEmpty({ labels, taints: [...(taints ?? []), ...(nodeRegistration.taints ?? [])].map(describeTaint) }),
    }),
    effect: 'machines',
  }),
  ...compareNamed({
    previous: previous.remediation?.healthChecks ?? [],
    next: next.remediation?.healthChecks ?? [],
    kind: 'MachineHealthCheck',
    fields: HEALTH_CHECK_FIELDS,
    view: viewHealthCheck,
    summarise: viewHealthCheck,
    effect: 'record',
  }),
  ...compareNamed({
    previous: previous.resourceSets ?? [],
    next: next.resourceSets ?? [],
    kind: 'ClusterResourceSet',
    fields: RESOURCE_SET_FIELDS,
    view: asItIs,
    summarise: ({ strategy, resources }) => ({ strategy, resources: resources.map(({ kind, name }) => `${kind}/${name}`) }),
    effect: 'nodes',
  }),
  ...compareNamed({
    previous: previous.helmReleases ?? [],
    next: next.helmReleases ?? [],
    kind: 'HelmChartProxy',
    fields: HELM_RELEASE_FIELDS,
    view: viewRelease,
    summarise: (release) => ({ release: releaseKey(release), chart: viewRelease(release).chart }),
    effect: 'nodes',
  }),
  ...compareNamed({
    previous: previous.checks ?? [],
    next: next.checks ?? [],
    kind: 'ClusterCheck',
    fields: RECORDED_FIELDS,
    view: viewCheck,
    summarise: viewCheck,
    effect: 'record',
  }),
  ...compareNamed({
    previous: previous.drainRules ?? [],
    next: next.drainRules ?? [],
    kind: 'MachineDrainRule',
    fields: RECORDED_FIELDS,
    view: viewDrainRule,
    summarise: viewDrainRule,
    effect: 'record',
  }),
];

/** A specification does not record its kinds. A cluster on OpenStack is recognised by the pool that an OpenStackCluster stands for. */
const clusterFields = (...clusters: readonly DesiredCluster[]): readonly Field[] =>
  clusters.every(({ name, controlPlane }) => controlPlane.infrastructure.ssh?.pool === nameOpenStackPool(name))
    ? [...OPENSTACK_FIELDS, ...CLUSTER_FIELDS]
    : CLUSTER_FIELDS;

const viewCluster = (
  {
    machineDeployments: _deployments,
    resourceSets: _sets,
    helmReleases: _releases,
    checks: _checks,
    drainRules: _rules,
    secretsSeed: _seed,
    controlPlane,
    pki,
    remediation,
    failureDomains,
    egress,
    firewall,
    rotateKeys = {},
    runtime = {},
    oidc,
    ...fields
  }: DesiredCluster,
  other: DesiredCluster,
) => ({
  ...fields,
  ...(controlPlane.infrastructure.ssh === undefined
    ? { failureDomains, infrastructureKind: 'DevCluster' }
    : { hostFailureDomains: failureDomains, infrastructureKind: 'SSHCluster' }),
  ...selectProvided(pki),
  remediation: viewPolicy(remediation),
  rotateKeys,
  runtime,
  ...defined({
    firewall: firewall && firewall.isOff !== true,
    trustedNetworks: firewall?.trustedNetworks,
    apiNetworks: firewall?.apiNetworks,
  }),
  // Shows the certificates as a secret, because their text would fill the screen.
  oidc: { ...oidc, ...defined({ certificateAuthority: oidc?.certificateAuthority && { ref: oidc.certificateAuthority } }) },
  ...defined({
    egress: egress && { ...egress, registries: Object.fromEntries(egress.registries.map(({ host, ...entry }) => [host, entry])) },
  }),
  controlPlane: { name: controlPlane.name },
  // All Machines of a cluster have the same backend, so the control plane's is used. `inMemory` may be an empty map.
  // Only the Dev kinds have a backend, so it is compared only between two of them.
  ...((controlPlane.infrastructure.ssh ?? other.controlPlane.infrastructure.ssh) === undefined && {
    backend: controlPlane.infrastructure.inMemory === undefined ? 'docker' : 'inMemory',
  }),
});

/** Returns the user's certificates and keys for the Cluster's diff. The CA validity is left out: it is a KubeadmControlPlane field. */
const selectProvided = ({ validityDays: _days, ...pki }: ProvidedPki = {}): Pick<DesiredCluster, 'pki'> =>
  Object.keys(pki).length === 0 ? {} : { pki };

const viewControlPlane = ({ controlPlane: { name: _name, ...fields }, pki }: DesiredCluster) =>
  fillIn({ ...fields, authorityDays: pki?.validityDays });

type Owner = Pick<DesiredMachineDeployment, 'deletion' | 'join' | 'bootstrap' | 'safeguards'> & {
  readonly rollout?: object;
  readonly remediation?: object;
};

/** Fills in missing sections, such as `rollout`, with empty maps, so that the diff lists an added or removed section field by field. */
const fillIn = <T extends Owner>(owner: T) => ({
  ...owner,
  rollout: owner.rollout ?? {},
  deletion: owner.deletion ?? {},
  remediation: owner.remediation ?? {},
  safeguards: owner.safeguards ?? {},
  bootstrap: { ...owner.bootstrap, kubeletConfiguration: owner.bootstrap.kubeletConfiguration ?? {} },
  join: { ...owner.join, timeouts: owner.join?.timeouts ?? {} },
});

/** Compares two lists of named objects, such as MachineDeployments. An added or removed object counts as a single change. */
const compareNamed = <T extends { readonly name: string }>(request: {
  readonly previous: readonly T[];
  readonly next: readonly T[];
  readonly kind: Kind;
  readonly fields: readonly Field[];
  readonly view: (object: T) => unknown;
  /** Returns the short description with which a plan shows an added or removed object. */
  readonly summarise: (object: T) => unknown;
  readonly effect: ChangeEffect;
}): readonly DesiredChange[] => {
  const { previous, next, kind, fields, view, summarise, effect } = request;
  const names = [...new Set([...previous, ...next].map(({ name }) => name))].toSorted();
  return names.flatMap((name): readonly DesiredChange[] => {
    const [before, after] = [previous, next].map((list) => list.find((object) => object.name === name));
    if (before !== undefined && after !== undefined) return compareFields({ kind, name }, fields, view(before), view(after));
    const [from, to] = [before, after].map((object) => (object === undefined ? undefined : summarise(object)));
    return [{ field: `${kind}/${name}`, object: { kind, name }, from, to, effect }];
  });
};

const compareFields = (object: NamedObject, fields: readonly Field[], previous: unknown, next: unknown): readonly DesiredChange[] =>
  findDifferences(previous, next).map(({ path, from, to }) => {
    // A changed field that change-effects.ts does not list is shown by its internal path, so that no change is hidden.
    const known = fields.find((field) => field.path.every((part, index) => path[index] === part));
    const { path: prefix, kind, field, effect = 'rollout', note, show = asItIs } = known ?? { path: [], field: '' };
    const rest = path.slice(prefix.length).map((part) => (/^[\w-]+$/.test(part) ? `.${part}` : `[${part}]`));
    const owner = `${object.kind}/${object.name}`;
    const holder = kind === undefined ? owner : `${kind}(${owner})`;
    return {
      field: `${holder}.${field}${rest.join('')}`.replace('..', '.'),
      object,
      from: show(hideSecrets(from, path.at(-1))),
      to: show(hideSecrets(to, path.at(-1))),
      effect,
      ...defined({ note }),
    };
  });

const describeTaint = ({ key, value, effect }: Taint): string => `${key}${value ? `=${value}` : ''}:${effect}`;

const asItIs = (value: unknown): unknown => value;

/** Returns a RemediationPolicy for the diff. Includes the built-in rules, so that adding or removing a policy shows which rules change. */
const viewPolicy = ({ off, rules = [], problemDetector }: DesiredRemediation = {}) => ({
  remediation: off === true ? 'off' : 'on',
  rules: Object.fromEntries([...BUILT_IN_RULES, ...rules].map((rule) => [rule.signal, viewRule(rule)])),
  ...defined({ nodeProblemDetector: problemDetector }),
});

const viewRule = ({ action, afterSeconds, taint }: RemediationRule) => ({
  action,
  after: writeSeconds(afterSeconds),
  ...defined({ taint }),
});

/**
 * Shows the fingerprint of a release's values as a secret, so that a plan says only that they change. It also stands for `templateObjects`.
 */
const viewRelease = ({ fetched, templateObjects: _objects, ...release }: HelmRelease) => ({
  ...release,
  chart: fetched && `${release.chartName} ${fetched.version} (sha256:${fetched.digest.slice(0, 12)})`,
  values: fetched && { ref: fetched.valuesFingerprint },
});

const viewCheck = ({ objects, expression, timeoutMs }: ClusterCheck) => ({ objects, expression, timeout: writeSeconds(timeoutMs / 1000) });

const viewDrainRule = ({ name: _name, behavior, order, ...selectors }: DrainRule) => ({
  drain: defined({ behavior, order }),
  ...selectors,
});

/** Formats a MachineHealthCheck for a diff, with readable values such as "Ready=False for 5m" and "[3-5]". */
const viewHealthCheck = ({ name: _name, owners, nodeConditions, maxUnhealthy, unhealthyRange, ...rest }: MachineHealthCheck) => ({
  ...rest,
  owners: owners.map(({ role, name }) => `${role === 'worker' ? 'MachineDeployment' : 'KubeadmControlPlane'}/${name}`),
  unhealthyNodeConditions: nodeConditions.map(
    ({ type, status, timeoutSeconds }) => `${type}=${status} for ${writeSeconds(timeoutSeconds)}`,
  ),
  ...defined({ unhealthyLessThanOrEqualTo: maxUnhealthy }),
  ...(unhealthyRange === undefined ? {} : { unhealthyInRange: `[${unhealthyRange.min}-${unhealthyRange.max}]` }),
});

/**
 * Describes a changed field, for example "KubeadmControlPlane/demo-cp.spec.replicas: 1 → 3". Contains no secrets,
 * because the specification has only references to them.
 */
export function describeChange({ field, from, to }: DesiredChange): string {
  return `${field}: ${describeValue(from)} → ${describeValue(to)}`;
}

export function describeImpossible({ field, from, to, note = 'keep the earlier value, or create another cluster' }: DesiredChange): string {
  return `${field} cannot be changed once the cluster exists (from ${describeValue(from)} to ${describeValue(to)}); ${note}`;
}

/** Names the changed fields that a running cluster ignores. */
export function warnOfIgnored(previous: DesiredCluster, next: DesiredCluster): readonly string[] {
  return compareDesired(previous, next).flatMap(({ field, effect, note }) => (effect === 'record' && note ? `${field}: ${note}` : []));
}

export function describeValue(value: unknown): string {
  return value === undefined ? 'unset' : JSON.stringify(value);
}
