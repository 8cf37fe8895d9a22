import { z } from 'zod';
import type { BackupRetention, BackupSchedule } from '../../api/backup-schedule.ts';
import type { ClusterCheck, ObjectQuery } from '../../api/cluster-check.ts';
import type { ClusterEgress, EgressProxy, Registry } from '../../api/cluster-egress.ts';
import type { ClusterMirror, ReplicaBounds } from '../../api/cluster-mirror.ts';
import type {
  ClusterNetwork,
  DeletionPolicy,
  DeliveredResource,
  DesiredCluster,
  DesiredControlPlane,
  DesiredEndpoint,
  DesiredMachineDeployment,
  FailureDomain,
  Metadata,
  ProvidedKeyPair,
  ProvidedPki,
  ResourceSet,
} from '../../api/desired-cluster.ts';
import type { DrainRule } from '../../api/drain-rule.ts';
import type { FetchedChart, HelmOptions, HelmRelease } from '../../api/helm-release.ts';
import type { Blackout, MaintenanceSchedule, MaintenanceWindow } from '../../api/maintenance-schedule.ts';
import type { OidcLogin } from '../../api/oidc-login.ts';
import type { ProblemDetector, ProblemMonitor, ProblemRule } from '../../api/problem-monitors.ts';
import type {
  ControlPlaneRemediation,
  DesiredRemediation,
  HealthCheckedOwner,
  MachineHealthCheck,
  RemediationRule,
} from '../../api/remediation.ts';
import type { ControlPlaneRollout, DeploymentRollout } from '../../api/rollout-settings.ts';
import type { RotateKeys, Rotations } from '../../api/rotate-keys.ts';
import type { Runtime } from '../../api/runtime.ts';
import type { Firewall } from '../../api/safeguards.ts';
import { desiredAutoscaler } from './autoscaler-settings.ts';
import { amount, labelSelector, secretValue, taint } from './common.ts';
import {
  bootstrapSpec,
  clusterConfiguration,
  hostImage,
  kubeadmCommand,
  machineInfrastructure,
  machineTaint,
  nodeRegistration,
  safeguards,
} from './machine-template.ts';
import { flag, lines, objectOf, texts } from './parts.ts';

const metadata = objectOf<Metadata>()({ labels: texts, annotations: texts });

const clusterNetwork = objectOf<ClusterNetwork>()({
  podCIDR: z.string(),
  podCIDRLeftOut: flag,
  serviceCIDR: z.string(),
  serviceDomain: z.string(),
  apiServerPort: z.number(),
  kubeProxyMode: z.literal('nftables').exactOptional(),
});

const controlPlaneRollout = objectOf<ControlPlaneRollout>()({
  maxSurge: z.union([z.literal(0), z.literal(1)]).exactOptional(),
  after: z.number().exactOptional(),
  certificatesExpiryDays: z.number().exactOptional(),
});

const controlPlaneRemediation = objectOf<ControlPlaneRemediation>()({
  maxRetry: z.number().exactOptional(),
  retryPeriodSeconds: z.number().exactOptional(),
  minHealthyPeriodSeconds: z.number().exactOptional(),
});

const deletionPolicy = objectOf<DeletionPolicy>()({
  drainTimeoutMs: z.number().exactOptional(),
  volumeDetachTimeoutMs: z.number().exactOptional(),
  nodeDeletionTimeoutMs: z.number().exactOptional(),
});

const desiredControlPlane = objectOf<DesiredControlPlane>()({
  name: z.string(),
  metadata: metadata.exactOptional(),
  replicas: z.number(),
  replicasLeftOut: flag,
  version: z.string(),
  machineMetadata: metadata,
  machineNaming: z.string().exactOptional(),
  rollout: controlPlaneRollout.exactOptional(),
  remediation: controlPlaneRemediation.exactOptional(),
  deletion: deletionPolicy.exactOptional(),
  taints: z.array(machineTaint).exactOptional(),
  infrastructure: machineInfrastructure,
  clusterConfiguration,
  initNodeRegistration: nodeRegistration,
  joinNodeRegistration: nodeRegistration,
  init: kubeadmCommand.exactOptional(),
  join: kubeadmCommand.exactOptional(),
  bootstrap: bootstrapSpec,
  hostImage: hostImage.exactOptional(),
  safeguards: safeguards.exactOptional(),
  secretsKey: z.number().exactOptional(),
});

