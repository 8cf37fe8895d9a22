import { AUTOSCALER_SETTINGS, type DesiredAutoscaler } from '../autoscaler.ts';
import type { DesiredCluster } from '../desired-cluster.ts';
import type { Kind } from '../kinds.ts';
import { CONTROL_PLANE_LABEL, DEPLOYMENT_LABEL } from '../machine-labels.ts';
import type { MachineHealthCheck } from '../remediation.ts';
import { writeSeconds } from '../validation/durations.ts';
import type { Fields } from './generated-forms.ts';
import { asDuration, type WriteSecret, type Written } from './written.ts';
import { cores, gibibytes, ratio } from '../quantity.ts';

/** Writes the documents that say how Slipway looks after a cluster. */
export const writePolicies = (cluster: DesiredCluster, secret: WriteSecret): readonly Written[] => {
  const { name: clusterName, backupSchedule: backups, remediation = {}, oidc, mirror, checks = [], drainRules = [] } = cluster;
  const own = (kind: Kind, spec: Fields | undefined, name = clusterName): readonly Written[] =>
    spec === undefined ? [] : [{ kind, name, body: { spec: { clusterName, ...spec } } }];
  const { healthChecks = [], ...policy } = remediation;
  return [
    ...own(
      'BackupSchedule',
      backups && {
        schedule: backups.cron,
        timeZone: backups.timeZone,
        keep: backups.keep,
        maxAge: asDuration(backups.maxAgeMs),
        catchupWindow: asDuration(backups.catchupWindowMs),
        drillEvery: asDuration(backups.drillEveryMs),
        paused: backups.paused,
      },
      backups?.name,
    ),
    ...own('ClusterSafeguards', writeSafeguards(cluster)),
    ...own('MaintenanceSchedule', cluster.maintenanceSchedule),
    ...own(
      'RemediationPolicy',
      Object.keys(policy).length === 0
        ? undefined
        : {
            remediation: policy.off && 'off',
            rules: policy.rules?.map(({ afterSeconds, ...rule }) => ({ ...rule, after: writeSeconds(afterSeconds) })),
            nodeProblemDetector: policy.problemDetector,
          },
    ),
    ...healthChecks.flatMap((check) => own('MachineHealthCheck', writeHealthCheck(cluster, check), check.name)),
    ...own('ClusterAutoscaler', cluster.autoscaler && writeAutoscaler(cluster.autoscaler)),
    ...own('ClusterLogin', oidc && { ...oidc, clientSecret: oidc.clientSecret && secret(oidc.clientSecret) }),
    ...own('ClusterMirror', mirror && { changes: Object.entries(mirror.changes).map(([name, bounds]) => ({ name, ...bounds })) }),
    ...checks.flatMap(({ name, timeoutMs, ...check }) => own('ClusterCheck', { ...check, timeout: asDuration(timeoutMs) }, name)),
    ...drainRules.map(({ name, behavior, order, ...selectors }): Written => {
      return { kind: 'MachineDrainRule', name, body: { spec: { drain: { behavior, order }, ...selectors } } };
    }),
  ];
};

/** Leaves out the number of the key for Secrets, which an apply keeps. */
const writeSafeguards = ({ controlPlane, firewall, podEncryption, rotateKeys, runtime }: DesiredCluster): Fields => {
  const { isOff, ...networks } = firewall ?? {};
  return {
    ...controlPlane.safeguards,
    firewall: firewall && isOff !== true,
    ...networks,
    podEncryption: podEncryption === undefined || podEncryption === 'auto' ? undefined : podEncryption === 'on',
    rotateKeys,
    runtime,
  };
};

const writeHealthCheck = ({ machineDeployments }: DesiredCluster, check: MachineHealthCheck): Fields => {
  const { owners, nodeConditions: unhealthyNodeConditions, nodeStartupTimeoutSeconds, maxUnhealthy, unhealthyRange: range } = check;
  const others = machineDeployments
    .map(({ name }) => name)
    .filter((name) => !owners.some((each) => each.role === 'worker' && each.name === name));
  const matchExpressions = [
    ...(owners.some(({ role }) => role === 'control-plane') ? [] : [{ key: CONTROL_PLANE_LABEL, operator: 'DoesNotExist' }]),
    ...(others.length === 0 ? [] : [{ key: DEPLOYMENT_LABEL, operator: 'NotIn', values: others }]),
  ];
  return {
    selector:
      matchExpressions.length === 0
        ? { matchExpressions: [{ key: 'cluster.x-k8s.io/cluster-name', operator: 'Exists' }] }
        : { matchExpressions },
    checks: { unhealthyNodeConditions, nodeStartupTimeoutSeconds },
    remediation: { triggerIf: { unhealthyLessThanOrEqualTo: maxUnhealthy, unhealthyInRange: range && `[${range.min}-${range.max}]` } },
  };
};

const writeAutoscaler = ({ coresTotal: cpu, memoryTotal: memory, ...settings }: DesiredAutoscaler): Fields => ({
  ...Object.fromEntries(
    Object.entries(settings).map(([name, value]) => [name, name in AUTOSCALER_SETTINGS.times ? asDuration(Number(value)) : value]),
  ),
  coresTotal: cpu && `${ratio(cpu.min, cores(1))}:${ratio(cpu.max, cores(1))}`,
  memoryTotal: memory && `${ratio(memory.min, gibibytes(1))}:${ratio(memory.max, gibibytes(1))}`,
});
