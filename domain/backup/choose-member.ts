import { hasJoined, isStaying, type Machine } from '../state/machine.ts';
import { describeMember, isMemberOf, type EtcdMember } from '../quorum/etcd-member.ts';

export type SnapshotMachine = Pick<Machine, 'name' | 'address' | 'role' | 'phase' | 'deletion'>;

export type MemberChoice<M extends SnapshotMachine> =
  | { readonly action: 'snapshot'; readonly machine: M; readonly reasons: readonly string[] }
  | { readonly action: 'refuse'; readonly reasons: readonly string[] };

/**
 * Chooses the Machine that takes the etcd snapshot. Its member must be a responsive voter with intact data whose removal has not begun.
 * Prefers Machines that stay, then followers, then sorts by name. Ignores etcd's disk space alarm, because
 * a snapshot only reads.
 */
export function chooseSnapshotMember<M extends SnapshotMachine>(request: {
  readonly machines: readonly M[];
  readonly members: readonly EtcdMember[];
  /** Names of Machines that the current or next step removes. */
  readonly leaving: readonly string[];
}): MemberChoice<M> {
  const { members, leaving } = request;
  const candidates = request.machines.filter(({ role }) => role === 'control-plane').toSorted((a, b) => (a.name < b.name ? -1 : 1));
  const judged = candidates.map((machine) => {
    const member = members.find((listed) => isMemberOf(listed, machine));
    return { machine, member, refusal: refusalOf(machine, member, leaving) };
  });
  const fit = judged.filter(({ refusal }) => refusal === undefined);
  const good = fit.some(({ machine }) => isStaying(machine)) ? fit.filter(({ machine }) => isStaying(machine)) : fit;
  const chosen = good.find(({ member }) => member?.leader !== true) ?? good[0];
  const refusals = judged.flatMap(({ machine, refusal }) => (refusal === undefined ? [] : [`${machine.name} ${refusal}`]));
  if (chosen === undefined) return { action: 'refuse', reasons: refusals.length === 0 ? ['there is no control-plane Machine'] : refusals };
  const why =
    chosen.member?.leader === true ? 'the only healthy member that is not being removed' : 'healthy, not being removed, and not the leader';
  return { action: 'snapshot', machine: chosen.machine, reasons: [why, ...refusals] };
}

function refusalOf(machine: SnapshotMachine, member: EtcdMember | undefined, leaving: readonly string[]): string | undefined {
  if (machine.phase === 'Deleting' || leaving.includes(machine.name)) return 'is being removed';
  if (!hasJoined(machine)) return 'has not joined yet';
  if (member === undefined) return 'has no etcd member';
  if (member.learner) return 'has an etcd member that does not vote yet';
  if (!member.healthy) return `does not answer (${describeMember(member)})`;
  return (member.alarms ?? []).includes('CORRUPT') ? 'has data that etcd reports as corrupt' : undefined;
}
