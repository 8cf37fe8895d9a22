import type { Operation } from '../state/operation.ts';

/** How long Slipway waits for a problem to pass before it sends a notice to people. */
export const patienceMs = 5 * 60_000;

/**
 * Blocked     the retries of an operation are used up
 * Cancelled   a person cancelled an operation before it was finished
 * Paused      a person paused the cluster
 * QuorumLost  etcd has no majority
 * APISilent   the API server does not answer, although etcd may have its majority
 * HeldUp      a preflight check, a gate or a person holds a change of one owner
 * RepairHeld  a Machine is unhealthy, and its remediation does not begin yet
 * Breakfix    a Machine was taken out of service for a person to examine
 * NotManaged  the cluster workflow cannot do its own work
 * HostAway    no worker of the cluster's provider host runs
 * Draining    a removal waits for Pods or volumes
 */
export type WaitingKind =
  | 'Blocked'
  | 'Cancelled'
  | 'Paused'
  | 'QuorumLost'
  | 'APISilent'
  | 'HeldUp'
  | 'RepairHeld'
  | 'Breakfix'
  | 'NotManaged'
  | 'HostAway'
  | 'Draining';

/** An operation, rollout, remediation or other work of a cluster that cannot continue now, and why. Times are epoch milliseconds. */
export type Waiting = {
  readonly kind: WaitingKind;
  /**
   * Identifies the wait together with `kind`: an operation's ID, the name of a Machine, or an owner such as
   * "machinedeployment/demo-md-0".
   */
  readonly subject: string;
  readonly operation?: Pick<Operation, 'id' | 'verb' | 'actor'>;
  /** What is waiting, for example "the remediation of Machine demo-md-0-x2f9k". */
  readonly what: string;
  /** Why the work cannot continue, one reason per line. */
  readonly why: readonly string[];
  /** When the wait began (epoch milliseconds). Undefined: not known. */
  readonly since?: number;
  /** What has to happen first, worded to complete the sentence "It waits for …". Undefined if `why` already says it. */
  readonly waitsFor?: string;
  /** True if the wait ends only after a person has acted. */
  readonly person?: true;
  /** When the wait ends by itself (epoch milliseconds). Undefined: it does not end at a known time. */
  readonly until?: number;
  /** Commands that Slipway accepts in this state, the most useful first. */
  readonly next: readonly string[];
  /**
   * When Slipway sends a notice about this wait (epoch milliseconds). Undefined: never, because the wait ends by itself or a person chose
   * it.
   */
  readonly tellAt?: number;
};

/** Returns all lines that explain a wait: its reasons, and what has to happen before it continues. */
export function explainWait({ why, waitsFor }: Pick<Waiting, 'why' | 'waitsFor'>): readonly string[] {
  return waitsFor === undefined ? why : [...why, `It waits for ${waitsFor}`];
}