const deploymentRollout = objectOf<DeploymentRollout>()({
  strategy: z.enum(['RollingUpdate', 'OnDelete']).exactOptional(),
  maxSurge: amount.exactOptional(),
  maxUnavailable: amount.exactOptional(),
  after: z.number().exactOptional(),
});

const desiredMachineDeployment = objectOf<DesiredMachineDeployment>()({
  name: z.string(),
  metadata: metadata.exactOptional(),
  replicas: z.number(),
  replicasLeftOut: flag,
  version: z.string(),
  machineMetadata: metadata,
  machineNaming: z.string().exactOptional(),
  rollout: deploymentRollout.exactOptional(),
  maxInFlight: amount.exactOptional(),
  minReadySeconds: z.number().exactOptional(),
  progressDeadlineSeconds: z.number().exactOptional(),
  deletion: deletionPolicy.exactOptional(),
  deletePolicy: z.enum(['Newest', 'Oldest']).exactOptional(),
  taints: z.array(machineTaint).exactOptional(),
  infrastructure: machineInfrastructure,
  nodeRegistration,
  join: kubeadmCommand.exactOptional(),
  failureDomain: z.string().exactOptional(),
  bootstrap: bootstrapSpec,
  hostImage: hostImage.exactOptional(),
  safeguards: safeguards.exactOptional(),
});

const desiredEndpoint = objectOf<DesiredEndpoint>()({
  host: z.string().exactOptional(),
  port: z.number(),
  ordered: z.strictObject({ pool: z.string(), replicas: z.number() }).exactOptional(),
  onControlPlanes: z.strictObject({ virtualRouterID: z.number() }).exactOptional(),
  loadBalancer: z.strictObject({ hosts: lines, virtualRouterID: z.number() }).exactOptional(),
});

const failureDomain = objectOf<FailureDomain>()({ name: z.string(), controlPlane: z.boolean(), attributes: texts.exactOptional() });

const deliveredResource = objectOf<DeliveredResource>()({ kind: z.enum(['ConfigMap', 'Secret']), name: z.string(), content: secretValue });

export const resourceSet = objectOf<ResourceSet>()({
  name: z.string(),
  strategy: z.enum(['ApplyOnce', 'Reconcile']),
  resources: z.array(deliveredResource),
  afterCharts: flag,
});

export const helmOptions = objectOf<HelmOptions>()({
  disableHooks: flag,
  wait: flag,
  waitForJobs: flag,
  atomic: flag,
  skipCRDs: flag,
  disableOpenAPIValidation: flag,
  takeOwnership: flag,
  timeoutMs: z.number().exactOptional(),
  install: z.strictObject({ createNamespace: z.literal(false) }).exactOptional(),
  upgrade: z
    .strictObject({
      force: flag,
      reuseValues: flag,
      resetThenReuseValues: flag,
      cleanupOnFail: flag,
      maxHistory: z.number().exactOptional(),
    })
    .exactOptional(),
  uninstall: z.strictObject({ keepHistory: flag, description: z.string().exactOptional() }).exactOptional(),
});

const fetchedChart = objectOf<FetchedChart>()({
  version: z.string(),
  digest: z.string(),
  bytes: z.number(),
  archive: secretValue,
  kubeVersion: z.string().exactOptional(),
  unsupported: z.string().exactOptional(),
  valuesFingerprint: z.string(),
});

const helmRelease = objectOf<HelmRelease>()({
  name: z.string(),
  releaseName: z.string(),
  namespace: z.string(),
  repoURL: z.string(),
  chartName: z.string(),
  version: z.string().exactOptional(),
  valuesTemplate: secretValue.exactOptional(),
  templateObjects: secretValue.exactOptional(),
  reconcileStrategy: z.literal('InstallOnce').exactOptional(),
  options: helmOptions,
  credentials: secretValue.exactOptional(),
  caCertificates: secretValue.exactOptional(),
  insecureSkipTLSVerify: flag,
  order: z.number().exactOptional(),
  network: flag,
  cloudController: flag,
  namespaceLabels: texts.exactOptional(),
  fetched: fetchedChart.exactOptional(),
});

