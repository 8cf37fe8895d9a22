import type { ClusterState } from '../../domain/state/cluster-state.ts';

/** A running workflow that an older Slipway version started. This version cannot replay its history. */
export type OlderWorkflow = { readonly workflowId: string; readonly runId: string; readonly type: string };

export interface OlderWorkflows {
  /** Finds all running workflows that an older Slipway version started. */
  find(): Promise<readonly OlderWorkflow[]>;
  /** Returns the last recorded state of the cluster, or undefined if its workflow never accepted a manifest. */
  readState(run: OlderWorkflow): Promise<ClusterState | undefined>;
  /** Terminates the running workflow with this ID. */
  end(workflowId: string): Promise<void>;
  /** Atomically replaces an older version's workflow run with a new one, which starts from `state`, or else from the old run's input. */
  beginAnew(run: OlderWorkflow, state?: ClusterState): Promise<void>;
}
