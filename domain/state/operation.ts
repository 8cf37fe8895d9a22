import type { Evidence } from './evidence.ts';
import {
  type OperationVerb,
  followsSpecification,
  hasRank,
  isOperationVerb,
  operationKind,
  isRollout,
  type OperationKind,
} from './operation-kinds.ts';
import { isOwnFailure } from './own-failures.ts';
import type { Scope } from './scope.ts';
import type { StepKind } from './step.ts';

/**
 * What an operation does when the retries of a step are used up: wait for a person, remove what it created, or stop and
 * keep everything.
 */
export type OnFailure = 'block' | 'undo' | 'retain';

/**
 * Running     the plan starts steps
 * Blocked     the retries of a step are used up; a person decides (apply again retries, delete removes)
 * Cancelling  running steps are being stopped
 * Cancelled   stopped by a person; what exists stays
 * Undoing     everything that this create made is being removed
 * Undone      everything that this create made is removed
 * Failed      a step failed, and --on-failure=retain keeps everything as it is
 * Superseded  a newer operation took its place and continues its work
 * Succeeded   everything is done
 */
export type OperationPhase =
  | 'Running'
  | 'Blocked'
  | 'Cancelling'
  | 'Cancelled'
  | 'Undoing'
  | 'Undone'
  | 'Failed'
  | 'Superseded'
  | 'Succeeded';

/**
 * A step of a plan that the user confirmed. `change` says what the step changes, for example "v1.33.13/4f0c… → none, voters 4 → 3". It is
 * empty if `kind` alone describes the step.
 */
export type AgreedStep = { readonly kind: StepKind; readonly change: string };

/** The plan that a user saw and confirmed: the order of steps for each control plane or MachineDeployment, and the hash of the whole. */
export type PlanOrder = {
  readonly hash: string;
  readonly hosts?: PlannedHosts;
  /** Steps by owner, for example "machinedeployment/demo-md-0". */
  readonly lanes: Readonly<Record<string, readonly AgreedStep[]>>;
};

/**
 * The remaining steps of a plan that the user confirmed.
 * `checked`: the plan was verified when the operation began.
 * `scaled`: the cluster was scaled since, so the plan's counts of Machines and etcd voters are outdated.
 * `takenBack`: a Machine returned to service after its removal had used up an entry of `lanes`, so `followPlan` allows more removals
 * that equal the one in `begun`.
 * `begun`: the last step started for each control plane or MachineDeployment, kept for retries.
 */
export type AgreedPlan = PlanOrder & {
  readonly checked?: true;
  readonly scaled?: true;
  readonly takenBack?: true;
  readonly begun?: Readonly<Record<string, AgreedStep>>;
};

export type Operation = {
  /** ID that `slipway cancel` takes, for example "demo-create-1". */
  readonly id: string;
  readonly verb: OperationVerb;
  readonly phase: OperationPhase;
  /** Owners and Machines that the operation changes. Undefined: the whole cluster. Empty for a patch (ADR 28) and for maintenance. */
  readonly scope?: NonNullable<Scope>;
  /** IDs of the unfinished operations that this operation replaced. */
  readonly supersedes?: readonly string[];
  /** ID of the operation that replaced this one and does what it had left to do. */
  readonly supersededBy?: string;
  readonly actor: string;
  readonly reason?: string;
  readonly onFailure: OnFailure;
  /** Who cancelled the operation, and when (epoch milliseconds, workflow time). */
  readonly cancelled?: { readonly actor: string; readonly at: number; readonly reason?: string };
  /**
   * Changed fields, one line each, for example "KubeadmControlPlane/demo-cp.spec.replicas: 1 → 3". Undefined: no field
   * changes.
   */
  readonly changes?: readonly string[];
  /** The steps of the user-confirmed plan that have not started yet. */
  readonly plan?: AgreedPlan;
  /** The hosts of the user-confirmed plan that no Machine has got yet. */
  readonly hosts?: PlannedHosts;
  /**
   * Owners whose rollout found no free host for a new Machine, for example "machinedeployment/demo-md-0". They remove
   * an old Machine first.
   */
  readonly withoutSpareHost?: readonly string[];
  /** Names of the Machines that a patch has not updated or skipped yet, in order. */
  readonly unpatched?: readonly string[];
  /**
   * Claims whose data a user has agreed to lose (--allow-data-loss). The agreement ends with the operation.
   * It names claims, not volumes, so that it covers a claim that Slipway has made anew on another outdated Machine.
   */
  readonly mayLose?: readonly string[];
  /** Who let the operation run outside of maintenance windows, when (epoch milliseconds, workflow time) and why. */
  readonly outsideWindow?: { readonly actor: string; readonly at: number; readonly reason: string };
  /** True if a user has let the operation go on although ClusterChecks fail (`resume --skip`). */
  readonly skipsChecks?: true;
  /** Name of the backup taken before the first control-plane Machine was replaced. */
  readonly snapshot?: string;
  /** When the operation began (epoch milliseconds, workflow time). */
  readonly startedAt: number;
  readonly endedAt?: number;
  readonly evidence?: Evidence;
  /** Retries, skips and aborts of this operation, oldest first. */
  readonly decisions?: readonly OperationDecision[];
};

