import { isStaying, type Machine } from '../state/machine.ts';
import { isMemberOf, isSound, type EtcdMember } from './etcd-member.ts';
import { targetMembershipSafe } from './target-membership.ts';

/** The Machine whose etcd member is to be removed, and the Machines that etcd's members are matched with. */
type Leaving = { readonly machine: Pick<Machine, 'name' | 'address'>; readonly machines: readonly Machine[] };

export type LeaderMove = { readonly action: 'stay' } | { readonly action: 'move'; readonly memberId: string; readonly name: string };

/**
 * Decides which etcd member becomes the leader before the leader's Machine is removed. As in Cluster API (scale.go, ForwardEtcdLeadership),
 * it is the member of the newest Machine, which will stay longest. Machines that are to be removed are left out, because they would have to
 * pass the leadership on again.
 */
export function decideLeaderMove(members: readonly EtcdMember[], { machine, machines }: Leaving): LeaderMove {
  const leads = members.some((member) => member.leader === true && isMemberOf(member, machine));
  if (!leads) return { action: 'stay' };
  const ownerOf = (member: EtcdMember): Machine | undefined => machines.find((candidate) => isMemberOf(member, candidate));
  const age = (member: EtcdMember): number => ownerOf(member)?.createdAt ?? 0;
  const [heir] = members
    .filter((member) => !member.learner && isSound(member) && !isMemberOf(member, machine))
    .filter((member) => isStaying(ownerOf(member) ?? { phase: 'Running' }))
    .toSorted((a, b) => age(b) - age(a) || a.name.localeCompare(b.name));
  return heir === undefined ? { action: 'stay' } : { action: 'move', memberId: heir.id, name: heir.name };
}

export type MemberRemoval =
  | { readonly action: 'remove'; readonly memberId: string }
  | { readonly action: 'gone' }
  | { readonly action: 'refuse'; readonly reasons: readonly string[] };

/**
 * Decides whether a Machine's etcd member may be removed now. Refuses if etcd's member list has changed since the removal was planned,
 * because the plan is then outdated, or something other than Slipway changes the membership too.
 */
export function decideMemberRemoval(
  members: readonly EtcdMember[],
  { machine, expected }: Leaving & { readonly expected: readonly string[] },
): MemberRemoval {
  const own = members.find((member) => isMemberOf(member, machine));
  return decide(members, own, expected);
}

type Stray = { readonly memberId: string; readonly machines: readonly Leaving['machine'][]; readonly expected: readonly string[] };

/**
 * Decides whether a leftover etcd member may be removed: a member without a Machine, or the learner of an interrupted join. Refuses if the
 * member is a voter and belongs to a Machine.
 */
export function decideStrayRemoval(members: readonly EtcdMember[], { memberId, machines, expected }: Stray): MemberRemoval {
  const own = members.find(({ id }) => id === memberId);
  const owner = own === undefined || own.learner ? undefined : machines.find((machine) => isMemberOf(own, machine));
  if (owner !== undefined) return { action: 'refuse', reasons: [`this etcd member belongs to Machine ${owner.name}`] };
  return decide(members, own, expected);
}

function decide(members: readonly EtcdMember[], own: EtcdMember | undefined, expected: readonly string[]): MemberRemoval {
  if (own === undefined) return { action: 'gone' };
  const missing = expected.filter((id) => !members.some((member) => member.id === id));
  const unexpected = members.filter(({ id }) => expected.length > 0 && !expected.includes(id)).map(({ id }) => id);
  if (missing.length + unexpected.length > 0) {
    return {
      action: 'refuse',
      reasons: [`etcd's members differ from the plan (missing: ${list(missing)}; unexpected: ${list(unexpected)})`],
    };
  }
  const target = targetMembershipSafe(members, { kind: 'remove', memberId: own.id });
  return target.safe ? { action: 'remove', memberId: own.id } : { action: 'refuse', reasons: target.reasons };
}

function list(ids: readonly string[]): string {
  return ids.length === 0 ? 'none' : ids.join(', ');
}
