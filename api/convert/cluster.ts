import { KUBE_PROXY_MODE_ANNOTATION } from '../annotations.ts';
import { DEFAULT_BACKUP_SCHEDULE, inTimeZone, usualLimits, type BackupSchedule } from '../backup-schedule.ts';
import { settleCloudProvider } from '../cloud-controller.ts';
import { DEFAULT_CHECK_TIMEOUT_MS, type ClusterCheck } from '../cluster-check.ts';
import { DEFAULT_NETWORK, DEFAULT_REPLICAS, DEFAULT_ROLLOUT } from '../defaults.ts';
import { defined } from '../defined.ts';
import type {
  ClusterNetwork,
  DeletionPolicy,
  DesiredCluster,
  DesiredControlPlane,
  DesiredMachineDeployment,
  MachineTaint,
  Metadata,
} from '../desired-cluster.ts';
import type { DrainRule } from '../drain-rule.ts';
import { unless, withoutEmpty } from '../generate/without-empty.ts';
import type { Kind } from '../kinds.ts';
import { readNaming } from '../machine-naming.ts';
import { WEEKDAYS } from '../maintenance-schedule.ts';
import { findManifest } from '../read/find-manifest.ts';
import { findResource, ofKind, type Resource } from '../read/read-resources.ts';
import { usualReplicas } from '../usual-replicas.ts';
import { readCron } from '../validation/cron.ts';
import { parseDateTime } from '../validation/dates.ts';
import { parseDuration } from '../validation/durations.ts';
import { convertAutoscaler } from './autoscaler.ts';
import { convertClusterConfiguration, convertCommand, convertNodeRegistration, convertNtp } from './bootstrap.ts';
import { convertEgress } from './egress.ts';
import { convertLogin } from './login.ts';
import { convertBootstrap } from './files-and-users.ts';
import { convertEndpoint, convertFailureDomains, convertMachine } from './infrastructure.ts';
import { convertProvided } from './provided.ts';
import { convertControlPlaneRemediation, convertRemediation } from './remediation.ts';
import type { Manifests } from '../schema/manifests.ts';
import { convertHostImage } from './host-pools.ts';
import type { ClusterMirror } from '../cluster-mirror.ts';
import type { Firewall } from '../safeguards.ts';

const readTime = (text: string | undefined): number | undefined => (text === undefined ? undefined : parseDateTime(text));

/** Returns how the Machines of a control plane are replaced. */
const convertControlPlaneRollout = (spec: Manifests['KubeadmControlPlane']['spec']): Pick<DesiredControlPlane, 'rollout'> =>
  withoutEmpty({
    rollout: withoutEmpty({
      maxSurge: unless<0 | 1>(DEFAULT_ROLLOUT.maxSurge, spec.rolloutStrategy?.rollingUpdate?.maxSurge),
      after: readTime(spec.rolloutAfter),
      certificatesExpiryDays: spec.rolloutBefore?.certificatesExpiryDays,
    }),
  });

/** Returns how the Machines of a MachineDeployment are replaced. The strategy OnDelete has no maxSurge and maxUnavailable. */
const convertDeploymentRollout = (
  spec: Manifests['MachineDeployment']['spec'],
): Pick<DesiredMachineDeployment, 'rollout' | 'maxInFlight' | 'minReadySeconds' | 'progressDeadlineSeconds'> => {
  const { type, rollingUpdate, remediation } = spec.strategy ?? {};
  const amounts =
    type === 'OnDelete'
      ? { strategy: type }
      : {
          maxSurge: unless(DEFAULT_ROLLOUT.maxSurge, rollingUpdate?.maxSurge),
          maxUnavailable: unless(DEFAULT_ROLLOUT.maxUnavailable, rollingUpdate?.maxUnavailable),
        };
  return withoutEmpty({
    rollout: withoutEmpty({ ...amounts, after: readTime(spec.rolloutAfter) }),
    maxInFlight: remediation?.maxInFlight,
    minReadySeconds: unless(DEFAULT_ROLLOUT.minReadySeconds, spec.minReadySeconds),
    progressDeadlineSeconds: unless(DEFAULT_ROLLOUT.progressDeadlineSeconds, spec.progressDeadlineSeconds),
  });
};

const convertMirror = (resources: readonly Resource[]): ClusterMirror | undefined => {
  const spec = findResource(resources, 'ClusterMirror')?.manifest?.spec;
  return spec && { changes: Object.fromEntries((spec.changes ?? []).map(({ name, ...bounds }) => [name, bounds])) };
};