const providedKeyPair = objectOf<ProvidedKeyPair>()({ certificate: secretValue, privateKey: secretValue });

const providedPki = objectOf<ProvidedPki>()({
  ca: providedKeyPair.exactOptional(),
  etcd: providedKeyPair.exactOptional(),
  proxy: providedKeyPair.exactOptional(),
  sa: providedKeyPair.exactOptional(),
  validityDays: z.number().exactOptional(),
});

const backupRetention = objectOf<BackupRetention>()({ last: z.number(), hourly: z.number(), daily: z.number() });

export const backupSchedule = objectOf<BackupSchedule>()({
  name: z.string(),
  cron: z.string(),
  timeZone: z.string().exactOptional(),
  keep: backupRetention,
  maxAgeMs: z.number(),
  catchupWindowMs: z.number(),
  drillEveryMs: z.number().exactOptional(),
  paused: flag,
});

const maintenanceWindow = objectOf<MaintenanceWindow>()({
  days: z.array(z.enum(['sun', 'mon', 'tue', 'wed', 'thu', 'fri', 'sat'])),
  start: z.string(),
  end: z.string(),
});

const blackout = objectOf<Blackout>()({ from: z.string(), to: z.string() });

const maintenanceSchedule = objectOf<MaintenanceSchedule>()({
  timeZone: z.string().exactOptional(),
  windows: z.array(maintenanceWindow).exactOptional(),
  blackouts: z.array(blackout).exactOptional(),
});

const remediationRule = objectOf<RemediationRule>()({
  signal: z.string(),
  action: z.enum(['restart', 'reprovision', 'breakfix', 'ignore']),
  afterSeconds: z.number(),
  taint: taint.exactOptional(),
});

const healthCheckedOwner = objectOf<HealthCheckedOwner>()({ role: z.enum(['control-plane', 'worker']), name: z.string() });

const machineHealthCheck = objectOf<MachineHealthCheck>()({
  name: z.string(),
  owners: z.array(healthCheckedOwner),
  nodeConditions: z.array(z.strictObject({ type: z.string(), status: z.enum(['True', 'False', 'Unknown']), timeoutSeconds: z.number() })),
  nodeStartupTimeoutSeconds: z.number().exactOptional(),
  maxUnhealthy: amount.exactOptional(),
  unhealthyRange: z.strictObject({ min: z.number(), max: z.number() }).exactOptional(),
});

const problemRule = objectOf<ProblemRule>()({
  type: z.enum(['permanent', 'temporary']),
  condition: z.string().exactOptional(),
  reason: z.string(),
  pattern: z.string().exactOptional(),
  patternGeneratedMessageSuffix: z.string().exactOptional(),
  path: z.string().exactOptional(),
  args: lines.exactOptional(),
  timeout: z.string().exactOptional(),
});

const problemMonitor = objectOf<ProblemMonitor>()({
  plugin: z.enum(['custom', 'kmsg', 'filelog']),
  pluginConfig: z.record(z.string(), z.union([z.boolean(), z.string(), z.number()])).exactOptional(),
  source: z.string(),
  logPath: z.string().exactOptional(),
  lookback: z.string().exactOptional(),
  delay: z.string().exactOptional(),
  bufferSize: z.number().exactOptional(),
  skipList: lines.exactOptional(),
  metricsReporting: z.boolean().exactOptional(),
  conditions: z.array(z.strictObject({ type: z.string(), reason: z.string(), message: z.string() })),
  rules: z.array(problemRule),
});

const problemDetector = objectOf<ProblemDetector>()({ monitors: z.array(problemMonitor) });

const desiredRemediation = objectOf<DesiredRemediation>()({
  off: flag,
  rules: z.array(remediationRule).exactOptional(),
  healthChecks: z.array(machineHealthCheck).exactOptional(),
  problemDetector: problemDetector.exactOptional(),
});

const egressProxy = objectOf<EgressProxy>()({ url: z.string(), noProxy: lines, credentials: secretValue.exactOptional() });

const registry = objectOf<Registry>()({
  host: z.string(),
  mirrors: lines,
  credentials: secretValue.exactOptional(),
  caCertificates: secretValue.exactOptional(),
  insecureSkipVerify: flag,
});

