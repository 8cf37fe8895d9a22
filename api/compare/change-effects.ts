import { CLOUD_PROVIDER } from '../cloud-controller.ts';
import { HELM_ANNOTATIONS, AFTER_CHARTS_ANNOTATION } from '../helm-release.ts';
import { KUBE_PROXY_MODE_ANNOTATION } from '../annotations.ts';
import { ORDERED_LOAD_BALANCERS } from '../own-endpoint.ts';
import { writeSeconds } from '../validation/durations.ts';
import { seedOf, KEYS_PER_SEED } from '../rotate-keys.ts';
import { NETWORK_ADDON_ANNOTATION } from '../network-addon.ts';

/**
 * What a changed field does to an existing cluster.
 * - immutable: the change is refused
 * - rollout: existing Machines are replaced, or changed in place one after the other
 * - nodes: existing Machines and their Nodes are updated in place
 * - machines: Machines are added or removed; the others are not touched
 * - record: only stored settings change, such as how Machines are made, replaced and removed, or an object's own labels
 */
export type ChangeEffect = 'immutable' | 'rollout' | 'nodes' | 'machines' | 'record';

/** A field of a DesiredCluster, and its name in a manifest of v1beta2. */
export type Field = {
  readonly path: readonly string[];
  /** Kind that holds the field in a manifest, such as a machine template. Default: the kind that is being compared. */
  readonly kind?: string;
  readonly field: string;
  /** What a change of the field does to an existing cluster. Default: 'rollout'. */
  readonly effect?: ChangeEffect;
  /** For an immutable field, the way to the change. For a recorded one, why a running cluster ignores it. */
  readonly note?: string;
  /** Converts a value to the form that manifests use. Default: the value is shown unchanged. */
  readonly show?: (value: unknown) => unknown;
};

const showChoice = (value: unknown): unknown => (value === 'on' || value === 'off' ? value === 'on' : undefined);
const showTime = (value: unknown): unknown => (typeof value === 'number' ? new Date(value).toISOString() : value);
const inSeconds = (value: unknown): unknown => (typeof value === 'number' ? value / 1000 : value);
const showDuration = (value: unknown): unknown => (typeof value === 'number' ? writeSeconds(value / 1000) : value);

const FOR_NEW_MACHINES = 'running Machines ignore it, and only new ones get it';

const NETWORK = 'spec.clusterNetwork';
const CLOUD_ARGUMENT = ['kubeletExtraArgs', CLOUD_PROVIDER];

