import type { EtcdSpace } from '../state/etcd-space.ts';
import type { Machine } from '../state/machine.ts';

/** Alarms of etcd. They stay until they are disarmed (api/etcdserverpb AlarmType). */
export type EtcdAlarm = 'NOSPACE' | 'CORRUPT';

/** An etcd member: its entry in the member list and the answers of its own endpoint. */
export type EtcdMember = {
  /** ID of the etcd member as a hexadecimal number, as etcdctl takes it. */
  readonly id: string;
  /** Name of the etcd member. Empty until it has started. */
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly learner: boolean;
  /** True if the member's client endpoint answered, even with an alarm. False for a member that never started. */
  readonly healthy: boolean;
  /** True if the etcd member is the leader. Undefined: not asked. */
  readonly leader?: boolean;
  /** etcd version of the member, for example "3.5.35". Undefined: its endpoint did not answer or was not asked. */
  readonly version?: string;
  /** Size of the member's database file, which counts against the quota. Undefined: its endpoint did not answer or was not asked. */
  readonly dbBytes?: number;
  /** The member's quota. Only etcd 3.6 and later report it. */
  readonly quotaBytes?: number;
  /** Active alarms of the etcd member. Undefined: none, or not asked. */
  readonly alarms?: readonly EtcdAlarm[];
};

/** True if the etcd member belongs to the Machine: by name, or by peer address for a member that never started and so has no name. */
export function isMemberOf(member: EtcdMember, machine: Pick<Machine, 'name' | 'address'>): boolean {
  return member.name === machine.name || member.peerUrls.includes(`https://${machine.address}:2380`);
}

/** Returns an etcd member's name for messages, or its ID if it has never started and so has no name. */
export function describeMember(member: EtcdMember): string {
  return member.name === '' ? `unstarted member ${member.id}` : `member ${member.name}`;
}

/** True if the member answers and has no alarm. An alarm can stop it from accepting writes. */
export function isSound(member: EtcdMember): boolean {
  return member.healthy && (member.alarms ?? []).length === 0;
}

/** Describes the fault of an unhealthy etcd member: its alarms, or else that it is not healthy. */
export function describeFault(member: EtcdMember): string {
  const alarms = member.alarms ?? [];
  return `${describeMember(member)} ${alarms.length > 0 ? `has the alarm ${alarms.join(', ')}` : 'is not healthy'}`;
}

/**
 * Returns the space of the fullest member. Undefined: no member has reported its size.
 * @param quota applies to members that do not report their own
 */
export function measureSpace(members: readonly EtcdMember[], quota: number): EtcdSpace | undefined {
  const [fullest] = members
    .flatMap(({ dbBytes, quotaBytes = quota }) => (dbBytes === undefined ? [] : { dbBytes, quotaBytes }))
    .toSorted((a, b) => b.dbBytes / b.quotaBytes - a.dbBytes / a.quotaBytes);
  return fullest && { ...fullest, ...(hasNoSpace(members) && { alarm: true }) };
}

export function hasNoSpace(members: readonly EtcdMember[]): boolean {
  return members.some(({ alarms }) => alarms?.includes('NOSPACE'));
}
