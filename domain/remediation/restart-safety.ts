import { isMemberOf, isSound, type EtcdMember } from '../quorum/etcd-member.ts';
import { quorumOf } from '../quorum/membership.ts';
import type { Machine } from '../state/machine.ts';
import type { Observed } from '../state/observation.ts';

/**
 * Returns why a control-plane Machine must not be restarted now: etcd could lose its quorum during the minute of downtime. Empty if the
 * restart is safe, or if etcd has only one voter.
 */
export function whyNoPowerCycle(machine: Machine, etcd: Observed<readonly EtcdMember[]>): readonly string[] {
  if (machine.role !== 'control-plane') return [];
  if (!etcd.known) return [`could not check whether etcd keeps its majority without ${machine.name}: ${etcd.reason}`];
  const voters = etcd.value.filter(({ learner }) => !learner);
  const own = voters.find((member) => isMemberOf(member, machine));
  if (own === undefined || !isSound(own) || voters.length === 1) return [];
  const others = voters.filter((member) => member !== own && isSound(member)).length;
  return others >= quorumOf(voters.length)
    ? []
    : [`etcd would lose its majority without ${machine.name}: only ${others} of the other members are healthy`];
}