/** Returns the manifest's BackupSchedule with all defaults filled in, so that equal schedules compare as equal. */
const convertBackupSchedule = (resources: readonly Resource[]): Pick<DesiredCluster, 'backupSchedule'> => {
  const manifest = findResource(resources, 'BackupSchedule')?.manifest;
  if (manifest === undefined) return {};
  const { schedule, timeZone, keep, maxAge, catchupWindow, drillEvery, paused } = manifest.spec;
  const defaults = DEFAULT_BACKUP_SCHEDULE;
  const { cron, ...written } = readCron(schedule ?? defaults.cron);
  const limits = usualLimits(cron);
  const backupSchedule: BackupSchedule = {
    name: manifest.metadata.name,
    cron,
    ...inTimeZone(timeZone ?? written.timeZone),
    keep: {
      last: keep?.last ?? defaults.keep.last,
      hourly: keep?.hourly ?? defaults.keep.hourly,
      daily: keep?.daily ?? defaults.keep.daily,
    },
    maxAgeMs: parseDuration(maxAge ?? '') ?? limits.maxAgeMs,
    catchupWindowMs: parseDuration(catchupWindow ?? '') ?? limits.catchupWindowMs,
    ...defined({ drillEveryMs: parseDuration(drillEvery ?? '') }),
    ...(paused === true ? { paused } : {}),
  };
  return { backupSchedule };
};

const convertMaintenanceSchedule = (resources: readonly Resource[]): Pick<DesiredCluster, 'maintenanceSchedule'> => {
  const spec = findResource(resources, 'MaintenanceSchedule')?.manifest?.spec;
  if (spec === undefined) return {};
  const windows = spec.windows?.map(({ days, start, end }) => ({
    days: WEEKDAYS.filter((day) => days?.includes(day) ?? true),
    start,
    end,
  }));
  const blackouts = spec.blackouts?.map(({ from, to = from }) => ({ from, to }));
  return { maintenanceSchedule: { ...inTimeZone(spec.timeZone), ...withoutEmpty({ windows, blackouts }) } };
};

const convertCheck = ({ metadata, spec }: Manifests['ClusterCheck']): ClusterCheck => {
  const { apiVersion, kind, namespace, name, selector } = spec.objects;
  return {
    name: metadata.name,
    objects: { apiVersion, kind, ...withoutEmpty({ namespace, name, selector: withoutEmpty(selector ?? {}) }) },
    expression: spec.expression,
    timeoutMs: parseDuration(spec.timeout ?? '') ?? DEFAULT_CHECK_TIMEOUT_MS,
  };
};

const convertDrainRule = ({ metadata, spec: { drain, machines, pods } }: Manifests['MachineDrainRule']): DrainRule => ({
  name: metadata.name,
  behavior: drain.behavior,
  ...defined({ order: unless(0, drain.order), machines, pods }),
});

/** Fields that the Machine templates of control planes and workers share. */
type MachineManifest = Pick<
  Manifests['MachineDeployment']['spec']['template']['spec'],
  'taints' | 'nodeDrainTimeout' | 'nodeVolumeDetachTimeout' | 'nodeDeletionTimeout'
>;

type MetaManifest = NonNullable<Manifests['MachineDeployment']['spec']['template']['metadata']>;

const convertMetadata = (manifest: MetaManifest | undefined): Metadata => ({
  labels: manifest?.labels ?? {},
  annotations: manifest?.annotations ?? {},
});

/** Returns `{metadata}` with the labels and annotations of a KubeadmControlPlane or MachineDeployment itself; `{}` if it has none. */
const ownMetadata = (manifest: MetaManifest): { readonly metadata?: Metadata } => {
  const metadata = convertMetadata(manifest);
  const isEmpty = Object.keys(metadata.labels).length + Object.keys(metadata.annotations).length === 0;
  return isEmpty ? {} : { metadata };
};

const convertNetwork = ({ metadata, spec }: Manifests['Cluster']): ClusterNetwork => ({
  podCIDR: spec.clusterNetwork?.pods?.cidrBlocks?.[0] ?? DEFAULT_NETWORK.podCIDR,
  ...(spec.clusterNetwork?.pods?.cidrBlocks?.[0] === undefined && { podCIDRLeftOut: true }),
  serviceCIDR: spec.clusterNetwork?.services?.cidrBlocks?.[0] ?? DEFAULT_NETWORK.serviceCIDR,
  serviceDomain: spec.clusterNetwork?.serviceDomain ?? DEFAULT_NETWORK.serviceDomain,
  apiServerPort: spec.clusterNetwork?.apiServerPort ?? DEFAULT_NETWORK.apiServerPort,
  ...(metadata.annotations?.[KUBE_PROXY_MODE_ANNOTATION] === 'nftables' ? { kubeProxyMode: 'nftables' } : {}),
});

