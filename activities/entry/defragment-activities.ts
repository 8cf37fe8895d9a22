import { setTimeout as sleep } from 'node:timers/promises';
import { defined } from '../../api/defined.ts';
import { decideDefragmentation, type Defragmentation } from '../../domain/quorum/decide-defragmentation.ts';
import { measureSpace } from '../../domain/quorum/etcd-member.ts';
import type { EtcdSpace } from '../../domain/state/etcd-space.ts';
import type { Machine } from '../../domain/state/machine.ts';
import { askServing } from '../etcd/ask-serving.ts';
import { EtcdFullError } from '../etcd/errors.ts';
import type { MachineTask, ClusterScope } from '../seams/cluster-scope.ts';
import { cancellationSignal, reportProgress } from '../runtime/progress.ts';
import type { Services } from '../services/services.ts';
import { sshTarget } from '../ssh/ssh-target.ts';
import { onHostQueue } from '../runtime/placement.ts';

type EtcdTask = ClusterScope & { readonly machines: readonly Machine[] };

/** Time for a defragmented member to catch up with the leader. */
const healthyWithinMs = 60_000;
const pollMs = 1000;

/** Activities that free the unused space in etcd's databases. */
export function createDefragmentActivities({ members }: Services) {
  return onHostQueue({
    /** Chooses the member to defragment after those in `done`. Answers `wait` only if the members have not become healthy in time. */
    async chooseMemberToDefragment(task: EtcdTask & { readonly done: readonly string[] }): Promise<Defragmentation> {
      const signal = cancellationSignal();
      const deadline = performance.now() + healthyWithinMs;
      for (;;) {
        const decision = decideDefragmentation(await askServing({ ...task, signal }, (via) => members.observe(via, signal)), task.done);
        if (decision.action !== 'wait' || performance.now() > deadline) return decision;
        reportProgress({ phase: 'etcd members', waitingFor: 'healthy etcd members', detail: decision.reasons.join('; ') });
        await sleep(pollMs, undefined, { signal });
      }
    },

    /** Compacts and defragments the Machine's member. `handOverTo` is the ID of a member that takes the leadership first. */
    async defragmentMember(task: MachineTask & { readonly handOverTo?: string }): Promise<void> {
      const [target, signal] = [sshTarget(task), cancellationSignal()];
      if (task.handOverTo !== undefined) await members.moveLeader(target, task.handOverTo, signal);
      await members.defragment(target, signal);
    },

    /**
     * Disarms the alarm NOSPACE if etcd has it, and returns the space of the fullest member.
     * @throws EtcdFullError if that member would raise the alarm again with the next write
     */
    async disarmNoSpace(task: EtcdTask & { readonly quotaBytes: number }): Promise<{ readonly space?: EtcdSpace }> {
      const signal = cancellationSignal();
      const space = await askServing({ ...task, signal }, async (via) => measureSpace(await members.observe(via, signal), task.quotaBytes));
      if (space?.alarm === true) {
        if (space.dbBytes >= space.quotaBytes) throw new EtcdFullError(space);
        await askServing({ ...task, signal }, (via) => members.disarm(via, signal));
      }
      return defined({ space });
    },
  });
}