/** A retry, skip or abort of an operation, as made with `slipway resume`. `at` is epoch milliseconds, workflow time. */
export type OperationDecision = {
  readonly at: number;
  readonly actor: string;
  readonly how: 'retry' | 'skip' | 'abort';
  readonly reason?: string;
};

/** Actor of operations that Slipway starts by itself, because of a date in a manifest, for drift or for a remediation. */
export const automatic = 'slipway';

/** Actor of operations that the autoscaler starts. */
export const autoscaler = 'autoscaler';

export function isAutomatic({ actor }: Pick<Operation, 'actor'>): boolean {
  return actor === automatic || actor === autoscaler;
}

/** True if a cluster is not as it was asked for until this operation ends. Remediations and autoscaling come and go at any time. */
export function isAwaited(operation: Pick<Operation, 'actor' | 'verb'>): boolean {
  return !isAutomatic(operation) || isRollout(operation);
}

export const openPhases: readonly OperationPhase[] = ['Running', 'Blocked', 'Cancelling', 'Undoing'];

export function isOpen(operation: Operation): boolean {
  return openPhases.includes(operation.phase);
}

/** True if the operation does nothing more until somebody continues it. */
export function isStopped({ phase }: Pick<Operation, 'phase'>): boolean {
  return phase === 'Blocked' || phase === 'Cancelled' || phase === 'Failed';
}

const finishedPhases: readonly OperationPhase[] = ['Succeeded', 'Superseded', 'Undone'];

/** True if the operation deletes the cluster: a delete, or a create that is being undone. */
export function isDeleting(operation: Pick<Operation, 'verb' | 'phase'>): boolean {
  return hasRank(operation, 'deletion') || operation.phase === 'Undoing';
}

export function isCancellable(operation: Operation): boolean {
  return isOpen(operation) && operation.phase !== 'Undoing' && operationKind(operation).waysOut.cancel;
}

/** Returns the kind of an operation that the state may no longer have, from an ID such as "demo-delete-3". */
export function kindOfId(id: string): OperationKind | undefined {
  const verb = id.split('-').at(-2) ?? '';
  return isOperationVerb(verb) ? operationKind({ verb }) : undefined;
}

/** False if no operation of this ID's kind can be cancelled. */
export function mayBeCancelled(id: string): boolean {
  return kindOfId(id)?.waysOut.cancel ?? true;
}

/** Returns what the operation does when a step has failed. --on-failure counts only for an operation that can be undone. */
export function onFailureOf(operation: Operation): OnFailure {
  if (operation.phase === 'Blocked' && isOwnFailure(operation.evidence?.error)) return 'block';
  return operationKind(operation).waysOut.undo ? operation.onFailure : 'block';
}

/**
 * True if the operation's goal is not reached yet. Includes cancelled and failed operations if the specification still asks for their
 * changes.
 */
export function isUnfinished(operation: Operation): boolean {
  if (!followsSpecification(operation)) return isOpen(operation);
  return !finishedPhases.includes(operation.phase) && operation.supersededBy === undefined;
}

/** Names of the hosts that new Machines get, in their order, by keys such as "machinedeployment/demo-md-0". */
export type PlannedHosts = Readonly<Record<string, readonly string[]>>;

/** False once an operation has ended, and while it is Blocked. */
export function isAtWork({ phase }: Pick<Operation, 'phase'>): boolean {
  return phase === 'Running' || phase === 'Cancelling' || phase === 'Undoing';
}