/** Manifest name of each field of a DesiredCluster, and the effect of changing it. The first entry with a matching path prefix wins. */
export const CLUSTER_FIELDS: readonly Field[] = [
  { path: ['name'], field: 'metadata.name', effect: 'immutable' },
  { path: ['namespace'], field: 'metadata.namespace', effect: 'immutable' },
  { path: ['metadata'], field: 'metadata', effect: 'record' },
  { path: ['network', 'podCIDR'], field: `${NETWORK}.pods.cidrBlocks`, effect: 'immutable' },
  { path: ['network', 'serviceCIDR'], field: `${NETWORK}.services.cidrBlocks`, effect: 'immutable' },
  { path: ['network', 'serviceDomain'], field: `${NETWORK}.serviceDomain`, effect: 'immutable' },
  { path: ['network', 'apiServerPort'], field: `${NETWORK}.apiServerPort`, effect: 'immutable' },
  {
    path: ['network', 'kubeProxyMode'],
    field: `metadata.annotations[${KUBE_PROXY_MODE_ANNOTATION}]`,
    effect: 'immutable',
    show: (mode) => mode ?? 'iptables',
  },
  { path: ['controlPlane', 'name'], field: 'spec.controlPlaneRef.name', effect: 'immutable' },
  { path: ['transitionVariables'], field: 'spec.topology.variables', effect: 'record' },
  { path: ['backend'], kind: 'DevCluster', field: 'spec.backend', effect: 'immutable' },
  { path: ['infrastructureKind'], field: 'spec.infrastructureRef.kind', effect: 'immutable' },
  { path: ['endpoint', 'loadBalancer'], kind: 'SSHCluster', field: 'spec.loadBalancer', effect: 'nodes' },
  { path: ['endpoint', 'onControlPlanes'], kind: 'SSHCluster', field: 'spec.loadBalancer.onControlPlanes', effect: 'nodes' },
  { path: ['endpoint', 'ordered'], kind: 'SSHCluster', field: 'spec.loadBalancer', effect: 'immutable' },
  { path: ['endpoint'], kind: 'SSHCluster', field: 'spec.controlPlaneEndpoint', effect: 'nodes' },
  { path: ['selfFencing'], kind: 'SSHCluster', field: 'spec.selfFencing', effect: 'nodes' },
  { path: ['hostFailureDomains'], kind: 'SSHCluster', field: 'spec.failureDomains', effect: 'record', note: FOR_NEW_MACHINES },
  { path: ['failureDomains'], kind: 'DevCluster', field: 'spec.backend.docker.failureDomains', effect: 'record', note: FOR_NEW_MACHINES },
  { path: ['pki'], kind: 'Secret', field: 'data', effect: 'immutable' },
  {
    path: ['networkAddon'],
    field: `metadata.annotations[${NETWORK_ADDON_ANNOTATION}]`,
    effect: 'immutable',
    show: (addon) => addon ?? 'flannel',
    note: 'the network cannot be swapped under running Pods, neither by that annotation nor by an add-on that brings one. Create another cluster, and move the objects with slipway backup export',
  },
  { path: ['backupSchedule'], kind: 'BackupSchedule', field: 'spec', effect: 'record' },
  { path: ['maintenanceSchedule'], kind: 'MaintenanceSchedule', field: 'spec', effect: 'record' },
  { path: ['remediation', 'nodeProblemDetector'], kind: 'RemediationPolicy', field: 'spec.nodeProblemDetector', effect: 'nodes' },
  { path: ['remediation'], kind: 'RemediationPolicy', field: 'spec', effect: 'record' },
  { path: ['egress'], kind: 'ClusterEgress', field: 'spec', effect: 'nodes' },
  { path: ['rotateKeys'], kind: 'ClusterSafeguards', field: 'spec.rotateKeys', effect: 'nodes' },
  { path: ['runtime'], kind: 'ClusterSafeguards', field: 'spec.runtime', effect: 'nodes' },
  { path: ['firewall'], kind: 'ClusterSafeguards', field: 'spec.firewall', effect: 'nodes' },
  { path: ['podEncryption'], kind: 'ClusterSafeguards', field: 'spec.podEncryption', effect: 'record', show: showChoice },
  { path: ['trustedNetworks'], kind: 'ClusterSafeguards', field: 'spec.trustedNetworks', effect: 'nodes' },
  { path: ['apiNetworks'], kind: 'ClusterSafeguards', field: 'spec.apiNetworks', effect: 'nodes' },
  { path: ['oidc', 'extraScopes'], kind: 'ClusterLogin', field: 'spec.extraScopes', effect: 'record' },
  { path: ['oidc', 'clientSecret'], kind: 'ClusterLogin', field: 'spec.clientSecret', effect: 'record' },
  { path: ['oidc'], kind: 'ClusterLogin', field: 'spec', effect: 'nodes' },
  { path: ['mirror'], kind: 'ClusterMirror', field: 'spec', effect: 'record' },
  { path: ['autoscaler'], kind: 'ClusterAutoscaler', field: 'spec', effect: 'record' },
];

