import type { EtcdMember } from '../../domain/quorum/etcd-member.ts';
import type { SshTarget } from './command-runner.ts';

/** Reads and changes etcd's member list through a control-plane Machine whose etcd answers. */
export interface EtcdMembers {
  list(via: SshTarget, signal: AbortSignal): Promise<readonly EtcdMember[]>;
  /** Lists etcd's members with leader and alarm status, which are needed to decide on membership changes. */
  observe(via: SshTarget, signal: AbortSignal): Promise<readonly EtcdMember[]>;
  /** Transfers etcd's leadership to this voting member. Does nothing if it leads already. */
  moveLeader(via: SshTarget, memberId: string, signal: AbortSignal): Promise<void>;
  /** Removes a member from etcd. Succeeds if it is gone already. */
  remove(via: SshTarget, memberId: string, signal: AbortSignal): Promise<void>;
}
