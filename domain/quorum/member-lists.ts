import { controlPlanesOf, hasJoined, type Machine } from '../state/machine.ts';
import { describeMember, isMemberOf, type EtcdMember } from './etcd-member.ts';

/** The member list as the etcd of one Machine returns it. */
export type MemberList = { readonly machine: string; readonly members: readonly EtcdMember[] };

/**
 * Checks that every etcd member's own member list matches the Machines. An etcd 3.6 member that joins members older than 3.5.26 can bring
 * back removed members, and only its own list shows them (etcd-io/etcd#20967).
 * @param joining Machine whose member has just become a voter
 * @returns the differences as text; empty if all lists agree
 */
export function findMemberListDifferences(
  lists: readonly MemberList[],
  { machines, joining }: { readonly machines: readonly Machine[]; readonly joining: Machine },
): readonly string[] {
  const controlPlanes = controlPlanesOf(machines);
  const expected = controlPlanes.filter((machine) => hasJoined(machine) || machine.name === joining.name);
  return lists.flatMap(({ machine, members }) => {
    // A Machine in Deleting may or may not be a member at this moment, so it counts neither as stray nor as missing.
    const strays = members.filter((member) => !controlPlanes.some((candidate) => isMemberOf(member, candidate)));
    const missing = expected.filter((candidate) => !members.some((member) => !member.learner && isMemberOf(member, candidate)));
    return [
      ...strays.map((member) => `etcd of ${machine} lists ${describeMember(member)} (${member.id}), which belongs to no Machine`),
      ...missing.map(({ name }) => `etcd of ${machine} does not list ${name} as a voter`),
    ];
  });
}
