/** How unhealthy Machines are remediated, as set in a manifest. Plain JSON, like all of a DesiredCluster. */
import type { ProblemDetector } from './problem-monitors.ts';
import type { Amount } from './rollout-settings.ts';
import type { Taint } from './taint.ts';

/** Actions of a remediation, cheapest first. */
export const REMEDIATION_ACTIONS = ['restart', 'reprovision', 'breakfix'] as const;
export type RemediationAction = (typeof REMEDIATION_ACTIONS)[number];

/**
 * Reason to remediate a Machine. Either a condition of its Node ("Ready=Unknown"), a finding about the machine
 * (MachineStopped, MachineGone, NodeGone, APIServerDown, LivenessProbeFailed), or an alert of Prometheus ("alert/KubeNodeNotReady").
 */
export type Signal = string;

/** Signal of a Machine that fails a liveness probe of its host's pool. */
export const PROBE_FAILED = 'LivenessProbeFailed';

/** A remediation rule: the first action for a health signal, and how long the signal must last before that action starts. */
export type RemediationRule = {
  readonly signal: Signal;
  /** The first remediation action for the health signal. 'ignore': the signal causes no remediation. */
  readonly action: RemediationAction | 'ignore';
  readonly afterSeconds: number;
  /** Taint that Slipway sets on the Node while the health signal lasts. */
  readonly taint?: Taint;
};

/**
 * A KubeadmControlPlane or MachineDeployment that a MachineHealthCheck covers. Its Machines share their labels, so the selector matches
 * either all of them or none.
 */
export type HealthCheckedOwner = { readonly role: 'control-plane' | 'worker'; readonly name: string };

/** Annotation of a MachineHealthCheck that switches it off, as in Cluster API. */
export const PAUSED_ANNOTATION = 'cluster.x-k8s.io/paused';

export type MachineHealthCheck = {
  readonly name: string;
  readonly owners: readonly HealthCheckedOwner[];
  /** Conditions of a Node, each of which makes its Machine unhealthy. If empty, only the built-in rules apply. */
  readonly nodeConditions: readonly {
    readonly type: string;
    readonly status: 'True' | 'False' | 'Unknown';
    readonly timeoutSeconds: number;
  }[];
  /** Seconds in which a new Machine's Node must appear. 0: no limit; undefined: 600. */
  readonly nodeStartupTimeoutSeconds?: number;
  /** Machines are remediated only while at most this many are unhealthy; undefined: no limit. */
  readonly maxUnhealthy?: Amount;
  /**
   * Machines are remediated only while the number of unhealthy ones is in this range, limits included. Overrides
   * maxUnhealthy.
   */
  readonly unhealthyRange?: { readonly min: number; readonly max: number };
};

/** Remediation settings of a KubeadmControlPlane. */
export type ControlPlaneRemediation = {
  /** How many times remediation retries when the replacement Machine fails too; undefined: 3. */
  readonly maxRetry?: number;
  /** Seconds to wait before a failed replacement is replaced; undefined: 0. */
  readonly retryPeriodSeconds?: number;
  /** Seconds after a remediation from which a new failure no longer counts as a retry; undefined: 3600. */
  readonly minHealthyPeriodSeconds?: number;
};

export type DesiredRemediation = {
  /** True if automatic remediation is switched off. */
  readonly off?: true;
  /** Rules of the RemediationPolicy. Each replaces the built-in rule for its signal. */
  readonly rules?: readonly RemediationRule[];
  /** The cluster's MachineHealthChecks, sorted by name. */
  readonly healthChecks?: readonly MachineHealthCheck[];
  /** Settings of node-problem-detector; undefined: it does not run. */
  readonly problemDetector?: ProblemDetector;
};

const seconds = { atOnce: 0, short: 10, while: 120, lasting: 300, long: 1800 } as const;

/**
 * Default remediation rules. Hardware, kernel and file system faults keep the machine for inspection ('breakfix'), because a restart would
 * hide the evidence. A deleted Node gets a new Machine, because a restart would not restore kubeadm's labels and taints.
 */
export const BUILT_IN_RULES: readonly RemediationRule[] = [
  { signal: 'MachineStopped', action: 'restart', afterSeconds: seconds.atOnce },
  { signal: 'MachineGone', action: 'reprovision', afterSeconds: seconds.atOnce },
  { signal: 'NodeGone', action: 'reprovision', afterSeconds: seconds.atOnce },
  // The delay before remediation is short, because Kubernetes already waits 50 s before it sets Ready=Unknown.
  { signal: 'Ready=Unknown', action: 'restart', afterSeconds: seconds.short },
  { signal: 'Ready=False', action: 'restart', afterSeconds: seconds.lasting },
  { signal: 'APIServerDown', action: 'restart', afterSeconds: seconds.while },
  { signal: PROBE_FAILED, action: 'restart', afterSeconds: seconds.while },
  // A flapping Node alternates between ready and not ready. It is replaced, because a restart would only be one more flap.
  { signal: 'Flapping=True', action: 'reprovision', afterSeconds: seconds.atOnce },
  { signal: 'KubeletUnhealthy=True', action: 'restart', afterSeconds: seconds.short },
  { signal: 'ContainerRuntimeUnhealthy=True', action: 'restart', afterSeconds: seconds.short },
  { signal: 'FrequentKubeletRestart=True', action: 'reprovision', afterSeconds: seconds.atOnce },
  { signal: 'FrequentContainerdRestart=True', action: 'reprovision', afterSeconds: seconds.atOnce },
  { signal: 'CorruptDockerOverlay2=True', action: 'reprovision', afterSeconds: seconds.atOnce },
  { signal: 'ReadonlyFilesystem=True', action: 'breakfix', afterSeconds: seconds.atOnce },
  { signal: 'XfsShutdown=True', action: 'breakfix', afterSeconds: seconds.atOnce },
  { signal: 'KernelDeadlock=True', action: 'breakfix', afterSeconds: seconds.atOnce },
  { signal: 'CperHardwareErrorFatal=True', action: 'breakfix', afterSeconds: seconds.atOnce },
  { signal: 'DiskPressure=True', action: 'breakfix', afterSeconds: seconds.long },
  // Remediation for the following alerts starts at once, because Prometheus has already waited 15 minutes before it fires them.
  { signal: 'alert/KubeNodeNotReady', action: 'restart', afterSeconds: seconds.atOnce },
  { signal: 'alert/KubeNodeUnreachable', action: 'restart', afterSeconds: seconds.atOnce },
  { signal: 'alert/NodeRAIDDegraded', action: 'breakfix', afterSeconds: seconds.atOnce },
  { signal: 'alert/NodeRAIDDiskFailure', action: 'breakfix', afterSeconds: seconds.atOnce },
  // The kubelet itself handles a lack of memory or process IDs by evicting Pods, so it causes no remediation.
  { signal: 'MemoryPressure=True', action: 'ignore', afterSeconds: seconds.atOnce },
  { signal: 'PIDPressure=True', action: 'ignore', afterSeconds: seconds.atOnce },
];