const convertControlPlane = (resources: readonly Resource[], name: string): DesiredControlPlane => {
  const { metadata, spec } = findManifest(resources, 'KubeadmControlPlane', name);
  const config = spec.kubeadmConfigSpec;
  const infrastructure = convertMachine(resources, spec.machineTemplate.infrastructureRef);
  const { timeoutForControlPlane } = config.clusterConfiguration?.apiServer ?? {};
  return {
    name: metadata.name,
    ...ownMetadata(metadata),
    replicas: spec.replicas ?? DEFAULT_REPLICAS,
    ...(spec.replicas === undefined ? { replicasLeftOut: true as const } : {}),
    version: spec.version,
    machineMetadata: convertMetadata(spec.machineTemplate.metadata),
    ...defined({ machineNaming: readNaming('KubeadmControlPlane', spec.machineNamingStrategy?.template) }),
    ...convertControlPlaneRollout(spec),
    ...convertControlPlaneRemediation(spec),
    ...convertDeletion(spec.machineTemplate),
    ...convertTaints(spec.machineTemplate),
    infrastructure,
    clusterConfiguration: convertClusterConfiguration(config.clusterConfiguration),
    initNodeRegistration: convertNodeRegistration(config.initConfiguration?.nodeRegistration),
    joinNodeRegistration: convertNodeRegistration(config.joinConfiguration?.nodeRegistration),
    ...withoutEmpty({
      init: convertCommand(config.initConfiguration, timeoutForControlPlane),
      join: convertCommand(config.joinConfiguration),
    }),
    bootstrap: { ...convertBootstrap(resources, config), ...convertNtp(config.ntp, infrastructure) },
    ...convertHostImage(resources, infrastructure),
    ...convertSafeguards(resources),
  };
};

/**
 * Returns the security settings that the manifest sets explicitly. Defaults are added later, because they depend on whether the cluster
 * already exists.
 */
const convertSafeguards = (resources: readonly Resource[]): Pick<DesiredControlPlane, 'safeguards' | 'secretsKey'> => {
  const spec = findResource(resources, 'ClusterSafeguards')?.manifest?.spec;
  if (spec === undefined) return {};
  const {
    clusterName: _name,
    secretsKey,
    firewall: _firewall,
    podEncryption: _pods,
    trustedNetworks: _trusted,
    apiNetworks: _api,
    rotateKeys: _keys,
    runtime: _runtime,
    ...chosen
  } = spec;
  return withoutEmpty({ safeguards: defined(chosen), secretsKey });
};

/** Returns undefined if the manifest says nothing about the firewall. */
const convertFirewall = (resources: readonly Resource[]): Firewall | undefined => {
  const { firewall, trustedNetworks, apiNetworks } = findResource(resources, 'ClusterSafeguards')?.manifest?.spec ?? {};
  if (firewall === false) return { isOff: true };
  if ((firewall ?? trustedNetworks ?? apiNetworks) === undefined) return undefined;
  return { ...withoutEmpty({ trustedNetworks: trustedNetworks?.toSorted() }), ...defined({ apiNetworks: apiNetworks?.toSorted() }) };
};

const convertPodEncryption = (resources: readonly Resource[]): Pick<DesiredCluster, 'podEncryption'> => {
  const isOn = findResource(resources, 'ClusterSafeguards')?.manifest?.spec.podEncryption;
  return isOn === undefined ? {} : { podEncryption: isOn ? 'on' : 'off' };
};

const convertDeployment = (resources: readonly Resource[], name: string): DesiredMachineDeployment => {
  const { metadata, spec } = findManifest(resources, 'MachineDeployment', name);
  const { bootstrap, infrastructureRef, version } = spec.template.spec;
  const config = findManifest(resources, 'KubeadmConfigTemplate', bootstrap.configRef.name).spec.template.spec;
  const infrastructure = convertMachine(resources, infrastructureRef);
  return {
    name: metadata.name,
    ...ownMetadata(metadata),
    replicas: spec.replicas ?? usualReplicas(metadata.annotations),
    ...(spec.replicas === undefined ? { replicasLeftOut: true as const } : {}),
    version,
    machineMetadata: convertMetadata(spec.template.metadata),
    ...defined({ machineNaming: readNaming('MachineDeployment', spec.machineNamingStrategy?.template) }),
    ...convertDeploymentRollout(spec),
    ...convertDeletion(spec.template.spec),
    ...convertDeletePolicy(spec.strategy?.rollingUpdate?.deletePolicy),
    ...convertTaints(spec.template.spec),
    infrastructure,
    nodeRegistration: convertNodeRegistration(config.joinConfiguration?.nodeRegistration),
    ...withoutEmpty({ join: convertCommand(config.joinConfiguration), failureDomain: spec.template.spec.failureDomain }),
    bootstrap: { ...convertBootstrap(resources, config), ...convertNtp(config.ntp, infrastructure) },
    ...convertHostImage(resources, infrastructure),
  };
};

