import type { EtcdMember } from '../../domain/quorum/etcd-member.ts';
import type { SshTarget } from './command-runner.ts';
import type { MemberHash } from '../../domain/backup/drill.ts';

/** Reads etcd and changes its member list, through a control-plane Machine whose etcd answers. */
export interface EtcdMembers {
  list(via: SshTarget, signal: AbortSignal): Promise<readonly EtcdMember[]>;
  /** Lists etcd's members with leader and alarm status, which are needed to decide on membership changes. */
  observe(via: SshTarget, signal: AbortSignal): Promise<readonly EtcdMember[]>;
  /**
   * Returns, for each of `prefixes`, how many values in these folders of etcd are stored with that provider, such as "aescbc:v1:one" or
   * "identity".
   */
  countEncrypted(
    via: SshTarget,
    request: { readonly folders: readonly string[]; readonly prefixes: readonly string[] },
    signal: AbortSignal,
  ): Promise<readonly number[]>;
  /** Discards all revisions but the newest, and shrinks the database of this Machine's member, which does not answer meanwhile. */
  defragment(on: SshTarget, signal: AbortSignal): Promise<void>;
  /** Returns the hashes of all voting members at one revision. Fails if one does not answer. */
  hash(via: SshTarget, signal: AbortSignal): Promise<readonly MemberHash[]>;
  /** Disarms all alarms of all members. */
  disarm(via: SshTarget, signal: AbortSignal): Promise<void>;
  /** Transfers etcd's leadership to this voting member. Does nothing if it leads already. */
  moveLeader(via: SshTarget, memberId: string, signal: AbortSignal): Promise<void>;
  /** Removes a member from etcd. Succeeds if it is gone already. */
  remove(via: SshTarget, memberId: string, signal: AbortSignal): Promise<void>;
}
