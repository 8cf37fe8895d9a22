import { worstStatus, condition, type Condition } from '../state/conditions.ts';
import { hasJoined } from '../state/machine.ts';
import {
  componentConditions,
  componentOf,
  isOperational,
  memberOf,
  strayMembers,
  type ControlPlaneMachine,
  type ControlPlaneView,
} from './control-plane-view.ts';
import { decideJoin } from './decide-join.ts';
import { describeMember, isSound, type EtcdMember } from './etcd-member.ts';
import { describeMembership, countMembership, hasLostQuorum } from './membership.ts';
import { targetMembershipSafe, type MembershipChange } from './target-membership.ts';

/** Result of one check for one Machine. False and Unknown both mean that the change has to wait. */
type Finding = Pick<Condition, 'status' | 'message'>;

export function certificatesAvailable({ certificates }: ControlPlaneView): Condition {
  const type = 'CertificatesAvailable';
  if (certificates === 'True') return condition(type, 'True', { reason: 'Available' });
  const reason = certificates === 'False' ? 'Missing' : 'NotObserved';
  return condition(type, certificates, { reason, message: 'without the cluster’s keys and certificates no Machine can join' });
}

export function noMachineDeleting(view: ControlPlaneView, except?: string): Condition {
  const deleting = view.machines.filter(({ name, phase }) => phase === 'Deleting' && name !== except);
  const problems = deleting.map(({ name }) => `${name} is being removed`);
  return answer('NoMachineDeleting', 'MachineDeleting', problems);
}

export function oneChangeAtATime(view: ControlPlaneView, own?: string): Condition {
  const others = view.inFlight.filter(({ machine }) => machine !== own);
  const problems = others.map(
    ({ machine, change }) => `${machine} is being ${change === 'add' ? 'added' : 'removed'}: one membership change at a time`,
  );
  return answer('NoChangeInFlight', 'ChangeInFlight', problems);
}

/** Returns one condition for each control-plane component, such as the API server, that combines its health on all these Machines. */
export function componentsHealthy(machines: readonly ControlPlaneMachine[]): readonly Condition[] {
  return componentConditions.map((type) => gather(type, machines, (machine) => componentOf(machine, type)));
}

/** Checks that each of these Machines has an etcd member that votes, answers and has no alarm. */
export function etcdMemberHealthy(view: ControlPlaneView, machines: readonly ControlPlaneMachine[]): Condition {
  return gather('EtcdMemberHealthy', machines, (machine) => judgeMember(memberOf(view, machine)));
}

function judgeMember(member: EtcdMember | undefined): Finding {
  if (member === undefined) return { status: 'False', message: 'it has no etcd member' };
  if (member.learner) return { status: 'False', message: 'its etcd member is still a learner' };
  if (isSound(member)) return { status: 'True', message: '' };
  const alarms = member.alarms ?? [];
  return { status: 'False', message: alarms.length > 0 ? describeAlarms(member) : 'its etcd member does not answer' };
}

/**
 * Checks that no etcd member has an alarm. An alarm stays until a person disarms it, and a new Machine does not solve
 * it.
 */
export function etcdNoAlarms(members: readonly EtcdMember[]): Condition {
  const raised = members
    .filter(({ alarms = [] }) => alarms.length > 0)
    .map((member) => `${describeMember(member)}: ${describeAlarms(member)}`);
  return answer('EtcdNoAlarms', 'AlarmRaised', raised);
}

function describeAlarms({ alarms = [] }: EtcdMember): string {
  const advice = alarms.includes('NOSPACE') ? '; slipway etcd defrag clears it' : '';
  return `its etcd member has the alarm ${alarms.join(', ')}${advice}`;
}

/** Checks that etcd's member list could be read. All other checks of etcd need it. */
export function etcdMembersKnown({ etcd }: ControlPlaneView): Condition {
  const type = 'EtcdMembersKnown';
  if (!etcd.known) return condition(type, 'Unknown', { reason: 'NotObserved', message: etcd.reason });
  if (etcd.value.length === 0) return condition(type, 'Unknown', { reason: 'EmptyMemberList', message: 'etcd lists no member' });
  return condition(type, 'True', { reason: 'Known' });
}

export function etcdHasQuorum(members: readonly EtcdMember[]): Condition {
  const message = `etcd has lost its majority: ${describeMembership(countMembership(members))}`;
  return answer('EtcdHasQuorum', 'QuorumLost', hasLostQuorum(members) ? [message] : []);
}

/** Checks that each joined Machine has an etcd member, and each member a Machine. */
export function membersMatchMachines(view: ControlPlaneView, except?: string): Condition {
  const missing = view.machines.filter((machine) => hasJoined(machine) && machine.name !== except && memberOf(view, machine) === undefined);
  return answer('EtcdMembersMatchMachines', 'Mismatch', [
    ...missing.map(({ name }) => `etcd lists no member for ${name}`),
    ...strayMembers(view).map((member) => `${describeMember(member)} belongs to no Machine`),
  ]);
}

export function etcdTargetHealthy(members: readonly EtcdMember[], change: MembershipChange): Condition {
  const { safe, reasons } = targetMembershipSafe(members, change);
  return answer('EtcdTargetHealthy', 'QuorumAtRisk', safe ? [] : reasons);
}

export function etcdAcceptsMember(
  members: readonly EtcdMember[],
  joining: Pick<ControlPlaneMachine, 'name' | 'address'> | undefined,
): Condition {
  const { action, reasons } = decideJoin(members, joining ?? { name: '', address: '' });
  return answer('EtcdAcceptsMember', 'NotAllVotersHealthy', action === 'join' ? [] : reasons);
}

/**
 * Checks that a control-plane Machine other than `without` has all its components healthy, so that an API server stays available to users
 * and joining Machines.
 */
export function controlPlaneOperational(view: ControlPlaneView, without?: string): Condition {
  const others = view.machines.filter((machine) => machine.name !== without && hasJoined(machine));
  const message = `no control-plane Machine${without === undefined ? '' : ` but ${without}`} has all its components healthy`;
  return answer('ControlPlaneOperational', 'NoneOperational', others.some(isOperational) ? [] : [message]);
}

/**
 * Checks that another control-plane Machine has joined. Removing the last one would delete the cluster, which has its
 * own command.
 */
export function moreThanOneReplica(view: ControlPlaneView, machine: ControlPlaneMachine): Condition {
  const isLast = !view.machines.some((other) => other.name !== machine.name && hasJoined(other));
  return answer('MoreThanOneReplica', 'LastReplica', isLast ? [`${machine.name} is the only control-plane Machine that has joined`] : []);
}

function answer(type: string, reason: string, problems: readonly string[]): Condition {
  return problems.length === 0
    ? condition(type, 'True', { reason: type })
    : condition(type, 'False', { reason, message: problems.join('; ') });
}

/** Combines the Machines' findings into one condition with the worst of their statuses. The message lists only Machines that failed. */
function gather(type: string, machines: readonly ControlPlaneMachine[], judge: (machine: ControlPlaneMachine) => Finding): Condition {
  const findings = machines.map((machine) => ({ name: machine.name, ...judge(machine) }));
  const status = worstStatus(findings);
  if (status === 'True') return condition(type, 'True', { reason: type });
  const message = findings
    .filter((finding) => finding.status !== 'True')
    .map((finding) => `${finding.name}: ${finding.message}`)
    .join('; ');
  return condition(type, status, { reason: status === 'False' ? 'NotHealthy' : 'NotObserved', message });
}
