import type { ClusterIncarnation } from '../../domain/journal/journal-page.ts';
import type { PhaseRecord } from '../../domain/state/step.ts';
import type { ExplainedWait } from '../../domain/holds/explained-wait.ts';

/**
 * Outcome of a command or step in `slipway history`.
 * - accepted: the command's end was not recorded, because Temporal's database was lost
 * - blocked: all retries failed, and the user must decide
 * - cancelled: stopped by the user, or superseded by a newer command
 * - failed: given up or undone
 */
export type HistoryOutcome = 'accepted' | 'running' | 'done' | 'blocked' | 'cancelled' | 'failed';

/** One line of `slipway history`: a user's command with its result, a step, or an outage. Times are epoch milliseconds of the workflow's clock. */
export type HistoryItem = {
  readonly id: string;
  readonly kind: 'command' | 'step' | 'outage';
  readonly operation: string;
  /**
   * What the item is about: "cluster/demo", the name of a Machine such as "demo-md-0-x2f9k", or a part of the cluster
   * such as "infrastructure".
   */
  readonly subject: string;
  /** Verb of a command, such as "scale", or kind of a step such as "JoinWorker". */
  readonly action: string;
  /** Who requested the command; for a step, who requested its operation. */
  readonly actor?: string;
  readonly reason: string;
  /** For a command: its changes, one per line. */
  readonly changes?: readonly string[];
  readonly startedAt: number;
  readonly endedAt?: number;
  /** Highest number of attempts of any activity in the step, or of kubeadm if that is more. */
  readonly attempts?: number;
  readonly outcome: HistoryOutcome;
  readonly evidence?: string;
  readonly phases: readonly PhaseRecord<string>[];
};

export type ClusterHistory = {
  readonly name: string;
  readonly uid: string;
  readonly clusters: readonly ClusterIncarnation[];
  /** Commands and steps, sorted by start, newest last. */
  readonly items: readonly HistoryItem[];
  /** Number of older journal entries that were not fetched. */
  readonly earlier: number;
  /** Time at which the history was fetched, in epoch milliseconds. Durations of running items end here. */
  readonly at: number;
  /** What the cluster's operations currently wait for, and why; undefined if the cluster no longer exists. */
  readonly waits?: readonly ExplainedWait[];
};
