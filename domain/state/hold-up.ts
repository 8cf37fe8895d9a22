import type { Condition } from './conditions.ts';
import type { MachineRole } from './machine.ts';
import type { Owner } from './owner.ts';

/** Why the next change of a control plane or MachineDeployment has to wait, in the form that is shown to users. */
export type HoldUp = {
  /** Name of the KubeadmControlPlane or MachineDeployment that has to wait. */
  readonly subject: string;
  /** Role of `subject`. Undefined in records of older versions. */
  readonly role?: MachineRole;
  /** Why the change has to wait, for example "EtcdMemberHealthy: demo-cp-x2f9k: its member does not answer". */
  readonly reasons: readonly string[];
  /** True if the reasons come from a check of the running cluster, which the cluster workflow has to repeat. */
  readonly recheck?: true;
  /** Since when the change has been waiting for these same reasons (epoch milliseconds, workflow time). */
  readonly since: number;
  /** All checks of the failed preflight, each with the time since which it has given its current result. */
  readonly checks?: readonly Condition[];
};

/**
 * True if the hold-up is about this owner. Compares the role too, because a KubeadmControlPlane and a MachineDeployment
 * may have the same name.
 */
export function concerns({ subject, role }: Pick<HoldUp, 'subject' | 'role'>, owner: Owner): boolean {
  return subject === owner.name && (role === undefined || role === owner.role);
}
