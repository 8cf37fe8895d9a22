import { defined } from '../../api/defined.ts';
import { isMemberOf } from '../../domain/quorum/etcd-member.ts';
import { describeMebibytes, quotaOf } from '../../domain/state/etcd-space.ts';
import type { StepReport } from '../../domain/state/step.ts';
import type { StepInput } from '../../domain/steps/step-input.ts';
import { clusterScope } from './step-context.ts';
import { runStep } from './step-run.ts';

/** Compacts and defragments etcd's members one at a time, then disarms the alarm NOSPACE. It asks for health and leader before each. */
export async function defragmentEtcd(input: StepInput<'DefragmentEtcd'>): Promise<StepReport> {
  return runStep(input, async ({ phase }) => {
    const { machines, desired } = input;
    const task = { ...clusterScope(input), machines };
    const done: string[] = [];
    for (;;) {
      const next = await phase('etcd members healthy', ({ wait }) => wait.chooseMemberToDefragment({ ...task, done }));
      if (next.action === 'finished') break;
      if (next.action !== 'defragment') return { putOff: next.reasons };
      const { member, handOverTo } = next;
      const machine = machines.find((each) => isMemberOf(member, each));
      // A member without a Machine cannot be reached over SSH. The planner removes it.
      if (machine !== undefined) {
        await phase(`${machine.name}: defragment`, ({ remote }) =>
          remote.defragmentMember({ ...clusterScope(input), machine, ...defined({ handOverTo }) }),
        );
      }
      done.push(member.id);
    }
    const { space } = await phase('disarm', ({ quick }) => quick.disarmNoSpace({ ...task, quotaBytes: quotaOf(desired) }));
    if (space === undefined) return {};
    const size = `the database takes ${describeMebibytes(space.dbBytes)} of ${describeMebibytes(space.quotaBytes)}`;
    return { etcdBytes: space.dbBytes, did: space.alarm === true ? `${size}; disarmed NOSPACE` : size };
  });
}
