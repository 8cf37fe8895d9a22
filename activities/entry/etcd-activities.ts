import { setTimeout as sleep } from 'node:timers/promises';
import { decideJoin } from '../../domain/quorum/decide-join.ts';
import { isMemberOf } from '../../domain/quorum/etcd-member.ts';
import { hasJoined, type Machine } from '../../domain/state/machine.ts';
import { findMemberListDifferences } from '../../domain/quorum/member-lists.ts';
import { decideLeaderMove, decideMemberRemoval, decideStrayRemoval } from '../../domain/quorum/remove-member.ts';
import { askServing } from '../etcd/ask-serving.ts';
import { MemberListsDifferError, MembershipRefusedError } from '../etcd/errors.ts';
import type { MachineTask } from '../seams/cluster-scope.ts';
import { cancellationSignal, reportProgress } from '../runtime/progress.ts';
import type { SshTarget } from '../seams/command-runner.ts';
import type { Services } from '../services/services.ts';
import { sshTarget } from '../ssh/ssh-target.ts';
import { onHostQueue } from '../runtime/placement.ts';

type MemberTask = MachineTask & { readonly machines: readonly Machine[] };

const pollMs = 1000;

/** Changes etcd's member list. Only the cluster workflow calls these activities, one at a time. */
export function createEtcdActivities({ members }: Services) {
  const observe = (task: MemberTask) => askOthers(task, (via, signal) => members.observe(via, signal));

  return onHostQueue({
    async waitForHealthyMembers(task: MemberTask): Promise<void> {
      const signal = cancellationSignal();
      for (;;) {
        const decision = decideJoin(await observe(task), task.machine);
        if (decision.action === 'join') return;
        reportProgress({ phase: 'etcd members', waitingFor: 'healthy etcd members', detail: decision.reasons.join('; ') });
        await sleep(pollMs, undefined, { signal });
      }
    },

    /**
     * After a joining Machine's etcd member has become a voter, checks that all control-plane Machines report the same member list.
     * @throws MemberListsDifferError
     */
    async checkMemberLists(task: MemberTask): Promise<void> {
      const { cluster, machine: joining, machines } = task;
      const signal = cancellationSignal();
      const asked = machines.filter((machine) => machine.role === 'control-plane' && (hasJoined(machine) || machine.name === joining.name));
      reportProgress({ phase: 'etcd member lists', waitingFor: `the answers of ${asked.map(({ name }) => name).join(', ')}` });
      const lists = await Promise.all(
        asked.map(async (machine) => ({ machine: machine.name, members: await members.list(sshTarget({ cluster, machine }), signal) })),
      );
      const differences = findMemberListDifferences(lists, { machines, joining });
      if (differences.length > 0) throw new MemberListsDifferError(differences);
    },

    /** Removes the etcd member that a failed join of this Machine added, whether its etcd started or not. */
    async removeStaleEtcdMember(task: MemberTask): Promise<{ readonly removed: readonly string[] }> {
      return askOthers(task, async (via, signal) => {
        const stale = (await members.list(via, signal)).filter((member) => isMemberOf(member, task.machine));
        for (const member of stale) await members.remove(via, member.id, signal);
        return { removed: stale.map((member) => member.id) };
      });
    },

    /**
     * Transfers etcd's leadership to another voting member before this Machine's member is removed, which saves an
     * election.
     */
    async moveEtcdLeader(task: MemberTask): Promise<{ readonly movedTo?: string }> {
      const move = decideLeaderMove(await observe(task), task);
      if (move.action === 'stay') return {};
      reportProgress({ phase: 'etcd leader', waitingFor: `${move.name} to lead` });
      await askOthers(task, (via, signal) => members.moveLeader(via, move.memberId, signal));
      return { movedTo: move.name };
    },

    /**
     * Removes this Machine's member from etcd if the member list is as expected and enough healthy members remain.
     * Succeeds if the member is gone already.
     * @throws MembershipRefusedError
     */
    async removeEtcdMember(task: MemberTask & { readonly expected: readonly string[] }): Promise<{ readonly removed: readonly string[] }> {
      const decision = decideMemberRemoval(await observe(task), task);
      if (decision.action === 'gone') return { removed: [] };
      if (decision.action === 'refuse') throw new MembershipRefusedError(`of Machine ${task.machine.name}`, decision.reasons);
      await askOthers(task, (via, signal) => members.remove(via, decision.memberId, signal));
      return { removed: [decision.memberId] };
    },

    /**
     * Removes an etcd member that belongs to no Machine, under the same conditions as removeEtcdMember.
     * @throws MembershipRefusedError
     */
    async removeStrayMember(
      task: Omit<MemberTask, 'machine'> & { readonly memberId: string; readonly expected: readonly string[] },
    ): Promise<void> {
      const signal = cancellationSignal();
      await askServing({ ...task, signal }, async (via) => {
        const decision = decideStrayRemoval(await members.observe(via, signal), task);
        if (decision.action === 'refuse') {
          throw new MembershipRefusedError(`${task.memberId}, which belongs to no Machine,`, decision.reasons);
        }
        if (decision.action === 'remove') await members.remove(via, decision.memberId, signal);
      });
    },
  });
}

/** Tries `ask` on each control-plane Machine until one answers. Skips the Machine whose etcd membership is being changed. */
function askOthers<T>(task: MemberTask, ask: (via: SshTarget, signal: AbortSignal) => Promise<T>): Promise<T> {
  const signal = cancellationSignal();
  return askServing({ ...task, except: task.machine.name, signal }, (via) => ask(via, signal));
}
