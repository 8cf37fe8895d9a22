import { describeUnavailable } from './judge-workload.ts';
import type { WorkloadStatus } from './workloads.ts';

/**
 * Milliseconds for which a problem must last before waiting is hopeless. Even a refusal is confirmed, because a workload that was just
 * corrected still shows the refusal of its old template for a moment.
 */
const patienceMs = { final: 1500, pull: 60_000, taint: 10_000 };

export type TimedStatus = WorkloadStatus & {
  /** Milliseconds since the workload's problem first had its present cause. */
  readonly lastedMs: number;
};

export type WaitRules = {
  /** `any`: one hopeless workload ends the wait. `all`: the wait goes on for the others. */
  readonly giveUpOn: 'any' | 'all';
  /** True if the cluster is to have no workers, so that no Node without taints will join. */
  readonly lacksWorkers?: boolean;
};

/** Decides whether to go on waiting for workloads. `left` has those that are not available, the ones with the clearest problems first. */
export function decideWait(
  statuses: readonly TimedStatus[],
  { isTimeUp, giveUpOn, lacksWorkers = false }: WaitRules & { readonly isTimeUp: boolean },
): { readonly action: 'done' | 'wait' | 'give up'; readonly reasons: readonly string[]; readonly left: readonly WorkloadStatus[] } {
  const unavailable = statuses.filter(({ lacks }) => lacks !== undefined);
  const hopeless = unavailable.filter(
    ({ problem: { cause } = {}, lastedMs }) => cause !== undefined && (cause !== 'taint' || lacksWorkers) && lastedMs >= patienceMs[cause],
  );
  const left = [...new Set([...hopeless, ...unavailable.filter(({ problem }) => problem !== undefined), ...unavailable])];
  const isOver = isTimeUp || hopeless.length >= (giveUpOn === 'any' ? 1 : left.length);
  return { action: left.length === 0 ? 'done' : isOver ? 'give up' : 'wait', reasons: describeUnavailable(left), left };
}
