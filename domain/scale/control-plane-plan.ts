import { failingReasons, type Condition } from '../state/conditions.ts';
import type { RemovalStage } from './plan-removal.ts';

/** Desired size and placement of a control plane. */
export type ControlPlaneGoal = {
  /** Desired number of Machines. Always odd; see checkControlPlaneReplicas. */
  readonly replicas: number;
  /**
   * Number of Machines to keep for now, which differs from `replicas` during a rollout. Undefined: the same as
   * `replicas`.
   */
  readonly target?: number;
  /**
   * Names of the cluster's failure domains for control planes, in the order in which they are filled. Empty if the
   * cluster has none.
   */
  readonly failureDomains: readonly string[];
};

/** A step on a control-plane Machine that does not change etcd's membership and may therefore run in parallel with other steps. */
export type FreeStep =
  /** Runs the part of a join that does not change etcd's membership. */
  | { readonly action: 'prepare'; readonly machine: string; readonly reasons: readonly string[] }
  /** Removes a Machine whose join has not started. */
  | { readonly action: 'discard'; readonly machine: string; readonly reasons: readonly string[] };

/**
 * The next step of the control-plane lane. There is only one at a time.
 * join          the Machine becomes an etcd member; a repeated join continues with the existing member
 * removeMember  removes a member without a Machine, or the learner of a join that has stopped
 * removeMachine removes a Machine from this stage on; the step also does the later stages, and checks etcd before each
 * wait          `checks` have not passed; if there are none, `reasons` name the Machines or steps to wait for
 * stop          no step can help, so a person has to decide
 */
export type QuorumStep = { readonly reasons: readonly string[] } & (
  | { readonly action: 'join'; readonly machine: string }
  | { readonly action: 'removeMember'; readonly memberId: string }
  | { readonly action: 'removeMachine'; readonly machine: string; readonly stage: Exclude<RemovalStage['stage'], 'wait'> }
  | { readonly action: 'wait'; readonly checks: readonly Condition[] }
  | { readonly action: 'stop' | 'done' }
);

export type ControlPlanePlan = { readonly free: readonly FreeStep[]; readonly next: QuorumStep };

export function waitForChecks(...checks: readonly Condition[]): QuorumStep {
  return { action: 'wait', checks, reasons: failingReasons(checks) };
}

export function waitBecause(...reasons: readonly string[]): QuorumStep {
  return { action: 'wait', checks: [], reasons };
}
