import { failingReasons, type Condition } from '../state/conditions.ts';
import {
  componentsHealthy,
  certificatesAvailable,
  controlPlaneOperational,
  etcdAcceptsMember,
  etcdHasQuorum,
  etcdMemberHealthy,
  etcdMembersKnown,
  etcdTargetHealthy,
  membersMatchMachines,
  moreThanOneReplica,
  noMachineDeleting,
  oneChangeAtATime,
} from './checks.ts';
import { hasJoined } from '../state/machine.ts';
import type { ControlPlaneMachine, ControlPlaneView } from './control-plane-view.ts';
import { etcdUpgradeSafe } from '../version/etcd-upgrade.ts';
import { isMemberOf, type EtcdMember } from './etcd-member.ts';

/**
 * scaleUp    `machine` is to join; `isMissed`: fewer Machines have joined than desired, so the join is a replacement
 * scaleDown  a healthy `machine` is to be removed
 * upgrade    `machine` is to be upgraded in place, which restarts its etcd member and API server
 * remediate  an unhealthy `machine`, or one in Deleting, is to be removed
 */
export type PreflightRequest =
  | { readonly kind: 'scaleUp'; readonly machine?: ControlPlaneMachine; readonly isMissed?: boolean }
  | { readonly kind: 'scaleDown'; readonly machine: ControlPlaneMachine }
  | { readonly kind: 'upgrade'; readonly machine: ControlPlaneMachine }
  | { readonly kind: 'remediate'; readonly machine: ControlPlaneMachine };

export type PreflightResult = {
  readonly action: 'go' | 'wait';
  /** Results of all preflight checks in the order in which they run, as `slipway describe` shows them. */
  readonly checks: readonly Condition[];
  readonly reasons: readonly string[];
};

/**
 * Decides whether a change of the control plane may begin. The checks and their order are Cluster API's (preflight.go,
 * preflightChecks and checkHealthiness; remediation.go, canSafelyRemediateMachine; reconcilePreTerminateHook), without
 * those for ClusterClass.
 * Slipway adds checks: no other membership change runs; etcd's members match the Machines; etcd would accept the new
 * member; etcd has its majority; and the current members are compatible with a new etcd version.
 * In one point it is less strict: the next Machine may join before all components of the last one are healthy. Its etcd
 * member votes already, which is all that etcd needs.
 */
export function preflight(view: ControlPlaneView, request: PreflightRequest): PreflightResult {
  if (view.machines.length === 0) return { action: 'go', checks: [], reasons: ['there is no control-plane Machine yet'] };
  const checks = checksFor(view, request);
  const reasons = failingReasons(checks);
  return reasons.length === 0 ? { action: 'go', checks, reasons: ['every preflight check passes'] } : { action: 'wait', checks, reasons };
}

function checksFor(view: ControlPlaneView, request: PreflightRequest): readonly Condition[] {
  switch (request.kind) {
    case 'scaleUp':
      return scaleUpChecks(view, request.machine, request.isMissed === true);
    case 'scaleDown':
      return scaleDownChecks(view, request.machine);
    case 'upgrade':
      return upgradeChecks(view, request.machine);
    case 'remediate':
      return remediationChecks(view, request.machine);
  }
}

function scaleUpChecks(view: ControlPlaneView, machine: ControlPlaneMachine | undefined, isMissed: boolean): readonly Condition[] {
  const joined = view.machines.filter((other) => hasJoined(other) && other.name !== machine?.name);
  const settled = joined.filter(({ phase }) => phase === 'Running');
  // etcd may already list the joining Machine's own member as not started, so the checks leave that member out.
  const isOwn = (member: EtcdMember): boolean => machine !== undefined && isMemberOf(member, machine);
  return [
    certificatesAvailable(view),
    noMachineDeleting(view),
    oneChangeAtATime(view, machine?.name),
    // A replacement may join as long as one control plane is operational, because waiting would not repair the others. Cluster API does
    // the same during a remediation (preflight.go).
    ...(isMissed ? [controlPlaneOperational(view, machine?.name)] : componentsHealthy(settled)),
    ...etcdChecks(view, (members) => {
      const others = members.filter((member) => !isOwn(member));
      return [
        etcdMemberHealthy(view, joined),
        membersMatchMachines(view, machine?.name),
        ...(members.some(isOwn) ? [] : [etcdTargetHealthy(members, { kind: 'add' })]),
        etcdAcceptsMember(members, machine),
        ...(view.joining === undefined ? [] : [etcdUpgradeSafe(others, view.joining)]),
      ];
    }),
  ];
}

function scaleDownChecks(view: ControlPlaneView, machine: ControlPlaneMachine): readonly Condition[] {
  const staying = view.machines.filter((other) => hasJoined(other) && other.name !== machine.name);
  return [
    noMachineDeleting(view, machine.name),
    oneChangeAtATime(view, machine.name),
    moreThanOneReplica(view, machine),
    ...componentsHealthy(staying),
    ...etcdChecks(view, (members) => [
      etcdMemberHealthy(view, staying),
      membersMatchMachines(view, machine.name),
      ...removalChecks(members, machine),
    ]),
  ];
}

function upgradeChecks(view: ControlPlaneView, machine: ControlPlaneMachine): readonly Condition[] {
  // A half-upgraded Machine need not be healthy to continue its upgrade, because the interruption may be what broke it.
  const needed = view.machines.filter((other) => hasJoined(other) && (other.name !== machine.name || other.halfUpgraded !== true));
  return [
    noMachineDeleting(view),
    oneChangeAtATime(view),
    ...componentsHealthy(needed),
    ...etcdChecks(view, () => [etcdMemberHealthy(view, needed), membersMatchMachines(view)]),
  ];
}

function remediationChecks(view: ControlPlaneView, machine: ControlPlaneMachine): readonly Condition[] {
  return [
    oneChangeAtATime(view, machine.name),
    moreThanOneReplica(view, machine),
    controlPlaneOperational(view, machine.name),
    ...etcdChecks(view, (members) => removalChecks(members, machine)),
  ];
}

/** Checks that etcd's member list is known and that etcd has its majority. Only if both hold, runs the caller's further checks. */
function etcdChecks(view: ControlPlaneView, more: (members: readonly EtcdMember[]) => readonly Condition[]): readonly Condition[] {
  const known = etcdMembersKnown(view);
  if (!view.etcd.known || known.status !== 'True') return [known];
  const quorum = etcdHasQuorum(view.etcd.value);
  return quorum.status === 'True' ? [known, quorum, ...more(view.etcd.value)] : [known, quorum];
}

/** Checks that etcd stays safe without this Machine's member. A Machine without a member needs no check. */
function removalChecks(members: readonly EtcdMember[], machine: ControlPlaneMachine): readonly Condition[] {
  const own = members.find((member) => isMemberOf(member, machine));
  return own === undefined ? [] : [etcdTargetHealthy(members, { kind: 'remove', memberId: own.id })];
}