/** Names of the endpoint's fields in a cluster on OpenStack. They come before {@link CLUSTER_FIELDS}. */
export const OPENSTACK_FIELDS: readonly Field[] = [
  {
    path: ['endpoint', 'ordered', 'replicas'],
    kind: 'OpenStackCluster',
    field: 'spec.apiServer.managedLoadBalancer.enabled',
    effect: 'immutable',
    show: (replicas) => replicas === ORDERED_LOAD_BALANCERS,
  },
  {
    path: ['endpoint', 'ordered'],
    kind: 'OpenStackCluster',
    field: 'spec.controlPlaneEndpoint',
    effect: 'immutable',
    show: (ordered) => `served by ${ordered === undefined ? 'the user' : 'Slipway'}`,
  },
  { path: ['endpoint'], kind: 'OpenStackCluster', field: 'spec.controlPlaneEndpoint', effect: 'immutable' },
];

/** Fields of a MachineHealthCheck. A change only needs to be stored, because each health check reads the current values. */
export const HEALTH_CHECK_FIELDS: readonly Field[] = [
  { path: ['owners'], field: 'spec.selector', effect: 'record' },
  { path: ['unhealthyNodeConditions'], field: 'spec.checks.unhealthyNodeConditions', effect: 'record' },
  { path: ['nodeStartupTimeoutSeconds'], field: 'spec.checks.nodeStartupTimeoutSeconds', effect: 'record' },
  { path: ['unhealthyLessThanOrEqualTo'], field: 'spec.remediation.triggerIf.unhealthyLessThanOrEqualTo', effect: 'record' },
  { path: ['unhealthyInRange'], field: 'spec.remediation.triggerIf.unhealthyInRange', effect: 'record' },
];

/** Fields of a kind that Slipway reads only when it needs them, such as a ClusterCheck. A change only needs to be stored. */
export const RECORDED_FIELDS: readonly Field[] = [{ path: [], field: 'spec', effect: 'record' }];

/** Fields of a ClusterResourceSet. If one changes, Slipway applies the objects of all the cluster's sets again. */
export const RESOURCE_SET_FIELDS: readonly Field[] = [
  { path: ['afterCharts'], field: `metadata.annotations[${AFTER_CHARTS_ANNOTATION}]`, effect: 'nodes' },
  { path: [], field: 'spec', effect: 'nodes' },
];

/** Fields of a HelmChartProxy. Where the chart comes from is only stored, because the chart's digest tells whether it has changed. */
export const HELM_RELEASE_FIELDS: readonly Field[] = [
  { path: ['chart'], field: 'status.chart', effect: 'nodes' },
  { path: ['values'], field: 'status.values', effect: 'nodes' },
  { path: ['namespaceLabels'], field: `metadata.annotations[${HELM_ANNOTATIONS.namespaceLabels}]`, effect: 'nodes' },
  { path: ['order'], field: `metadata.annotations[${HELM_ANNOTATIONS.order}]`, effect: 'record' },
  { path: ['network'], field: `metadata.annotations[${HELM_ANNOTATIONS.network}]`, effect: 'record' },
  { path: ['cloudController'], field: `metadata.annotations[${HELM_ANNOTATIONS.cloudController}]`, effect: 'record' },
  { path: ['repoURL'], field: 'spec.repoURL', effect: 'record' },
  { path: ['credentials'], field: 'spec.credentials', effect: 'record' },
  { path: ['caCertificates'], field: 'spec.tlsConfig.caSecret', effect: 'record' },
  { path: ['insecureSkipTLSVerify'], field: 'spec.tlsConfig.insecureSkipTLSVerify', effect: 'record' },
  { path: ['options', 'timeoutMs'], field: 'spec.options.timeout', effect: 'nodes', show: showDuration },
  { path: [], field: 'spec', effect: 'nodes' },
];