/** Cluster API's default. It is left out, because earlier versions accepted it without storing it, and their clusters must not change. */
const DEFAULT_NODE_DELETION_MS = 10_000;

/** Converts the timeouts for removing a Machine. 0 means "no limit" in Kubernetes and is left out. */
const convertDeletion = (machine: MachineManifest): { readonly deletion?: DeletionPolicy } => {
  const [drainTimeoutMs, volumeDetachTimeoutMs, deletionMs] = [
    machine.nodeDrainTimeout,
    machine.nodeVolumeDetachTimeout,
    machine.nodeDeletionTimeout,
  ].map((text) => parseDuration(text ?? '') || undefined);
  const nodeDeletionTimeoutMs = unless<number>(DEFAULT_NODE_DELETION_MS, deletionMs);
  return withoutEmpty({ deletion: defined({ drainTimeoutMs, volumeDetachTimeoutMs, nodeDeletionTimeoutMs }) });
};

const convertDeletePolicy = (policy: '' | 'Random' | 'Newest' | 'Oldest' | undefined): { readonly deletePolicy?: 'Newest' | 'Oldest' } =>
  policy === 'Newest' || policy === 'Oldest' ? { deletePolicy: policy } : {};

const convertTaints = ({ taints }: MachineManifest): { readonly taints?: readonly MachineTaint[] } =>
  withoutEmpty({
    taints: taints?.map(({ key, value, effect, propagation }) => ({ key, ...withoutEmpty({ value }), effect, propagation })),
  });

const sortedByName = <K extends Kind>(resources: readonly Resource[], kind: K): readonly Manifests[K][] =>
  ofKind(resources, kind)
    .map(({ name }) => name)
    .toSorted()
    .map((name) => findManifest(resources, kind, name));

/** Converts checked documents to the cluster that they describe. MachineDeployments are sorted by name. */
export const convertCluster = (resources: readonly Resource[]): DesiredCluster => {
  const cluster = findManifest(resources, 'Cluster');
  const network = convertNetwork(cluster);
  const deployments = ofKind(resources, 'MachineDeployment').map(({ name }) => name);
  const desired = {
    name: cluster.metadata.name,
    namespace: cluster.metadata.namespace ?? 'default',
    metadata: convertMetadata(cluster.metadata),
    network,
    controlPlane: convertControlPlane(resources, cluster.spec.controlPlaneRef.name),
    machineDeployments: deployments.toSorted().map((name) => convertDeployment(resources, name)),
    ...defined({ endpoint: convertEndpoint(resources, cluster.spec.infrastructureRef, network) }),
    ...withoutEmpty({ failureDomains: convertFailureDomains(resources, cluster.spec.infrastructureRef) }),
    ...(findResource(resources, 'SSHCluster')?.manifest?.spec?.selfFencing === true && { selfFencing: true as const }),
    ...convertProvided(resources, cluster),
    ...convertBackupSchedule(resources),
    ...convertMaintenanceSchedule(resources),
    ...convertRemediation(resources),
    ...convertAutoscaler(resources),
    ...convertPodEncryption(resources),
    ...defined({ egress: convertEgress(resources), firewall: convertFirewall(resources) }),
    ...withoutEmpty({ rotateKeys: defined(findResource(resources, 'ClusterSafeguards')?.manifest?.spec.rotateKeys ?? {}) }),
    ...withoutEmpty({ runtime: defined(findResource(resources, 'ClusterSafeguards')?.manifest?.spec.runtime ?? {}) }),
    ...defined({ oidc: convertLogin(resources), mirror: convertMirror(resources) }),
    ...withoutEmpty({ checks: sortedByName(resources, 'ClusterCheck').map(convertCheck) }),
    ...withoutEmpty({ drainRules: sortedByName(resources, 'MachineDrainRule').map(convertDrainRule) }),
  };
  return settleCloudProvider(desired, cluster.spec.infrastructureRef.kind === 'OpenStackCluster');
};
