import { describeFault, describeMember, isSound, type EtcdMember } from './etcd-member.ts';
import { countMembership, describeMembership, measure, type Membership } from './membership.ts';

/** A change of etcd's membership: a new member is added, or the member with this ID is removed. */
export type MembershipChange = { readonly kind: 'add' } | { readonly kind: 'remove'; readonly memberId: string };

export type TargetMembership = {
  readonly safe: boolean;
  readonly before: Membership;
  /** etcd's membership after the change. A new member counts as unhealthy, unless it is only the second member. */
  readonly after: Membership;
  readonly reasons: readonly string[];
};

/**
 * Decides whether etcd is safe after a member is added or removed: a majority of voters must be healthy, and no member may be a learner or
 * unstarted (Cluster API remediation.go, targetEtcdClusterHealthy).
 *
 * A new member counts as an unhealthy voter, because it may fail right after its promotion. The second member is exempt, or no cluster
 * could grow. Unlike Cluster API, Slipway also checks the health of members without a Machine, so that it never relies on a dead one.
 */
export function targetMembershipSafe(members: readonly EtcdMember[], change: MembershipChange): TargetMembership {
  const before = countMembership(members);
  const rest = change.kind === 'remove' ? members.filter(({ id }) => id !== change.memberId) : members;
  const after = change.kind === 'add' ? withNewVoter(before, members.length) : countMembership(rest);
  const learning = rest.flatMap((member) => stillLearning(member));
  const isMajority = after.tolerance >= 0;
  const safe = isMajority && learning.length === 0;
  const target = `etcd would have ${describeMembership(after)}`;
  if (safe) return { safe, before, after, reasons: [target] };
  const failing = rest.filter((member) => !member.learner && !isSound(member)).map(describeFault);
  return { safe, before, after, reasons: [...(isMajority ? [] : [target]), ...learning, ...(isMajority ? [] : failing)] };
}

/**
 * Returns why an etcd member is still joining: it is a learner, or it has not started and so has no name. An unstarted member may already
 * be a voter (kubeadm#3287).
 */
function stillLearning(member: EtcdMember): readonly string[] {
  if (member.learner) return [`${describeMember(member)} is still a learner`];
  return member.name === '' ? [`${describeMember(member)} has yet to start`] : [];
}

function withNewVoter(before: Membership, members: number): Membership {
  return measure({ ...before, voters: before.voters + 1, unhealthy: before.unhealthy + (members > 1 ? 1 : 0) });
}