/** Describes the timeouts for removing a Machine, such as the drain timeout. They are read only at removal, so a change is just stored. */
const deletionFields = (owner: string): readonly Field[] => [
  { path: ['deletion', 'drainTimeoutMs'], field: `${owner}.deletion.nodeDrainTimeoutSeconds`, effect: 'record', show: inSeconds },
  {
    path: ['deletion', 'volumeDetachTimeoutMs'],
    field: `${owner}.deletion.nodeVolumeDetachTimeoutSeconds`,
    effect: 'record',
    show: inSeconds,
  },
  { path: ['deletion', 'nodeDeletionTimeoutMs'], field: `${owner}.deletion.nodeDeletionTimeoutSeconds`, effect: 'record', show: inSeconds },
];

const showSecretsKey = (key: unknown): unknown =>
  typeof key === 'number' && seedOf(key) > 0 ? `${key % KEYS_PER_SEED}, from seed ${seedOf(key)}` : key;

const CONFIG = 'spec.kubeadmConfigSpec';
const INIT = `${CONFIG}.initConfiguration`;
const JOIN = `${CONFIG}.joinConfiguration`;
const SAFEGUARDS: Field = { path: ['safeguards'], kind: 'ClusterSafeguards', field: 'spec', show: (value) => value === true };
const MACHINE: readonly Field[] = [
  { path: ['hostImage', 'timeoutMs'], kind: 'SSHHostPool', field: 'spec.image.timeout', effect: 'record', show: showDuration },
  { path: ['hostImage', 'url'], kind: 'SSHHostPool', field: 'spec.image.url', effect: 'record' },
  { path: ['hostImage'], kind: 'SSHHostPool', field: 'spec.image', effect: 'nodes' },
  { path: ['infrastructure', 'ssh'], kind: 'SSHMachineTemplate', field: 'spec.template.spec' },
  { path: ['infrastructure', 'inMemory'], kind: 'DevMachineTemplate', field: 'spec.template.spec.backend.inMemory' },
  { path: ['infrastructure'], kind: 'DevMachineTemplate', field: 'spec.template.spec.backend.docker' },
];

/**
 * Fields of a KubeadmControlPlane. Effects follow Cluster API's KubeadmControlPlane controller (filters.go). Settings
 * of `kubeadm init` have no effect once the first Machine exists.
 */
export const CONTROL_PLANE_FIELDS: readonly Field[] = [
  ...MACHINE,
  { path: ['metadata'], field: 'metadata', effect: 'record' },
  { path: ['replicas'], field: 'spec.replicas', effect: 'machines' },
  { path: ['version'], field: 'spec.version' },
  { path: ['machineMetadata'], field: 'spec.machineTemplate.metadata', effect: 'nodes' },
  { path: ['machineNaming'], field: 'spec.machineNaming.template', effect: 'record', note: FOR_NEW_MACHINES },
  { path: ['taints'], field: 'spec.machineTemplate.spec.taints', effect: 'nodes' },
  { path: ['rollout', 'maxSurge'], field: 'spec.rollout.strategy.rollingUpdate.maxSurge', effect: 'record' },
  { path: ['rollout', 'after'], field: 'spec.rollout.after', effect: 'record', show: showTime },
  { path: ['rollout', 'certificatesExpiryDays'], field: 'spec.rollout.before.certificatesExpiryDays', effect: 'record' },
  { path: ['remediation'], field: 'spec.remediation', effect: 'record' },
  ...deletionFields('spec.machineTemplate.spec'),
  { path: ['authorityDays'], field: `${CONFIG}.clusterConfiguration.caCertificateValidityPeriodDays`, effect: 'immutable' },
  { path: ['clusterConfiguration', 'etcd'], field: `${CONFIG}.clusterConfiguration.etcd.local` },
  { path: ['clusterConfiguration'], field: `${CONFIG}.clusterConfiguration` },
  { path: ['initNodeRegistration'], field: `${INIT}.nodeRegistration`, effect: 'record' },
  {
    path: ['init'],
    field: INIT,
    effect: 'record',
    note: 'kubeadm init has run, so a running cluster ignores it; no add-on is installed or removed',
  },
  {
    path: ['joinNodeRegistration', ...CLOUD_ARGUMENT],
    field: `${JOIN}.nodeRegistration.${CLOUD_ARGUMENT.join('.')}`,
    effect: 'record',
    note: FOR_NEW_MACHINES,
  },
  { path: ['joinNodeRegistration'], field: `${JOIN}.nodeRegistration` },
  {
    path: ['join', 'timeouts', 'controlPlaneComponentHealthCheck'],
    field: `${JOIN}.timeouts.controlPlaneComponentHealthCheckSeconds`,
    effect: 'record',
  },
  { path: ['join'], field: JOIN },
  { path: ['bootstrap', 'ntp'], field: `${CONFIG}.ntp`, effect: 'record', note: FOR_NEW_MACHINES },
  { path: ['bootstrap'], field: CONFIG },
  { path: ['secretsKey'], kind: 'ClusterSafeguards', field: 'spec.secretsKey', effect: 'nodes', show: showSecretsKey },
  SAFEGUARDS,
];

