import type { ApprovalGate } from '../../api/approval-gates.ts';
import type { Condition } from './conditions.ts';
import type { MachineRole } from './machine.ts';
import type { Owner } from './owner.ts';
import type { DrainPhase } from './phase.ts';

/**
 * Work that cannot continue now. The planner, steps and remediations all report their waits in this form. Decisions read `cause` and the
 * flags; `reasons` and `waitsFor` are only shown. Times are epoch milliseconds, workflow time.
 */
export type Wait = {
  /** What waits: the name of a cluster, control plane, MachineDeployment or Machine, or the ID of an operation. */
  readonly subject: string;
  /** Role of `subject`, if it is a control plane or MachineDeployment. */
  readonly role?: MachineRole;
  /** Undefined: no decision depends on why this work waits. */
  readonly cause?: WaitCause;
  /** Why the work cannot continue, one line each, for example "EtcdMemberHealthy: demo-cp-x2f9k: its member does not answer". */
  readonly reasons: readonly string[];
  /** What has to happen first, worded to complete the sentence "It waits for …". Undefined if `reasons` already say it. */
  readonly waitsFor?: string;
  /** True if the wait ends only after a person has acted. */
  readonly person?: true;
  /** True if no event reports the end of the wait, so that the cluster workflow has to poll. */
  readonly recheck?: true;
  /** Results of a failed preflight or of failing ClusterChecks. In the cluster state, each one's `since` is when it last changed. */
  readonly checks?: readonly Condition[];
  /** Why the wait has lasted too long. The operation is then Blocked. */
  readonly overdue?: readonly string[];
  /** When the wait began. Undefined: not known, or not recorded yet. */
  readonly since?: number;
  /** When the wait ends by itself. Undefined: not at a known time. */
  readonly until?: number;
};

export type WaitCause =
  /** A rollout needs a person's approval. */
  | { readonly type: 'gate'; readonly gate: ApprovalGate }
  /** A person has paused the rollout, or cancelled the operation that the work belongs to. */
  | { readonly type: 'pause' }
  | { readonly type: 'cancel' }
  /** A pool's rollout comes after that of the control plane or the add-ons. */
  | { readonly type: 'turn' }
  /** The work would not end within a maintenance window. The wait's `until` is undefined if no window is long enough. */
  | { readonly type: 'window' }
  /** Another operation goes first. */
  | { readonly type: 'operation'; readonly id: string }
  /** A new Machine has no host yet. */
  | { readonly type: 'host' }
  /** The planner must read the cluster's volumes and checks first. */
  | { readonly type: 'unread' }
  /** The removal of these Machines would lose data that no person has given up. */
  | { readonly type: 'data'; readonly machines: readonly string[] }
  /** Hooks hold the removal of these Machines. */
  | { readonly type: 'hook'; readonly machines: readonly string[] }
  /** These Machines are not disrupted until the manifest's ClusterChecks pass. */
  | { readonly type: 'check'; readonly machines: readonly string[] }
  /** A drain waits for Pods or volumes. `limitMs` is the phase's time limit; 0: none. `rules` is the hash of its MachineDrainRules. */
  | { readonly type: 'drain'; readonly phase: DrainPhase; readonly limitMs: number; readonly rules?: string };

/** A wait as the cluster state keeps it. */
export type DatedWait = Wait & { readonly since: number };

/**
 * A wait for a maintenance window. `finishing`: the rollout first finishes the Machines that it has begun. `ofClusterSteps`: it holds the
 * steps without a Machine that disturb Pods or the API.
 */
export type WindowWait = Wait & { readonly finishing?: true; readonly ofClusterSteps?: true };

/** Returns the cause of the wait if it has this type. */
export function causeOf<Type extends WaitCause['type']>(
  wait: Wait | undefined,
  type: Type,
): Extract<WaitCause, { type: Type }> | undefined {
  const isOfType = (cause: WaitCause | undefined): cause is Extract<WaitCause, { type: Type }> => cause?.type === type;
  return isOfType(wait?.cause) ? wait.cause : undefined;
}

/** Returns the names of the Machines that wait for data, hooks or checks. Empty for a wait with another cause. */
export function heldMachines({ cause }: Wait): readonly string[] {
  return cause !== undefined && 'machines' in cause ? cause.machines : [];
}

/** True if the wait is about this owner. Compares the role too, because a KubeadmControlPlane and a MachineDeployment may have the same name. */
export function concerns({ subject, role }: Pick<Wait, 'subject' | 'role'>, owner: Owner): boolean {
  return subject === owner.name && (role === undefined || role === owner.role);
}

/** True if people have chosen that the work waits: by a pause, a cancel, a gate or a maintenance window. It may then wait for days. */
export function isPostponed(wait: Wait | undefined): boolean {
  return wait?.person === true || wait?.cause?.type === 'window';
}
