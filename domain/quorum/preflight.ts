import { failingReasons, type Condition } from '../state/conditions.ts';
import {
  certificatesAvailable,
  componentHealthy,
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
import { componentConditions, memberOf, type ControlPlaneMachine, type ControlPlaneView } from './control-plane-view.ts';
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
  const isMissed = request.kind === 'scaleUp' && request.isMissed === true;
  return conclude(checksFor[request.kind](view, request.machine, isMissed));
}

type Checks = (view: ControlPlaneView, machine: ControlPlaneMachine | undefined, isMissed: boolean) => readonly Condition[];

const checksFor: Readonly<Record<PreflightRequest['kind'], Checks>> = {
  scaleUp: (view, machine, isMissed) => {
    const joined = view.machines.filter((other) => hasJoined(other) && other.name !== machine?.name);
    const settled = joined.filter(({ phase }) => phase === 'Running');
    return [
      certificatesAvailable(view),
      noMachineDeleting(view),
      oneChangeAtATime(view, machine?.name),
      // A replacement may join as long as one control plane is operational, because waiting would not repair the others. Cluster API does
      // the same during a remediation (preflight.go).
      ...(isMissed ? [controlPlaneOperational(view, machine?.name)] : componentConditions.map((type) => componentHealthy(type, settled))),
      ...etcdChecks(view, (members) => [
        etcdMemberHealthy(view, joined),
        membersMatchMachines(view, machine?.name),
        ...(isListed(view, machine) ? [] : [etcdTargetHealthy(members, { kind: 'add' })]),
        etcdAcceptsMember(members, machine),
        // Leaves out the joining Machine's own member, which may be listed already but not started.
        ...(view.joining === undefined
          ? []
          : [
              etcdUpgradeSafe(
                members.filter((member) => machine === undefined || !isMemberOf(member, machine)),
                view.joining,
              ),
            ]),
      ]),
    ];
  },
  scaleDown: (view, machine) => {
    const staying = view.machines.filter((other) => hasJoined(other) && other.name !== machine?.name);
    return [
      noMachineDeleting(view, machine?.name),
      oneChangeAtATime(view, machine?.name),
      ...(machine === undefined ? [] : [moreThanOneReplica(view, machine)]),
      ...componentConditions.map((type) => componentHealthy(type, staying)),
      ...etcdChecks(view, (members) => [
        etcdMemberHealthy(view, staying),
        membersMatchMachines(view, machine?.name),
        ...removalChecks(view, machine, members),
      ]),
    ];
  },
  upgrade: (view, machine) => {
    // An upgrade that has stopped halfway may be the reason why its own Machine is unhealthy.
    const needed = view.machines.filter((other) => hasJoined(other) && (other.name !== machine?.name || other.halfUpgraded !== true));
    return [
      noMachineDeleting(view),
      oneChangeAtATime(view),
      ...componentConditions.map((type) => componentHealthy(type, needed)),
      ...etcdChecks(view, () => [etcdMemberHealthy(view, needed), membersMatchMachines(view)]),
    ];
  },
  remediate: (view, machine) => [
    oneChangeAtATime(view, machine?.name),
    ...(machine === undefined ? [] : [moreThanOneReplica(view, machine)]),
    controlPlaneOperational(view, machine?.name),
    ...etcdChecks(view, (members) => removalChecks(view, machine, members)),
  ],
};

/** Checks that etcd's member list is known and that etcd has its majority. If both hold, also runs the checks in `more`. */
function etcdChecks(view: ControlPlaneView, more: (members: readonly EtcdMember[]) => readonly Condition[]): readonly Condition[] {
  const known = etcdMembersKnown(view);
  if (!view.etcd.known || known.status !== 'True') return [known];
  const quorum = etcdHasQuorum(view.etcd.value);
  return quorum.status === 'True' ? [known, quorum, ...more(view.etcd.value)] : [known, quorum];
}

/** Checks etcd's membership after the removal. A Machine without a member needs no check. */
function removalChecks(
  view: ControlPlaneView,
  machine: ControlPlaneMachine | undefined,
  members: readonly EtcdMember[],
): readonly Condition[] {
  const member = machine === undefined ? undefined : memberOf(view, machine);
  return member === undefined ? [] : [etcdTargetHealthy(members, { kind: 'remove', memberId: member.id })];
}

function isListed(view: ControlPlaneView, machine: ControlPlaneMachine | undefined): boolean {
  return machine !== undefined && memberOf(view, machine) !== undefined;
}

function conclude(checks: readonly Condition[]): PreflightResult {
  const reasons = failingReasons(checks);
  return reasons.length === 0 ? { action: 'go', checks, reasons: ['every preflight check passes'] } : { action: 'wait', checks, reasons };
}
