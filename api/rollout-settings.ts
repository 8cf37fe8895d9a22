/**
 * Rollout settings from a manifest. An undefined field means Cluster API's default: RollingUpdate, maxSurge 1, maxUnavailable 0,
 * minReadySeconds 0, progressDeadlineSeconds 600.
 */

/** A number of Machines, or a share of the replicas from "0%" to "100%". */
export type Amount = number | `${number}%`;

/** spec.rollout of a KubeadmControlPlane. */
export type ControlPlaneRollout = {
  /** 1: a new control-plane Machine joins before an old one is removed. 0: an old one is removed first, which needs at least 3 replicas. */
  readonly maxSurge?: 0 | 1;
  /** Once this time (epoch milliseconds) has passed, Slipway replaces all Machines that were created before it. */
  readonly after?: number;
  /** Machines whose certificates expire within this number of days are replaced; at least 7. */
  readonly certificatesExpiryDays?: number;
};

/** spec.rollout of a MachineDeployment. */
export type DeploymentRollout = {
  /** OnDelete: an outdated Machine is replaced only when a user deletes it. */
  readonly strategy?: 'RollingUpdate' | 'OnDelete';
  /** Machines that may exist in addition to the replicas. A percentage is rounded up. */
  readonly maxSurge?: Amount;
  /** Replicas that may be missing during a rollout. A percentage is rounded down. */
  readonly maxUnavailable?: Amount;
  /** Once this time (epoch milliseconds) has passed, Slipway replaces all Machines that were created before it. */
  readonly after?: number;
};
