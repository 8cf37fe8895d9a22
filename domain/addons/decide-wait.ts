import { describeUnavailable, type WorkloadStatus } from './judge-workload.ts';

/**
 * Milliseconds for which a problem must last before waiting is hopeless. Even a refusal is confirmed, because a workload that was just
 * corrected still shows the refusal of its old template for a moment.
 */
const patienceMs = { refused: 1500, pull: 60_000 };

export type TimedStatus = WorkloadStatus & {
  /** Milliseconds since the workload's problem first had its present cause. */
  readonly lastedMs: number;
};

/**
 * Decides whether to go on waiting for workloads. `reasons` has a line for each workload that is not available.
 * @param giveUpOn `any`: one hopeless workload ends the wait. `all`: the wait goes on for the others.
 */
export function decideWait(
  statuses: readonly TimedStatus[],
  { isTimeUp, giveUpOn }: { readonly isTimeUp: boolean; readonly giveUpOn: 'any' | 'all' },
): { readonly action: 'done' | 'wait' | 'give up'; readonly reasons: readonly string[] } {
  const left = statuses.filter(({ lacks }) => lacks !== undefined);
  if (left.length === 0) return { action: 'done', reasons: [] };
  const hopeless = left.filter(({ problem, lastedMs }) => problem?.cause !== undefined && lastedMs >= patienceMs[problem.cause]);
  const isOver = isTimeUp || hopeless.length >= (giveUpOn === 'any' ? 1 : left.length);
  return { action: isOver ? 'give up' : 'wait', reasons: describeUnavailable([...new Set([...hopeless, ...left])]) };
}
