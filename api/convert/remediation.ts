import { DEFAULT_REMEDIATION } from '../defaults.ts';
import { defined } from '../defined.ts';
import type { DesiredCluster, DesiredControlPlane } from '../desired-cluster.ts';
import { selects } from '../label-selector.ts';
import { listMachineOwners } from '../read/machine-owners.ts';
import type { ProblemDetector } from '../problem-monitors.ts';
import { findResource, ofKind, type Resource } from '../read/read-resources.ts';
import { BUILT_IN_RULES, PAUSED_ANNOTATION, type MachineHealthCheck, type RemediationRule } from '../remediation.ts';
import type { ProblemDetectorManifest } from '../schema/problem-detector.ts';
import { parseDuration } from '../validation/durations.ts';
import { unless, withoutEmpty } from '../generate/without-empty.ts';
import type { Manifests } from '../schema/manifests.ts';

const readSeconds = (duration: string | undefined): number | undefined => {
  const milliseconds = parseDuration(duration ?? '');
  return milliseconds === undefined ? undefined : milliseconds / 1000;
};

/** Returns the remediation settings of a KubeadmControlPlane. */
export const convertControlPlaneRemediation = ({
  remediationStrategy,
}: Manifests['KubeadmControlPlane']['spec']): Pick<DesiredControlPlane, 'remediation'> => {
  const { maxRetry, retryPeriod, minHealthyPeriod } = remediationStrategy ?? {};
  return withoutEmpty({
    remediation: defined({
      maxRetry,
      retryPeriodSeconds: unless(DEFAULT_REMEDIATION.retryPeriodSeconds, readSeconds(retryPeriod)),
      minHealthyPeriodSeconds: unless(DEFAULT_REMEDIATION.minHealthyPeriodSeconds, readSeconds(minHealthyPeriod)),
    }),
  });
};

/** Returns how the Machines of a cluster are remediated: the settings of its RemediationPolicy and its MachineHealthChecks. */
export const convertRemediation = (resources: readonly Resource[]): Pick<DesiredCluster, 'remediation'> => {
  const policy = findResource(resources, 'RemediationPolicy')?.manifest?.spec;
  return withoutEmpty({
    remediation: {
      ...(policy?.remediation === 'off' ? { off: true as const } : {}),
      ...withoutEmpty({ rules: convertRules(policy?.rules ?? []), healthChecks: convertHealthChecks(resources) }),
      ...(policy?.nodeProblemDetector === undefined ? {} : { problemDetector: convertProblemDetector(policy.nodeProblemDetector) }),
    },
  });
};

/** Returns the rules that differ from the built-in ones, sorted by signal. Their order in the manifest has no meaning. */
const convertRules = (rules: NonNullable<Manifests['RemediationPolicy']['spec']['rules']>): readonly RemediationRule[] =>
  rules
    .map(({ signal, action, after, taint }): RemediationRule => ({
      signal,
      action,
      afterSeconds: readSeconds(after) ?? 0,
      ...(taint === undefined ? {} : { taint: { key: taint.key, effect: taint.effect, ...withoutEmpty({ value: taint.value }) } }),
    }))
    .filter((rule) => !isBuiltIn(rule))
    .toSorted((a, b) => (a.signal < b.signal ? -1 : 1));

const isBuiltIn = ({ signal, action, afterSeconds, taint }: RemediationRule): boolean =>
  taint === undefined &&
  BUILT_IN_RULES.some((rule) => rule.signal === signal && rule.action === action && rule.afterSeconds === afterSeconds);

/** Returns the settings of node-problem-detector, with monitors sorted by source. */
const convertProblemDetector = ({ monitors = [] }: ProblemDetectorManifest): ProblemDetector => ({
  monitors: monitors
    .map(({ pluginConfig, rules, ...monitor }) =>
      defined({
        ...monitor,
        pluginConfig: pluginConfig === undefined ? undefined : defined(pluginConfig),
        rules: rules.map((rule) => defined(rule)),
      }),
    )
    .toSorted((a, b) => (a.source < b.source ? -1 : 1)),
});

const convertHealthChecks = (resources: readonly Resource[]): readonly MachineHealthCheck[] => {
  const owners = listMachineOwners(resources);
  return ofKind(resources, 'MachineHealthCheck')
    .flatMap(({ manifest }) => (manifest === undefined || isPaused(manifest) ? [] : [convertHealthCheck(manifest, owners)]))
    .toSorted((a, b) => (a.name < b.name ? -1 : 1));
};

const isPaused = ({ metadata }: Manifests['MachineHealthCheck']): boolean => Object.hasOwn(metadata.annotations ?? {}, PAUSED_ANNOTATION);

const convertHealthCheck = (
  { metadata, spec }: Manifests['MachineHealthCheck'],
  owners: ReturnType<typeof listMachineOwners>,
): MachineHealthCheck => ({
  name: metadata.name,
  owners: owners.filter(({ labels }) => selects(spec.selector, labels)).map(({ role, name }) => ({ role, name })),
  nodeConditions: convertConditions(spec),
  ...defined({
    nodeStartupTimeoutSeconds: unless(DEFAULT_REMEDIATION.nodeStartupTimeoutSeconds, readSeconds(spec.nodeStartupTimeout)),
    maxUnhealthy: spec.maxUnhealthy,
    unhealthyRange: spec.unhealthyRange,
  }),
});

/** Returns the conditions of Nodes, and those of Machines unless they only repeat one of them. */
const convertConditions = (spec: Manifests['MachineHealthCheck']['spec']): MachineHealthCheck['nodeConditions'] => {
  const [ofNodes = [], ofMachines = []] = [spec.unhealthyConditions, spec.unhealthyMachineConditions].map((conditions = []) =>
    conditions.map(({ type, status, timeout }) => ({ type, status, timeoutSeconds: readSeconds(timeout) ?? 0 })),
  );
  const repeated = new Set(ofNodes.map((condition) => JSON.stringify(condition)));
  return [
    ...ofNodes,
    ...ofMachines.map((condition) => ({ ...condition, type: 'Ready' })).filter((each) => !repeated.has(JSON.stringify(each))),
  ];
};
