import type { ApprovalGate } from '../../api/approval-gates.ts';
import type { MachineRole } from './machine.ts';

/**
 * A person's pause of one owner's rollout. The role is included because a control plane and a MachineDeployment may
 * have the same name. `at` is epoch milliseconds, workflow time.
 */
export type RolloutPause = {
  readonly owner: string;
  readonly role: MachineRole;
  readonly actor: string;
  readonly at: number;
  readonly reason?: string;
};
export type RolloutApproval = {
  readonly gate: ApprovalGate;
  readonly rollout: string;
  readonly actor: string;
  readonly at: number;
  readonly reason: string;
};

/** Journal entry for a user's pause, resume, approval or annotation. `at` is epoch milliseconds, workflow time. */
export type RolloutRequest = {
  /** ID of the journal entry, made of the current operation's ID and a per-cluster counter, for example "demo-apply-3/word-2". */
  readonly id: string;
  readonly operation: string;
  readonly at: number;
  readonly actor: string;
  /** What the user's command applied to: "machinedeployment/demo-md-0", "cluster/demo", or the name of a Machine. */
  readonly subject: string;
  /** The user's command, for example "pause", "rollout resume", "approve control-plane" or "annotate cluster.x-k8s.io/delete-machine". */
  readonly action: string;
  readonly reason?: string;
};

/** Pauses, approvals and choices of in-place upgrades for a cluster's rollouts. */
export type RolloutControl = {
  readonly paused?: readonly RolloutPause[];
  readonly approvals?: readonly RolloutApproval[];
  /**
   * The control planes and MachineDeployments that the given rollout upgrades in place, for example "machinedeployment/demo-md-0".
   * `inPlace` lists those without a free host for a replacement. `preferred` lists those whose Machines hold data or whose manifest asks
   * for an upgrade in place. `ways` is undefined until free hosts are counted.
   */
  readonly ways?: { readonly rollout: string; readonly inPlace: readonly string[]; readonly preferred?: readonly string[] };
  /** Names of the pools whose surplus workers stay until those of other pools are available; see hand-over.ts. */
  readonly handOvers?: readonly string[];
  /** Users' commands to pause, resume, approve or annotate: `count` is their number so far, `unsaved` lists those not yet in the journal. */
  readonly said?: { readonly count: number; readonly unsaved: readonly RolloutRequest[] };
};
