import { defined } from '../../api/defined.ts';
import { describeMember, type EtcdMember, hasNoSpace } from './etcd-member.ts';

export type Defragmentation =
  /** `handOverTo`: ID of the member that takes the leadership first. */
  | { readonly action: 'defragment'; readonly member: EtcdMember; readonly handOverTo?: string; readonly reasons: readonly string[] }
  | { readonly action: 'finished' | 'wait' | 'refuse'; readonly reasons: readonly string[] };

/**
 * Chooses the etcd member to defragment next: followers first, the leader last. A member does not answer meanwhile, so all others must be
 * healthy. With the alarm NOSPACE unhealthy members are left out instead, because none can be replaced until the alarm is disarmed.
 * @param done IDs of the members that are defragmented
 */
export function decideDefragmentation(members: readonly EtcdMember[], done: readonly string[]): Defragmentation {
  const corrupt = members.filter(({ alarms }) => alarms?.includes('CORRUPT'));
  if (corrupt.length > 0) {
    const reasons = corrupt.map((member) => `${describeMember(member)} has the alarm CORRUPT, which etcdctl would disarm with NOSPACE`);
    return { action: 'refuse', reasons };
  }
  const voters = members.filter(({ learner }) => !learner);
  const unhealthy = voters.filter(({ healthy }) => !healthy);
  if (unhealthy.length > 0 && !hasNoSpace(members)) {
    return { action: 'wait', reasons: unhealthy.map((member) => `etcd's ${describeMember(member)} is not healthy`) };
  }
  const healthy = voters.filter((member) => member.healthy);
  const left = healthy.filter(({ id }) => !done.includes(id));
  const member = left.find(({ leader }) => leader !== true) ?? left[0];
  if (member === undefined) return { action: 'finished', reasons: ['every healthy member is defragmented'] };
  if (member.leader !== true) return { action: 'defragment', member, reasons: ['followers go first'] };
  // Hands the leadership over, because all writes would wait for the leader's defragmentation.
  const handOverTo = healthy.find(({ id }) => id !== member.id)?.id;
  return { action: 'defragment', member, ...defined({ handOverTo }), reasons: ['the leader goes last'] };
}
