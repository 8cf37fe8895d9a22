import { setTimeout as sleep } from 'node:timers/promises';
import { decideWait, type WaitRules } from '../../domain/addons/decide-wait.ts';
import { describeWorkload, type WorkloadReference, type WorkloadStatus } from '../../domain/addons/workloads.ts';
import type { Progress } from '../runtime/progress.ts';
import { readWorkloads, type WorkloadReading } from './read-workloads.ts';

/** The pause between two polls grows by a quarter, from the first value to the second. Pods whose images are there start within a second. */
const [firstPollMs, longestPollMs] = [125, 1000];

export type WorkloadsWait = WaitRules & {
  readonly workloads: readonly WorkloadReference[];
  /** Epoch milliseconds. */
  readonly deadline: number;
  /** Ends the wait as if all workloads were available. */
  readonly isNeedless?: () => Promise<boolean>;
  readonly now: () => number;
  readonly onProgress: (progress: Omit<Progress, 'phase'>) => void;
};

/** Polls workloads until `decideWait` ends the wait. Returns those that are not available by then. */
export async function waitForWorkloads(reading: WorkloadReading, request: WorkloadsWait): Promise<readonly WorkloadStatus[]> {
  const { deadline, isNeedless, now, onProgress } = request;
  let { workloads } = request;
  let since = new Map<string, number>();
  for (let pollMs = firstPollMs; ; pollMs = Math.min(1.25 * pollMs, longestPollMs)) {
    if ((await isNeedless?.()) === true) return [];
    const statuses = await readWorkloads(reading, workloads);
    const [at, before] = [now(), since];
    since = new Map(statuses.map(causeKey).map((key) => [key, before.get(key) ?? at]));
    const timed = statuses.map((status) => ({ ...status, lastedMs: at - (before.get(causeKey(status)) ?? at) }));
    const { action, left } = decideWait(timed, { ...request, isTimeUp: at >= deadline });
    if (action !== 'wait') {
      if (workloads.length === request.workloads.length) return left;
      // Ends only after a poll of all workloads, because a crashing Pod without a readiness probe is available between its crashes.
      ({ workloads } = request);
      continue;
    }
    onProgress(describeProgress(left));
    workloads = left.map(({ workload }) => workload);
    await sleep(pollMs, undefined, { signal: reading.signal });
  }
}

function causeKey({ workload, problem }: WorkloadStatus): string {
  return `${describeWorkload(workload)} ${problem?.cause ?? ''}`;
}

/** Names the first workload and up to three different problems. Leaves out counts, because logs show only a text that stays the same. */
function describeProgress(left: readonly WorkloadStatus[]): Omit<Progress, 'phase'> {
  const problems = [...new Set(left.flatMap(({ problem }) => problem?.message ?? []))].slice(0, 3);
  const [first] = left;
  return {
    waitingFor: `${first === undefined ? '' : describeWorkload(first.workload)}${left.length > 1 ? ' and others' : ''}`,
    detail: problems.join('; ') || (first?.lacks ?? ''),
  };
}
