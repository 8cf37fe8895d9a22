import { setTimeout as sleep } from 'node:timers/promises';
import { decideWait } from '../../domain/addons/decide-wait.ts';
import { describeWorkload, type WorkloadReference } from '../../domain/addons/workloads.ts';
import { scrub } from '../../domain/secrets/scrub.ts';
import type { Progress } from '../progress.ts';
import { readWorkloads, type WorkloadReading } from './read-workloads.ts';

/** The pause between two polls doubles from the first value to the second. Pods whose images are there start within a second. */
const [firstPollMs, longestPollMs] = [125, 1000];

/** Polls workloads until `decideWait` ends the wait. Returns a line for each workload that is not available by then. */
export async function waitForWorkloads(
  reading: WorkloadReading,
  request: {
    readonly workloads: readonly WorkloadReference[];
    /** Epoch milliseconds. */
    readonly deadline: number;
    readonly giveUpOn: 'any' | 'all';
    readonly now: () => number;
    readonly onProgress: (progress: Omit<Progress, 'phase'>) => void;
  },
): Promise<readonly string[]> {
  const { deadline, giveUpOn, now, onProgress } = request;
  let { workloads } = request;
  let since = new Map<string, number>();
  for (let pollMs = firstPollMs; ; pollMs = Math.min(2 * pollMs, longestPollMs)) {
    const left = (await readWorkloads(reading, workloads)).filter(({ lacks }) => lacks !== undefined);
    const [at, before] = [now(), since];
    since = new Map();
    const timed = left.map((status) => {
      const key = `${describeWorkload(status.workload)} ${status.problem?.cause}`;
      const began = before.get(key) ?? at;
      since.set(key, began);
      return { ...status, lastedMs: at - began };
    });
    const { action, reasons } = decideWait(timed, { isTimeUp: at >= deadline, giveUpOn });
    const shown = left.find(({ problem }) => problem !== undefined) ?? left[0];
    if (action !== 'wait' || shown === undefined) return reasons.map((reason) => scrub(reason));
    const others = left.length > 1 ? ` and ${left.length - 1} more` : '';
    onProgress({ waitingFor: `${describeWorkload(shown.workload)}${others}`, detail: scrub(shown.problem?.message ?? shown.lacks ?? '') });
    workloads = left.map(({ workload }) => workload);
    await sleep(pollMs, undefined, { signal: reading.signal });
  }
}
