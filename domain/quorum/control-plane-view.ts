import type { DataAtStake } from '../state/machine-data.ts';
import type { Condition } from '../state/conditions.ts';
import type { Machine } from '../state/machine.ts';
import type { Observed } from '../state/observation.ts';
import type { JoiningEtcd } from '../version/etcd-upgrade.ts';
import { isMemberOf, type EtcdMember } from './etcd-member.ts';

/**
 * Conditions that must be True for each control-plane Machine, in the order of Cluster API's preflight (preflight.go,
 * checkHealthiness). A missing condition counts as Unknown. `NodeExists` corresponds to `status.nodeRef`. The health of
 * the etcd member is read from etcd itself.
 */
export const componentConditions = [
  'NodeExists',
  'APIServerPodHealthy',
  'ControllerManagerPodHealthy',
  'SchedulerPodHealthy',
  'EtcdPodHealthy',
] as const;

export type ComponentCondition = (typeof componentConditions)[number];

/** A control-plane Machine with its observed health and its progress in a join or rollout. */
export type ControlPlaneMachine = Pick<Machine, 'name' | 'address' | 'phase' | 'createdAt' | 'deletion' | 'takenBack' | 'madeInVain'> & {
  readonly failureDomain?: string;
  /** When the Machine's removal was postponed (epoch milliseconds). Undefined: it was not. */
  readonly postponedAt?: number;
  /** True once the Machine's PrepareControlPlane step is done: the part of a join that does not change etcd's membership. */
  readonly prepared?: boolean;
  /** True if the Machine does not have the desired version or template. */
  readonly outdated?: boolean;
  /**
   * True if the Machine still has the old Kubernetes minor version during a paused or unapproved upgrade. A rollback is possible only while
   * such a Machine exists.
   */
  readonly wayBack?: boolean;
  /**
   * True if the Machine's infrastructure no longer exists. The data of its etcd member is lost, so it cannot come back.
   */
  readonly gone?: boolean;
  /** True if the Machine has the annotation `cluster.x-k8s.io/delete-machine`. It is then removed before others. */
  readonly deleteFirst?: boolean;
  /** True if a health check says that the Machine needs a remediation, even if its components look healthy. */
  readonly sick?: boolean;
  /** True if an upgrade in place has stopped after kubeadm started. */
  readonly halfUpgraded?: boolean;
  /** What the Machine's removal would lose. Undefined: it holds no data. */
  readonly data?: DataAtStake;
  /** True if a pre-drain hook would hold the replacement of this outdated Machine. */
  readonly hooked?: boolean;
  /** Health of the Machine's control-plane components and Node: one condition for each type in `componentConditions`. */
  readonly conditions: readonly Condition[];
};

/** An etcd membership change that a running step is making. */
export type ChangeInFlight = { readonly machine: string; readonly change: 'add' | 'remove' };

/** Input of all quorum checks, as one plain JSON value: the control-plane Machines, etcd's members and running membership changes. */
export type ControlPlaneView = {
  /** All control-plane Machines of the cluster. Workers are not included. */
  readonly machines: readonly ControlPlaneMachine[];
  readonly etcd: Observed<readonly EtcdMember[]>;
  /** True if all keys and certificates that a join needs exist. */
  readonly certificates: Condition['status'];
  readonly inFlight: readonly ChangeInFlight[];
  /** etcd version of joining Machines. Undefined: the same as the current members. */
  readonly joining?: JoiningEtcd;
};

export function memberOf(view: Pick<ControlPlaneView, 'etcd'>, machine: Pick<Machine, 'name' | 'address'>): EtcdMember | undefined {
  return view.etcd.known ? view.etcd.value.find((member) => isMemberOf(member, machine)) : undefined;
}

export function machineOf(view: Pick<ControlPlaneView, 'machines'>, member: EtcdMember): ControlPlaneMachine | undefined {
  return view.machines.find((machine) => isMemberOf(member, machine));
}

/** Returns etcd members that belong to no Machine: left over from a removed Machine, or added outside of Slipway. */
export function strayMembers(view: ControlPlaneView): readonly EtcdMember[] {
  return view.etcd.known ? view.etcd.value.filter((member) => machineOf(view, member) === undefined) : [];
}

export function componentOf(machine: ControlPlaneMachine, type: ComponentCondition): Pick<Condition, 'status' | 'message'> {
  return machine.conditions.find((condition) => condition.type === type) ?? { status: 'Unknown', message: 'not observed' };
}

/**
 * True if all control-plane components of the Machine are healthy. All are needed, because its controllers use the local API server, which
 * uses the local etcd member.
 */
export function isOperational(machine: ControlPlaneMachine): boolean {
  return machine.gone !== true && componentConditions.every((type) => componentOf(machine, type).status === 'True');
}