const clusterEgress = objectOf<ClusterEgress>()({
  proxy: egressProxy.exactOptional(),
  caCertificates: secretValue.exactOptional(),
  registries: z.array(registry),
});

const firewall = objectOf<Firewall>()({ isOff: flag, trustedNetworks: lines.exactOptional(), apiNetworks: lines.exactOptional() });

const rotateKeys = objectOf<RotateKeys>()({
  ca: z.number().exactOptional(),
  etcdCa: z.number().exactOptional(),
  frontProxyCa: z.number().exactOptional(),
  serviceAccount: z.number().exactOptional(),
  ssh: z.number().exactOptional(),
  all: z.number().exactOptional(),
  secrets: z.number().exactOptional(),
  restartPods: z.boolean().exactOptional(),
});

const runtime = objectOf<Runtime>()({
  containerd: z.string().exactOptional(),
  runc: z.string().exactOptional(),
  cniPlugins: z.string().exactOptional(),
});

const oidcLogin = objectOf<OidcLogin>()({
  issuerURL: z.string(),
  clientID: z.string(),
  clientSecret: secretValue.exactOptional(),
  certificateAuthority: z.string().exactOptional(),
  usernameClaim: z.string(),
  usernamePrefix: z.string(),
  groupsClaim: z.string(),
  groupsPrefix: z.string(),
  requiredClaims: texts.exactOptional(),
  extraScopes: lines.exactOptional(),
});

const replicaBounds = objectOf<ReplicaBounds>()({ minReplicas: z.number(), maxReplicas: z.number() });

const clusterMirror = objectOf<ClusterMirror>()({ changes: z.record(z.string(), replicaBounds) });

const objectQuery = objectOf<ObjectQuery>()({
  apiVersion: z.string(),
  kind: z.string(),
  namespace: z.string().exactOptional(),
  name: z.string().exactOptional(),
  selector: labelSelector.exactOptional(),
});

const clusterCheck = objectOf<ClusterCheck>()({ name: z.string(), objects: objectQuery, expression: z.string(), timeoutMs: z.number() });

const drainRule = objectOf<DrainRule>()({
  name: z.string(),
  behavior: z.enum(['Drain', 'Skip', 'WaitCompleted']),
  order: z.number().exactOptional(),
  machines: z.array(z.strictObject({ selector: labelSelector.optional(), clusterSelector: labelSelector.optional() })).exactOptional(),
  pods: z.array(z.strictObject({ selector: labelSelector.optional(), namespaceSelector: labelSelector.optional() })).exactOptional(),
});

export const desiredCluster = objectOf<DesiredCluster>()({
  name: z.string(),
  namespace: z.string(),
  metadata,
  network: clusterNetwork,
  controlPlane: desiredControlPlane,
  machineDeployments: z.array(desiredMachineDeployment),
  endpoint: desiredEndpoint.exactOptional(),
  failureDomains: z.array(failureDomain).exactOptional(),
  resourceSets: z.array(resourceSet).exactOptional(),
  helmReleases: z.array(helmRelease).exactOptional(),
  networkAddon: z.literal('provided').exactOptional(),
  pki: providedPki.exactOptional(),
  backupSchedule: backupSchedule.exactOptional(),
  maintenanceSchedule: maintenanceSchedule.exactOptional(),
  remediation: desiredRemediation.exactOptional(),
  autoscaler: desiredAutoscaler.exactOptional(),
  egress: clusterEgress.exactOptional(),
  firewall: firewall.exactOptional(),
  podEncryption: z.enum(['on', 'off', 'auto']).exactOptional(),
  selfFencing: z.literal(true).exactOptional(),
  rotateKeys: rotateKeys.exactOptional(),
  secretsSeed: z.number().exactOptional(),
  runtime: runtime.exactOptional(),
  oidc: oidcLogin.exactOptional(),
  mirror: clusterMirror.exactOptional(),
  checks: z.array(clusterCheck).exactOptional(),
  drainRules: z.array(drainRule).exactOptional(),
  transitionVariables: secretValue.exactOptional(),
});

export const rotations = objectOf<Rotations>()({
  ca: z.number().exactOptional(),
  etcdCa: z.number().exactOptional(),
  frontProxyCa: z.number().exactOptional(),
  serviceAccount: z.number().exactOptional(),
  ssh: z.number().exactOptional(),
});