const TEMPLATE = 'spec.template.spec';
const ROLLING_UPDATE = 'spec.rollout.strategy.rollingUpdate';

/**
 * Fields of a MachineDeployment. Effects follow Cluster API's MachineDeployment controller (mdutil,
 * MachineTemplateUpToDate).
 */
export const DEPLOYMENT_FIELDS: readonly Field[] = [
  ...MACHINE,
  { path: ['metadata'], field: 'metadata', effect: 'record' },
  { path: ['replicas'], field: 'spec.replicas', effect: 'machines' },
  { path: ['version'], field: `${TEMPLATE}.version` },
  { path: ['machineMetadata'], field: 'spec.template.metadata', effect: 'nodes' },
  { path: ['machineNaming'], field: 'spec.machineNaming.template', effect: 'record', note: FOR_NEW_MACHINES },
  { path: ['taints'], field: `${TEMPLATE}.taints`, effect: 'nodes' },
  { path: ['failureDomain'], field: `${TEMPLATE}.failureDomain` },
  { path: ['rollout', 'strategy'], field: 'spec.rollout.strategy.type', effect: 'record' },
  { path: ['rollout', 'maxSurge'], field: `${ROLLING_UPDATE}.maxSurge`, effect: 'record' },
  { path: ['rollout', 'maxUnavailable'], field: `${ROLLING_UPDATE}.maxUnavailable`, effect: 'record' },
  { path: ['rollout', 'after'], field: 'spec.rollout.after', effect: 'record', show: showTime },
  { path: ['maxInFlight'], field: 'spec.remediation.maxInFlight', effect: 'record' },
  { path: ['minReadySeconds'], field: `${TEMPLATE}.minReadySeconds`, effect: 'record' },
  { path: ['progressDeadlineSeconds'], field: 'spec.progressDeadlineSeconds', effect: 'record' },
  ...deletionFields(TEMPLATE),
  { path: ['deletePolicy'], field: 'spec.deletion.order', effect: 'record' },
  {
    path: ['nodeRegistration', ...CLOUD_ARGUMENT],
    kind: 'KubeadmConfigTemplate',
    field: `${TEMPLATE}.joinConfiguration.nodeRegistration.${CLOUD_ARGUMENT.join('.')}`,
    effect: 'record',
    note: FOR_NEW_MACHINES,
  },
  {
    path: ['nodeRegistration'],
    kind: 'KubeadmConfigTemplate',
    field: `${TEMPLATE}.joinConfiguration.nodeRegistration`,
  },
  { path: ['join'], kind: 'KubeadmConfigTemplate', field: `${TEMPLATE}.joinConfiguration` },
  { path: ['bootstrap', 'ntp'], kind: 'KubeadmConfigTemplate', field: `${TEMPLATE}.ntp`, effect: 'record', note: FOR_NEW_MACHINES },
  { path: ['bootstrap'], kind: 'KubeadmConfigTemplate', field: TEMPLATE },
  SAFEGUARDS,
];
